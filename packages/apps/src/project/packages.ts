import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { ancestorsOf, findPackageManager, isWorkspaceRoot, readPackage, type Package } from '#workstation';
import { appError } from '../errors.js';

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

function installAdvice(project: Package): string {
  const manager = findPackageManager(project);
  const hasPnp = ancestorsOf(project.directory).some((each) =>
    ['.pnp.cjs', '.pnp.js'].some((name) => existsSync(join(each, name))),
  );
  if (!hasPnp) return `is not installed. Run \`${manager} install\` first.`;
  const setting =
    manager === 'pnpm' ? '`nodeLinker: isolated` in pnpm-workspace.yaml' : '`nodeLinker: node-modules` in .yarnrc.yml';
  return `is not in node_modules, and a Plug'n'Play installation cannot be shipped. Set ${setting}, and run \`${manager === 'pnpm' ? manager : 'yarn'} install\`.`;
}

/**
 * Resolves dependencies as Node.js does, so it needs no lockfile, package manager or network.
 * @param further - the paths of packages that are needed too
 */
export function readInstallation(project: Package, further: readonly string[] = []): Installation {
  const packages: Package[] = [];
  const links = new Map<string, string>();
  const seen = new Set<string>();
  const isLocal = (each: Package): boolean => each === project || !isInstalled(each.directory);
  const include = (path: string): void => {
    const real = realpathSync(path);
    if (real !== path) links.set(path, real);
    if (!seen.has(real)) visit(readPackage(real));
  };
  const visit = (owner: Package): void => {
    seen.add(owner.directory);
    const { dependencies, optionalDependencies, peerDependencies } = owner.manifest;
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies })) {
      const path = findPackage(name, owner.directory);
      if (path !== undefined) include(path);
      // Overrides can remove the dependencies of installed packages.
      else if (isLocal(owner) && name in dependencies && !(name in optionalDependencies))
        throw appError('APP_PROJECT_INVALID', `${name}, a dependency of ${owner.directory}, ${installAdvice(project)}`);
    }
    if (owner === project) further.forEach(include);
    packages.push(owner);
  };
  visit(project);
  const installed = packages.filter((each) => !isLocal(each));
  for (const { directory, manifest } of installed) {
    // pnpm and Bun hoist packages for those that use them without declaring them.
    const store = ancestorsOf(directory).find((each) => ['.pnpm', '.bun'].includes(basename(each)));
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

export const isInstalled = (path: string): boolean => path.split(sep).includes('node_modules');

/** The files behind the commands of a package, by their names. */
export function commandsOf({ manifest: { name, bin = {} } }: Package): Readonly<Record<string, string>> {
  const all = Object.entries(typeof bin === 'string' ? { [basename(name)]: bin } : bin);
  return Object.fromEntries(all.filter(([command]) => /^\w[\w.-]*$/.test(command)));
}

/** The packages that the scripts of a project can use, including those of its workspace, by their names. */
export function findDeclared({ directory }: Package): ReadonlyMap<string, string> {
  const owners = ancestorsOf(directory)
    .filter((each) => existsSync(join(each, 'package.json')))
    .filter((each) => each === directory || isWorkspaceRoot(each))
    .map(readPackage);
  const names = owners.flatMap(({ manifest }) =>
    Object.keys({ ...manifest.dependencies, ...manifest.devDependencies }),
  );
  return new Map(
    names.flatMap((name) => {
      const path = findPackage(name, directory);
      return path === undefined ? [] : [[name, path]];
    }),
  );
}
