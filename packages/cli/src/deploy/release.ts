import { copyFileSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  isWithin,
  linkText,
  listTree,
  refuseOutsideLinks,
  relativeName,
  type Listing,
  type TreeEntry,
} from '../upload/file-tree.js';
import { readIgnoreFile } from './ignore-file.js';
import { ancestorsOf, type Installation } from './packages.js';

const STAGING = '.steppe-release';
/** `steppe profile` saves these in the current directory. */
const PROFILE = /^steppe-(?:cpu|heap)-\d{8}-\d+\./;

/** The files of a service. They keep their places relative to each other, so modules resolve as on this machine. */
export interface Release {
  /** The project's directory, or that of its workspace. */
  readonly root: string;
  /** Dependencies are a part of their own, because they rarely change. */
  readonly parts: ReadonlyMap<string, Listing>;
}

interface ReleaseOptions {
  /** The entry point. */
  readonly module: string;
}

export function listRelease({ project, local, installed, links }: Installation, options: ReleaseOptions): Release {
  const directories = [...local, ...installed].map(({ directory }) => directory);
  const paths = [...directories, ...links.keys()];
  const root = ancestorsOf(project.directory).find((each) => paths.every((path) => isWithin(each, path)));
  if (root === undefined) throw new Error('The project and its dependencies are on different drives.');
  const merge = (listings: readonly Listing[]): Listing => {
    const entries = new Map(listings.flatMap((each) => each.entries).map((entry) => [entry.path, entry]));
    const omitted = [...new Set(listings.flatMap((each) => each.omitted))];
    return { root, entries: [...entries.values()], omitted };
  };
  const rules = local.map(({ directory }) => readIgnoreFile(directory));
  const isIgnored = (path: string, isDirectory: boolean): boolean =>
    basename(path) === STAGING ||
    PROFILE.test(basename(path)) ||
    (isInstallDirectory(path) && (directories.includes(dirname(path)) || !isWithin(dirname(path), options.module))) ||
    rules.some((ignores) => ignores(path, isDirectory));
  const app = merge(local.map(({ directory }) => listTree(directory, isIgnored)));
  // Prisma generates its client beside the package.
  const generated = installed
    .filter(({ manifest }) => manifest.name === '@prisma/client')
    .map(({ directory }) => join(directory, '../../.prisma'))
    .filter((path) => existsSync(path));
  const dependencies = merge([
    ...installed.map(({ directory }) => listTree(directory, (path) => path === join(directory, 'node_modules'))),
    ...generated.map((directory) => listTree(directory)),
    { root, entries: [...links].map(([path, target]): TreeEntry => ({ type: 'symlink', path, target })), omitted: [] },
  ]);
  refuseOutsideLinks(app.entries, directories);
  const parts = Object.entries({ dependencies: withoutOutsideLinks(dependencies), app });
  if (!parts.some(([, { entries }]) => entries.some(({ path }) => path === options.module)))
    throw new Error(`The entry point ${options.module} is ignored, or outside of the project and its dependencies.`);
  return { root, parts: new Map(parts.filter(([, { entries }]) => entries.length > 0)) };
}

/** Whether a package manager owns the directory. Bundlers write directories of that name too. */
const isInstallDirectory = (path: string): boolean =>
  basename(path) === 'node_modules' && existsSync(join(dirname(path), 'package.json'));

/** node-gyp leaves links to the tools of this machine, which nodes would refuse. */
function withoutOutsideLinks({ root, entries, omitted }: Listing): Listing {
  const outside = entries.filter((entry) => entry.type === 'symlink' && !isWithin(root, entry.target));
  const inside = entries.filter((entry) => !outside.includes(entry));
  return { root, entries: inside, omitted: [...omitted, ...outside.map(({ path }) => path)] };
}

/** Copies a release into the project, for `job run`. @returns the directory of each part */
export function stageRelease({ root, parts }: Release, project: string): readonly string[] {
  const staging = join(project, STAGING);
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging);
  writeFileSync(join(staging, '.gitignore'), '*\n');
  return [...parts].map(([name, { entries }]) => {
    for (const entry of entries) {
      const copy = join(staging, name, relativeName(root, entry.path));
      mkdirSync(entry.type === 'directory' ? copy : dirname(copy), { recursive: true });
      if (entry.type === 'file') copyFileSync(entry.path, copy);
      if (entry.type === 'symlink') symlinkSync(linkText(entry), copy);
    }
    return join(staging, name);
  });
}
