// Decides which modules a node must compile, and lists what it needs for that. `apply/compile-modules.ts` runs it.
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { linkText, listTree, readEntry, relativeName, type FileTree, type Package, type TreeEntry } from '#workstation';
import { isInstalled, readInstallation } from '../project/packages.js';
import { commonDirectory, listDependencies } from '../project/release.js';
import { loadsOn, readBinary, type NativeModule } from './native-modules.js';
import { libcFamily, libcMinor, type NodeSystem } from './node-systems.js';
import { namesPlatform } from './platform-names.js';
import { hasVariantFor } from './platform-packages.js';
import type { FindOriginal } from './prebuilt-binaries.js';
import type { ReleaseFiles } from './release-files.js';

export interface Compilable extends NativeModule {
  /** The package with the sources, which the copy in the output of a build lacks. */
  readonly original: Package;
}

export interface Compilation {
  /** The name of the upload with the result. It identifies the sources, their paths and the target system. */
  readonly name: string;
  /** The part of the release that the result replaces: what this machine has built. */
  readonly part: string;
  readonly module: Compilable;
  readonly sources: FileTree;
}

/** What node-gyp writes. */
const BUILT = /^build(?:-tmp-napi-v\d+)?\/(?:(?:Release|Debug)(?:\/|$)|Makefile$|config\.gypi$|gyp-mac-tool$)/;
const COMPILER = /gyp|prebuild|cmake-js/;

/** The modules that can be compiled, including those whose install script has not run. */
export function findCompilable(
  files: ReleaseFiles,
  modules: readonly NativeModule[],
  findOriginal: FindOriginal,
): readonly Compilable[] {
  const hasGypFile = ({ directory }: Package): boolean => existsSync(join(directory, 'binding.gyp'));
  return [...files.packages.values()].flatMap((each) => {
    const { directory, manifest } = each;
    const module = modules.find((one) => one.directory === directory);
    const hasScript = COMPILER.test(manifest.scripts['install'] ?? '');
    const isShipped = files.at(join(directory, 'binding.gyp')) !== undefined;
    const isUnbuilt = (isInstalled(directory) && hasScript) || (isShipped && (hasScript || manifest.gypfile !== false));
    if (module === undefined ? !isUnbuilt : namesPlatform(manifest.name) && !isShipped) return [];
    const original = findOriginal(each);
    if (!isShipped && !hasGypFile(original) && !(hasScript && module !== undefined)) return [];
    const binaries = module?.binaries.filter(({ isDeclared }) => isDeclared !== true) ?? [];
    return { name: manifest.name || directory, directory, binaries, original };
  });
}

export function needsCompiling(files: ReleaseFiles, module: Compilable, system: NodeSystem): boolean {
  const own = { ...module.original, directory: module.directory };
  return !loadsOn(module, system) && !hasVariantFor(files, own, system);
}

/** The nodes that can load what is compiled for one. The oldest C library comes first, because later ones accept its binaries. */
export const systemsLike = (
  { platform, libc, abi }: NodeSystem,
  systems: readonly NodeSystem[],
): readonly NodeSystem[] =>
  systems
    .filter((each) => each.platform === platform && each.abi === abi && libcFamily(each.libc) === libcFamily(libc))
    .toSorted((a, b) => libcMinor(a.libc) - libcMinor(b.libc));

/** Also moves what this machine has built into a part of its own, because nodes unpack the parts in any order. */
export function planCompilation(
  files: ReleaseFiles,
  module: Compilable,
  { platform, libc, abi }: NodeSystem,
): Compilation {
  const { directory, manifest } = module.original;
  const isBuilt = (owner: string, entry: TreeEntry): boolean =>
    BUILT.test(relativeName(owner, entry.path)) || (entry.path.endsWith('.node') && readBinary(entry) !== undefined);
  // Overrides can remove dependencies, and the addon of a project has its tools among those for development.
  const tools = Object.entries(manifest.devDependencies).filter(
    ([name]) => !isInstalled(directory) && /gyp|addon|^nan$|^cmake-js$/.test(name),
  );
  const optionalDependencies = { ...manifest.dependencies, ...Object.fromEntries(tools) };
  const installation = readInstallation({ directory, manifest: { ...manifest, optionalDependencies } });
  const root = commonDirectory(files.release.root, [
    directory,
    ...installation.installed.map((each) => each.directory),
    ...installation.links.keys(),
  ]);
  const own =
    isInstalled(directory) && existsSync(directory)
      ? listTree(directory, (path) => path === join(directory, 'node_modules')).entries
      : files.filesOf(directory);
  // A package that was fetched for the nodes has its dependencies among the other fetched ones.
  const added = files.entries.filter((entry) => !existsSync(directory) && 'content' in entry && !own.includes(entry));
  const entries = [
    ...own.filter((entry) => entry.type === 'file' && !isBuilt(directory, entry)),
    ...added,
    ...listDependencies(root, installation).entries,
  ];
  const hash = createHash('sha256').update(
    JSON.stringify([platform, libc, abi, relativeName(files.release.root, module.directory)]),
  );
  for (const entry of entries) {
    hash.update(`\0${relativeName(root, entry.path)}\0`);
    if (entry.type !== 'directory') hash.update(entry.type === 'file' ? readEntry(entry) : linkText(entry));
  }
  const key = keyOfName(module) + hash.digest('hex').slice(0, 16);
  const part = `installed-${key}`;
  files.add(
    part,
    files.filesOf(module.directory).filter((entry) => isBuilt(module.directory, entry)),
  );
  return { name: `compiled-${key}`, part, module, sources: { root, entries } };
}

const keyOfName = ({ original }: Compilable): string =>
  createHash('sha256').update(original.manifest.name).digest('hex').slice(0, 8);

/** Whether an upload is the result for any version of a module. */
export const isResultFor = (module: Compilable, source: string): boolean =>
  source.includes(`/compiled-${keyOfName(module)}`);
