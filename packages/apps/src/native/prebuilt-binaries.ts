// Packages such as bcrypt contain a binary for each platform, and choose one when they are loaded.
import { dirname, join, relative } from 'node:path';
import { listTree, readEntry, relativeName, type Package } from '#workstation';
import { findDeclared, readInstallation, type Installation } from '../project/packages.js';
import { findNativeModules, isFor, loadsOn, readBinary } from './native-modules.js';
import type { NodeSystem } from './node-systems.js';
import type { ReleaseFiles } from './release-files.js';

/** The installed package of which a build has copied a part into its output, or else the package itself. */
export type FindOriginal = (copy: Package) => Package;

export function originalFinder({ project, local, installed }: Installation): FindOriginal {
  const known = [...local, ...installed];
  let withDevelopment: readonly Package[] | undefined;
  return (copy) => {
    const isSame = ({ manifest: { name, version } }: Package): boolean =>
      name === copy.manifest.name && version === copy.manifest.version;
    if (known.some(({ directory }) => directory === copy.directory)) return copy;
    const readAll = (): readonly Package[] => readInstallation(project, [...findDeclared(project).values()]).installed;
    return known.find(isSame) ?? (withDevelopment ??= readAll()).find(isSame) ?? copy;
  };
}

/** Lets such packages find their binaries for the nodes. */
export function choosePrebuilt(files: ReleaseFiles, systems: readonly NodeSystem[], findOriginal: FindOriginal): void {
  for (const module of findNativeModules(files)) {
    const { directory } = module;
    const copy = files.packages.get(directory);
    const lacking = systems.filter((system) => !loadsOn(module, system));
    // A build copies only the binary that its own machine loads.
    const from = copy === undefined || lacking.length === 0 ? directory : findOriginal(copy).directory;
    const all = from === directory ? [] : listTree(from, (path) => path === join(from, 'node_modules')).entries;
    const fitting = all.filter((entry) => {
      const binary = entry.path.endsWith('.node') ? readBinary(entry) : undefined;
      return binary !== undefined && lacking.some((system) => loadsOn({ ...module, binaries: [binary] }, system));
    });
    const isBeside = (path: string): boolean =>
      !path.endsWith('.node') && fitting.some((each) => dirname(each.path) === dirname(path));
    for (const entry of all) {
      if (entry.type !== 'file' || !(fitting.includes(entry) || isBeside(entry.path))) continue;
      files.add('app', [{ ...entry, path: join(directory, relative(from, entry.path)), content: readEntry(entry) }]);
    }
    if (lacking.length === systems.length && fitting.length === 0) continue;
    // Loaders prefer what this machine has compiled.
    for (const entry of files.filesOf(directory)) {
      const isCompiled = /^build\/(?:Release|Debug)\/[^/]+\.node$/.test(relativeName(directory, entry.path));
      const binary = isCompiled ? readBinary(entry) : undefined;
      if (binary !== undefined && !systems.some(({ platform }) => isFor(binary, platform))) files.remove(entry.path);
    }
  }
}
