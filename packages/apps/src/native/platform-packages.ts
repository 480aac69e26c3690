// Libraries such as sharp and esbuild have an optional dependency for each platform, of which an installation has only its own.
import { errorMessage, isSteppeError } from '@steppe/values';
import { join } from 'node:path';
import satisfies from 'semver/functions/satisfies.js';
import validRange from 'semver/ranges/valid.js';
import { decodeManifest, readArchive, readEntry, type FetchPackage, type Package } from '#workstation';
import { commandsOf, type Installation } from '../project/packages.js';
import { isFor, readBinary } from './native-modules.js';
import { attributeName, libcFamily, type NodeSystem } from './node-systems.js';
import { namesFor, namesPlatform } from './platform-names.js';
import type { ReleaseFiles } from './release-files.js';

interface Exchange {
  readonly files: ReleaseFiles;
  readonly systems: readonly NodeSystem[];
  readonly fetchPackage: FetchPackage;
  /** The part of the release that gets the packages. */
  readonly part: string;
}

const isSpecific = ({ manifest: { os, cpu, libc } }: Package): boolean => os.length + cpu.length + libc.length > 0;

/** Whether a package manager would install it there. */
export function fits({ manifest }: Package, { platform, libc }: NodeSystem): boolean {
  const [kernel = '', cpu = ''] = platform.split('/');
  const allows = (names: readonly string[], own: string): boolean =>
    !names.some((name) => name.startsWith('!') && attributeName(name.slice(1)) === own) &&
    (names.every((name) => name.startsWith('!')) || names.some((name) => ['any', own].includes(attributeName(name))));
  return allows(manifest.os, kernel) && allows(manifest.cpu, cpu) && allows(manifest.libc, libcFamily(libc));
}

/** The optional dependencies of a package that are in the release, and are only for some platforms. */
const variantsOf = (files: ReleaseFiles, { directory, manifest }: Package) =>
  Object.entries(manifest.optionalDependencies)
    .flatMap(([name, range]) => findFitting(files, name, range, directory) ?? [])
    .filter(isSpecific);

export const hasVariantFor = (files: ReleaseFiles, owner: Package, system: NodeSystem): boolean =>
  variantsOf(files, owner).some((each) => fits(each, system));

/** Overrides can give an installed package another version, but one that was added for another owner must fit. */
function findFitting(
  files: ReleaseFiles,
  name: string,
  range: string,
  from: string,
): ReturnType<ReleaseFiles['resolve']> {
  const found = files.resolve(name, from);
  const isAdded = found !== undefined && 'content' in (files.at(join(found.directory, 'package.json')) ?? {});
  return isAdded && validRange(range) !== null && !satisfies(found.manifest.version, range) ? undefined : found;
}

/** Gives a release the packages for the systems of the nodes, in place of others. @returns warnings */
export async function exchangePackages(exchange: Exchange, declared: Installation): Promise<readonly string[]> {
  const { files, systems } = exchange;
  const isForeign = (each: Package): boolean => !systems.some((system) => fits(each, system));
  const installed = new Set([...declared.local, ...declared.installed].map(({ directory }) => directory));
  const specific = declared.installed.filter(isSpecific);
  const isFromElsewhere = (system: NodeSystem): boolean =>
    !system.platform.startsWith(attributeName(process.platform)) ||
    (specific.length > 0 && !specific.some((each) => fits(each, system)));
  const owners = findOwners(files, declared).map((owner) => ({ owner, variants: variantsOf(files, owner) }));
  const warnings = new Set<string>();
  const replaced: Package[] = [];
  for (const { owner, variants } of owners) {
    const lacking = systems.filter((system) => {
      // A build copies only what its output loads, and the user may have omitted optional dependencies.
      if (variants.length === 0) return installed.has(owner.directory) && isFromElsewhere(system);
      // Older packages show their C library only in their names.
      const names = namesFor(Object.keys(owner.manifest.optionalDependencies), system);
      const serving = variants.filter((each) => fits(each, system) && names.includes(each.manifest.name));
      return serving.length < variants.length && !serving.some(({ manifest }) => namesPlatform(manifest.name));
    });
    if (lacking.length === 0) continue;
    try {
      const parent = variants[0]?.parent ?? join(owner.directory, 'node_modules');
      await addDependencies({ ...exchange, systems: lacking }, owner, parent, {});
      if (variants.length > 0) await restoreCommands(exchange, owner);
      // A library without a package for the nodes keeps the other one, which gets a warning.
      const isServed = systems.some((system) => hasVariantFor(files, owner, system));
      replaced.push(...variants.filter((each) => isForeign(each) && (isServed || !namesPlatform(each.manifest.name))));
    } catch (error) {
      if (!isSteppeError(error, 'APP_DOWNLOAD_FAILED')) throw error;
      warnings.add(`${owner.manifest.name} lacks its package for the nodes: ${errorMessage(error)}`);
    }
  }
  for (const each of replaced.flatMap((variant) => [variant, ...variantsOf(files, variant).filter(isForeign)]))
    files.remove(each.directory);
  return [...warnings];
}

/** A bundler may inline a library, and copy only its package for the platform. The library then counts as being there. */
function findOwners(files: ReleaseFiles, { installed }: Installation): readonly Package[] {
  const all = [...files.packages.values()];
  const owners = all.filter((each) => !namesPlatform(each.manifest.name) || !isSpecific(each));
  const owned = new Set(all.flatMap((each) => variantsOf(files, each)).map(({ directory }) => directory));
  const inlined = all
    .filter((each) => isSpecific(each) && !owned.has(each.directory))
    .flatMap(({ directory, manifest: { name, version } }) => {
      const owner = installed.find(({ manifest }) => manifest.optionalDependencies[name] === version);
      return owner === undefined ? [] : { directory, manifest: owner.manifest };
    });
  return [...owners, ...inlined].filter(({ manifest }) => Object.keys(manifest.optionalDependencies).length > 0);
}

/** @param parent - the `node_modules` for them. They belong side by side, because binaries find each other by relative paths */
async function addDependencies(
  exchange: Exchange,
  owner: Package,
  parent: string,
  required: Readonly<Record<string, string>>,
): Promise<void> {
  const { files, systems, fetchPackage, part } = exchange;
  const optional = owner.manifest.optionalDependencies;
  const names = new Set([
    ...Object.keys(required),
    ...systems.flatMap((each) => namesFor(Object.keys(optional), each)),
  ]);
  for (const name of names) {
    const range = optional[name] ?? required[name] ?? '';
    const present = findFitting(files, name, range, owner.directory);
    if (present !== undefined && (name in optional || satisfies(present.manifest.version, range))) continue;
    const isTaken = files.resolve(name, owner.directory) !== undefined;
    const place =
      isTaken && (name in required || files.packages.has(join(parent, name)))
        ? join(owner.directory, 'node_modules')
        : parent;
    const directory = join(place, name);
    if (files.packages.has(directory)) continue;
    const entries = await readArchive(await fetchPackage(name, range), directory);
    const file = entries.find(({ path }) => path === join(directory, 'package.json'));
    const manifest = file?.type === 'file' ? decodeManifest(readEntry(file)) : undefined;
    if (manifest === undefined) continue;
    const added = { directory, manifest };
    if (name in optional && !(isSpecific(added) && systems.some((system) => fits(added, system)))) continue;
    const programs = new Set(Object.values(commandsOf(added)).map((path) => join(directory, path)));
    files.add(
      part,
      entries.map((entry) => (programs.has(entry.path) ? { ...entry, isExecutable: true } : entry)),
    );
    await addDependencies(exchange, added, place, manifest.dependencies);
  }
}

/** The install script of esbuild replaces its portable command with the program for this machine. */
async function restoreCommands({ files, systems, fetchPackage, part }: Exchange, owner: Package): Promise<void> {
  const { directory, manifest } = owner;
  const paths = Object.values(commandsOf(owner))
    .map((path) => join(directory, path))
    .filter((path) => {
      const binary = readBinary(files.at(path));
      return binary !== undefined && !systems.every(({ platform }) => isFor(binary, platform));
    });
  if (paths.length === 0) return;
  const archive = await fetchPackage(manifest.name, manifest.version);
  const entries = await readArchive(archive, directory, (name) => paths.includes(join(directory, name)));
  files.add(
    part,
    entries.map((entry) => ({ ...entry, isExecutable: true })),
  );
}
