import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import { decodeText } from '@steppe/values';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import * as v from 'valibot';
import { parseJsonFile } from '../shared/json-file.js';
import { fileProblem } from '../shared/named-file.js';

const STRINGS = lenient.map(lenient.text);
const MANIFEST = v.object({
  name: lenient.text,
  version: lenient.text,
  engines: STRINGS,
  workspaces: lenient.list(v.string()),
  main: lenient.text,
  bin: lenient.optional(v.union([v.string(), STRINGS])),
  scripts: STRINGS,
  dependencies: STRINGS,
  optionalDependencies: STRINGS,
  peerDependencies: STRINGS,
  os: lenient.list(v.string()),
  cpu: lenient.list(v.string()),
});

export interface Package {
  /** A real path. */
  readonly directory: string;
  readonly manifest: v.InferOutput<typeof MANIFEST>;
}

/** A project and its production dependencies, as they are installed. */
export interface Installation {
  readonly project: Package;
  /** The workspace packages and the project, each after its dependencies. */
  readonly local: readonly Package[];
  /** The packages below a `node_modules`. */
  readonly installed: readonly Package[];
  /** The symlinks through which Node.js finds packages, with their real targets. */
  readonly links: ReadonlyMap<string, string>;
}

export function readPackage(directory: string): Package {
  const file = join(directory, 'package.json');
  try {
    const manifest = decodeValue(MANIFEST, parseJsonFile(decodeText(readFileSync(file))));
    return { directory: realpathSync(directory), manifest };
  } catch (error) {
    throw new Error(`Error reading ${file}: ${fileProblem(file, error)}`, { cause: error });
  }
}

/** A directory and its parents, innermost first. */
export const ancestorsOf = (directory: string): readonly string[] =>
  dirname(directory) === directory ? [directory] : [directory, ...ancestorsOf(dirname(directory))];

export function findPackageManager({ directory }: Package): 'npm' | 'pnpm' {
  const lockfile = ancestorsOf(directory)
    .flatMap((each) => [join(each, 'pnpm-lock.yaml'), join(each, 'package-lock.json')])
    .find((path) => existsSync(path));
  return lockfile?.endsWith('.yaml') === true ? 'pnpm' : 'npm';
}

/** Resolves dependencies as Node.js does, so it needs no lockfile, package manager or network. */
export function readInstallation(project: Package): Installation {
  const packages: Package[] = [];
  const links = new Map<string, string>();
  const seen = new Set<string>();
  const isLocal = (each: Package): boolean => each === project || !each.directory.split(sep).includes('node_modules');
  const visit = (owner: Package): void => {
    seen.add(owner.directory);
    const { dependencies, optionalDependencies, peerDependencies } = owner.manifest;
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies })) {
      const path = findPackage(name, owner.directory);
      if (path === undefined) {
        // Overrides can remove the dependencies of installed packages.
        if (!isLocal(owner) || !(name in dependencies) || name in optionalDependencies) continue;
        throw new Error(
          `${name}, a dependency of ${owner.directory}, is not installed. Run \`${findPackageManager(project)} install\` first.`,
        );
      }
      const real = realpathSync(path);
      if (real !== path) links.set(path, real);
      if (!seen.has(real)) visit(readPackage(real));
    }
    packages.push(owner);
  };
  visit(project);
  const installed = packages.filter((each) => !isLocal(each));
  for (const { directory, manifest } of installed) {
    // pnpm hoists packages for those that use them without declaring them.
    const store = ancestorsOf(directory).find((each) => each.endsWith(`${sep}.pnpm`));
    for (const parent of store === undefined ? [] : [join(store, 'node_modules'), dirname(store)]) {
      const path = join(parent, manifest.name);
      if (existsSync(path) && realpathSync(path) === directory) links.set(path, directory);
    }
  }
  return { project, local: packages.filter(isLocal), installed, links };
}

/** The path at which a module in the directory finds a package. */
export function findPackage(name: string, directory: string): string | undefined {
  if (name.split(/[/\\]/).includes('..')) return undefined;
  return ancestorsOf(directory)
    .map((each) => join(each, 'node_modules', name))
    .find((path) => existsSync(join(path, 'package.json')));
}
