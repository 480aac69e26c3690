import { BUILD } from '@steppe/agent-core';
import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  fetchNodeArchive,
  hashFile,
  hashTree,
  listTree,
  packageFetcher,
  readArchive,
  readPackage,
  resolveNodeVersion,
  type FileTree,
  type Upload,
} from '#workstation';
import { compareVersionTexts } from '@steppe/values/internal';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';

/** This build of Steppe together with a version of Node.js, for one platform. */
export interface Release {
  /**
   * The name of the release's directory on a machine. It includes a digest, because development builds share a version.
   */
  readonly name: string;
  readonly node: string;
  readonly platform: string;
  readonly steppe: Upload;
}

/** An archive, and where to unpack it in the directory of a release. */
export interface Part {
  readonly label: string;
  readonly archive: Upload;
  readonly directory: string;
  readonly hasTopDirectory?: boolean;
}

const MIN_NODE = '20.19.0';

const bundleDirectory = (): string => dirname(fileURLToPath(import.meta.url));

/** Packs the bundle that this process runs from. */
export function packSteppe(): Promise<Upload> {
  if (!['main.mjs', 'commands.pack', 'systemd'].every((name) => existsSync(join(bundleDirectory(), name))))
    throw new Error('Only the program steppe can copy itself to a machine. Install it from its tarball.');
  return hashTree('steppe', listTree(bundleDirectory()));
}

/**
 * Resolves the version of Node.js.
 * @param wanted - a version or range; by default, the newest release with long-term support
 */
export async function chooseNode(wanted: string | undefined, platforms: readonly string[], io: CliIo): Promise<string> {
  const options = { environment: io.environment, report: eventPrinter(io) };
  const version = await resolveNodeVersion(wanted || `>=${MIN_NODE}`, [...new Set(platforms)], options);
  if (compareVersionTexts(version, MIN_NODE) >= 0) return version;
  throw new Error(`Steppe needs Node.js ${MIN_NODE} or newer, not ${version}. Choose another with -node-version.`);
}

export function releaseOf(steppe: Upload, node: string, platform: string): Release {
  return { name: `${BUILD.steppeVersion}_${steppe.digest.slice(-8)}_node-${node}`, node, platform, steppe };
}

export const steppeVersionOf = (name: string): string => name.split('_')[0] ?? '';

/** Finds an installed version from which the release can copy its Node.js. */
export const findVersionWithSameNode = ({ node }: Release, versions: readonly string[]): string | undefined =>
  versions.find((name) => name.endsWith(`_node-${node}`));

/** Fetches the archives that a machine with these installed versions still needs. */
export async function fetchParts(release: Release, versions: readonly string[], io: CliIo): Promise<readonly Part[]> {
  const { name, node, platform, steppe } = release;
  if (versions.includes(name)) return [];
  const lmdb = `@lmdb/lmdb-${platform}`;
  const parts = [
    { label: `Steppe ${BUILD.steppeVersion}`, archive: steppe, directory: 'steppe' },
    {
      label: 'LMDB',
      archive: await hashTree('lmdb', await listPackage(lmdb, io)),
      directory: `node_modules/${lmdb}`,
    },
  ];
  if (findVersionWithSameNode(release, versions) !== undefined) return parts;
  const { path } = await fetchNodeArchive(node, platform, { environment: io.environment, report: eventPrinter(io) });
  const archive = await hashFile('node', path);
  return [{ label: `Node.js ${node}`, archive, directory: 'node', hasTopDirectory: true }, ...parts];
}

/** Finds the directory of Steppe's own package.json. */
function findOwnPackage(directory = bundleDirectory()): string | undefined {
  if (existsSync(join(directory, 'package.json'))) return directory;
  return dirname(directory) === directory ? undefined : findOwnPackage(dirname(directory));
}

/** Reads the versions of Steppe's native packages for all platforms. */
export function readNativeVersions(): Readonly<Record<string, string>> {
  const own = findOwnPackage();
  return own === undefined ? {} : readPackage(own).manifest.optionalDependencies;
}

/** Lists the files of a native package. It is downloaded if the workstation has another platform than the machine. */
async function listPackage(name: string, io: CliIo): Promise<FileTree> {
  const paths = createRequire(import.meta.url).resolve.paths(name) ?? [];
  const installed = paths.map((path) => join(path, name)).find((path) => existsSync(path));
  if (installed !== undefined) return listTree(realpathSync(installed));
  const [root, version] = [findOwnPackage(), readNativeVersions()[name]];
  if (root === undefined || version === undefined)
    throw new Error(`The package.json of Steppe does not name ${name}. Install Steppe again.`);
  const fetchPackage = packageFetcher(readPackage(root), { environment: io.environment, report: eventPrinter(io) });
  return { root, entries: await readArchive(await fetchPackage(name, version), root) };
}
