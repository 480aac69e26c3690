import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isPrivateName, isWithin, listTree, readPackage, type Listing } from '#workstation';
import { readIgnoreFile, readWanted } from './ignore-file.js';
import { belongsTo, findLocalData, type LocalData } from './local-data.js';

export const STAGING = '.steppe-release';
/** `steppe profile` saves files with these names in the current directory. */
const PROFILE = /^steppe-(?:cpu|heap)-\d{8}-\d+\./;
/** Yarn's copies of the packages and of itself. */
const YARN_FILES = /[\\/]\.yarn[\\/](?:cache|unplugged|releases|install-state\.gz)$/;

export interface OwnFiles extends Listing {
  /** The databases and credentials that were found and not explicitly included. They are not among the entries. */
  readonly localData: readonly LocalData[];
}

export interface FileRules {
  /** The directories of the project and its workspace dependencies. */
  readonly packages: readonly string[];
  /** The entry point. */
  readonly module: string;
  /** Paths that are left out unless the user asks for them. */
  readonly unneeded: readonly string[];
  /** Paths that are always left out. */
  readonly replaced: readonly string[];
}

/** Lists a package's directory, or another path that the user has added, without its installed packages. */
export function listOwnFiles(path: string, { packages, module, unneeded, replaced }: FileRules): OwnFiles {
  const ignores = packages.map(readIgnoreFile);
  const wants = packages.map(readWanted);
  const isWanted = (each: string): boolean => each === path || wants.some((wanted) => wanted(each));
  const isOwnedByManager = (each: string): boolean =>
    basename(each) === 'node_modules' &&
    (packages.includes(dirname(each)) || (isPackage(dirname(each)) && !isWithin(dirname(each), module)));
  const isIgnored = (each: string, isDirectory: boolean): boolean =>
    basename(each) === STAGING ||
    PROFILE.test(basename(each)) ||
    isOwnedByManager(each) ||
    replaced.includes(each) ||
    ((unneeded.includes(each) || YARN_FILES.test(each)) && !isWanted(each)) ||
    ignores.some((ignored) => ignored(each, isDirectory));
  return listAllowed(path, isIgnored, isWanted);
}

/**
 * Lists the local source of an artifact by the same rules as a project, but with its installed packages.
 * @param jobDirectory - the job file's directory. Its ignore file can include files too, because a build may empty the
 * source.
 */
export function listSource(path: string, jobDirectory: string): OwnFiles {
  const isDirectory = statSync(path).isDirectory();
  const wants = [isDirectory ? path : dirname(path), jobDirectory].map(readWanted);
  // The files that `steppe deploy -output` has staged have already been filtered.
  const isStaged = basename(dirname(path)) === STAGING;
  const ignores = isDirectory && !isStaged ? readIgnoreFile(path) : undefined;
  const ignored: string[] = [];
  const listing = listAllowed(
    path,
    (each, isInner) => ignores?.(each, isInner) === true && ignored.push(each) > 0,
    (each) => isStaged || wants.some((wanted) => wanted(each)),
  );
  return { ...listing, omitted: [...listing.omitted, ...ignored] };
}

/**
 * Lists the files that may be uploaded. Private files, credentials and databases stay on this machine, unless
 * `isWanted` includes them.
 */
function listAllowed(
  path: string,
  isIgnored: (path: string, isDirectory: boolean) => boolean,
  isWanted: (path: string) => boolean,
): OwnFiles {
  const listing = statSync(path).isDirectory()
    ? listTree(path, isIgnored, isWanted)
    : listTree(dirname(path), (each) => each !== path, isWanted);
  const found = findLocalData(listing.entries).filter(
    (each) => !isWanted(each.path) && !isPrivateName(basename(each.path)),
  );
  const localData = found.filter((each) => !found.some((other) => other !== each && belongsTo(other, each.path)));
  const entries = listing.entries.filter((entry) => !localData.some((each) => belongsTo(each, entry.path)));
  return { ...listing, entries, localData };
}

/** Bundlers write a `package.json` that only sets the module format, beside a `node_modules` of their own. */
function isPackage(directory: string): boolean {
  if (!existsSync(join(directory, 'package.json'))) return false;
  try {
    const { type, name, dependencies, devDependencies } = readPackage(directory).manifest;
    return type === '' || name !== '' || Object.keys({ ...dependencies, ...devDependencies }).length > 0;
  } catch {
    return true;
  }
}
