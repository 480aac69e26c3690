import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  ancestorsOf,
  isWithin,
  linkText,
  listTree,
  refuseOutsideLinks,
  relativeName,
  type FileTree,
  type Listing,
  type TreeEntry,
} from '#workstation';
import { STAGING_IGNORE } from '../earlier/staged-rules.js';
import { appError } from '../errors.js';
import { readAdditions } from './ignore-file.js';
import type { LocalData } from './local-data.js';
import { commandsOf, findPackage, isInstalled, readInstallation, type Installation } from './packages.js';
import { listOwnFiles, STAGING, type OwnFiles } from './project-files.js';
import { findExtended, TYPESCRIPT_LOADERS } from './typescript-configs.js';

/** The files of a service. They keep their places relative to each other, so modules resolve as on this machine. */
export interface Release {
  /** The project's directory, or that of its workspace. */
  readonly root: string;
  /** Dependencies are a part of their own, because they rarely change. */
  readonly parts: ReadonlyMap<string, Listing>;
  /** The packages in it. */
  readonly installation: Installation;
  readonly localData: readonly LocalData[];
}

export interface ReleaseOptions {
  /** The entry point. */
  readonly module: string;
  /** The paths of packages that commands need, although they may be development dependencies. */
  readonly tools?: readonly string[];
  /** Whether the app runs without the project's dependencies. */
  readonly isSelfContained?: boolean;
  /** Paths that are left out unless the user asks for them. */
  readonly unneeded?: readonly string[];
  /** Paths that are always left out. */
  readonly replaced?: readonly string[];
  /** Symlinks to add, with their targets. */
  readonly links?: readonly (readonly [path: string, target: string])[];
}

export function listRelease(declared: Installation, options: ReleaseOptions): Release {
  const { module, tools = [], links = [] } = options;
  const { directory, manifest } = declared.project;
  const bare = {
    directory,
    manifest: { ...manifest, dependencies: {}, optionalDependencies: {}, peerDependencies: {} },
  };
  const base = options.isSelfContained === true ? readInstallation(bare) : declared;
  const packages = base.local.map((each) => each.directory);
  const { unneeded = [] } = options;
  const replaced = [...(options.replaced ?? []), ...links.map(([path]) => path)];
  const list = (path: string): OwnFiles =>
    listOwnFiles(path, { packages: [...packages, path], module, unneeded, replaced });
  const own = packages.map(list);

  const hasLoader = [...base.installed.map((each) => each.directory), ...tools].some((path) =>
    TYPESCRIPT_LOADERS.includes(basename(path)),
  );
  const additions = [...packages.map(readAdditions), ...(hasLoader ? [findExtended(packages)] : [])];
  const further = [...tools, ...findLinkedPackages(own), ...additions.flatMap((each) => each.packages)];
  const installation = further.length === 0 ? base : readInstallation(base.project, further);
  const added = [...installation.local.map((each) => each.directory), ...additions.flatMap((each) => each.paths)];
  const listings = [...own, ...[...new Set(added)].filter((path) => !packages.includes(path)).map(list)];

  const paths = [...added, ...installation.installed.map((each) => each.directory), ...installation.links.keys()];
  const root = commonDirectory(directory, paths);
  const app = merge(root, [...listings, symlinks(root, links)]);
  refuseOutsideLinks(app.entries, paths);
  const parts = Object.entries({ dependencies: listDependencies(root, installation), app });
  if (!parts.some(([, { entries }]) => entries.some(({ path }) => path === module)))
    throw appError(
      'APP_PROJECT_INVALID',
      `The entry point ${module} is ignored, or outside of the project and its dependencies.`,
    );
  const localData = [...new Map(listings.flatMap((each) => each.localData).map((each) => [each.path, each])).values()];
  return { root, parts: new Map(parts.filter(([, { entries }]) => entries.length > 0)), installation, localData };
}

/** The innermost parent of a directory that has all these paths. */
export function commonDirectory(directory: string, paths: readonly string[]): string {
  const root = ancestorsOf(directory).find((each) => paths.every((path) => isWithin(each, path)));
  if (root === undefined)
    throw appError('APP_PROJECT_INVALID', 'The project and its dependencies are on different drives.');
  return root;
}

/** The installed packages to which a build's output links, as that of Next.js does. */
function findLinkedPackages(listings: readonly Listing[]): readonly string[] {
  const entries = listings.flatMap((each) => each.entries);
  const listed = new Set(entries.map(({ path }) => path));
  return entries
    .flatMap((entry) => (entry.type === 'symlink' && !listed.has(entry.target) ? entry.target : []))
    .filter((target) => isInstalled(target) && existsSync(join(target, 'package.json')));
}

export function listDependencies(root: string, installation: Installation): Listing {
  const { installed, links } = installation;
  // Prisma generates its client beside the package.
  const generated = installed
    .filter(({ manifest }) => manifest.name === '@prisma/client')
    .map(({ directory }) => join(directory, '../../.prisma'))
    .filter((path) => existsSync(path));
  const commands = findCommands(installation);
  const programs = new Set(commands.values());
  const { entries, omitted } = merge(root, [
    ...installed.map(({ directory }) => listTree(directory, (path) => path === join(directory, 'node_modules'))),
    ...generated.map((directory) => listTree(directory)),
    symlinks(root, [...links, ...commands]),
  ]);
  // node-gyp leaves links to the tools of this machine, which nodes would refuse.
  const isOutside = (entry: TreeEntry): boolean => entry.type === 'symlink' && !isWithin(root, entry.target);
  return {
    root,
    entries: entries
      .filter((entry) => !isOutside(entry))
      .map((entry) => (entry.type === 'file' && programs.has(entry.path) ? { ...entry, isExecutable: true } : entry)),
    omitted: [...omitted, ...entries.filter(isOutside).map(({ path }) => path)],
  };
}

/** The links of `node_modules/.bin`. Those of the installation may be scripts with the paths of this machine. */
function findCommands({ project, local, installed }: Installation): ReadonlyMap<string, string> {
  const isDeclared = (name: string): number =>
    Number(name in { ...project.manifest.dependencies, ...project.manifest.devDependencies });
  const links = [...installed, ...local]
    .filter((each) => each !== project && each.manifest.bin !== undefined)
    .filter(({ directory, manifest }) => {
      const path = findPackage(manifest.name, project.directory);
      return path !== undefined && realpathSync(path) === directory;
    })
    .toSorted((a, b) => isDeclared(a.manifest.name) - isDeclared(b.manifest.name))
    .flatMap((each) =>
      Object.entries(commandsOf(each))
        .map(
          ([name, file]) => [join(project.directory, 'node_modules/.bin', name), join(each.directory, file)] as const,
        )
        .filter(([, file]) => isWithin(each.directory, file) && existsSync(file)),
    );
  return new Map(links);
}

const symlinks = (root: string, links: readonly (readonly [string, string])[]): Listing => ({
  root,
  entries: links.map(([path, target]) => ({ type: 'symlink', path, target })),
  omitted: [],
});

function merge(root: string, listings: readonly Listing[]): Listing {
  const entries = new Map(listings.flatMap((each) => each.entries).map((entry) => [entry.path, entry]));
  return { root, entries: [...entries.values()], omitted: [...new Set(listings.flatMap((each) => each.omitted))] };
}

/** Copies the parts of a release into the project, for `job run`. @returns the directory of each part */
export function stageRelease(parts: ReadonlyMap<string, FileTree>, project: string): ReadonlyMap<string, string> {
  const staging = join(project, STAGING);
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging);
  writeFileSync(join(staging, '.gitignore'), STAGING_IGNORE);
  for (const [name, { root, entries }] of parts) {
    for (const entry of entries) {
      const copy = join(staging, name, relativeName(root, entry.path));
      mkdirSync(entry.type === 'directory' ? copy : dirname(copy), { recursive: true });
      if (entry.type === 'file' && entry.content !== undefined) writeFileSync(copy, entry.content);
      else if (entry.type === 'file') copyFileSync(entry.path, copy);
      if (entry.type === 'file' && entry.isExecutable) chmodSync(copy, 0o755);
      if (entry.type === 'symlink') symlinkSync(linkText(entry), copy);
    }
  }
  return new Map([...parts.keys()].map((name) => [name, join(staging, name)]));
}
