import { decodeValue, JSON_OBJECT } from '@steppe/domain/decoding/internal';
import { parseJsonFile } from '@steppe/domain/internal';
import { requireMounts } from '@steppe/runtime/internal';
import { decodeText, errorMessage, goQuote } from '@steppe/values';
import { readFile, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import * as v from 'valibot';
import { isExecutable, isFile } from '../../host/file-checks.js';
import { listNames } from '../../host/text-reader.js';
import type { CniOptions } from './cni-port.js';

const MAX_FILE_BYTES = 1_024 * 1_024;
const MAX_NETWORKS = 1_024;

const PLUGIN = v.looseObject({
  type: v.pipe(v.string(), v.regex(/^[^/\0]+$/, 'the type of a plugin must be a file name')),
  ipam: v.nullish(v.looseObject({ type: v.optional(v.string()) })),
  capabilities: v.nullish(JSON_OBJECT),
  runtimeConfig: v.nullish(JSON_OBJECT),
});
export type CniPlugin = v.InferOutput<typeof PLUGIN>;

export const CNI_CONFIG = v.object({
  name: v.pipe(
    v.string(),
    v.regex(/^[a-z\d][\w.-]{0,127}$/i, 'the name must have 1 to 128 letters, digits, and inner "_", "." or "-"'),
  ),
  cniVersion: v.optional(v.string(), ''),
  disableCheck: v.optional(v.union([v.boolean(), v.string()])),
  plugins: v.pipe(v.array(PLUGIN), v.minLength(1, 'it has no plugins')),
});
export type CniConfig = v.InferOutput<typeof CNI_CONFIG>;

const VERSIONS = v.object({ cniVersions: v.nullish(v.array(v.string())) });
/** In order of preference. Steppe uses nothing that 1.1.0 added, and more plugins accept 1.0.0. */
const KNOWN_VERSIONS = ['1.0.0', '1.1.0', '0.4.0', '0.3.1', '0.3.0', '0.2.0', '0.1.0'];

interface CniConfigs {
  /** The usable networks, by name. */
  readonly networks: ReadonlyMap<string, CniConfig>;
  /** Why a file is not used, by its path. */
  readonly problems: ReadonlyMap<string, string>;
}

/** Reads the networks of a node. Of several files with one name, the first in lexical order counts. */
export async function readCniConfigs({ configDir, path }: CniOptions): Promise<CniConfigs> {
  const networks = new Map<string, CniConfig>();
  const problems = new Map<string, string>();
  const owners = new Map<string, string>();
  await requireMounts(configDir, ...pluginDirs(path));
  const names = await listNames(configDir).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') problems.set(configDir, error.message);
    return [];
  });
  for (const name of names.filter((each) => /\.(?:conf|conflist|json)$/.test(each)).toSorted()) {
    const file = join(configDir, name);
    try {
      if (networks.size === MAX_NETWORKS) throw new Error(`a node has at most ${MAX_NETWORKS} networks`);
      const config = await readConfig(file);
      const owner = owners.get(config.name);
      if (owner !== undefined) throw new Error(`${owner} already defines the network ${goQuote(config.name)}`);
      owners.set(config.name, name);
      for (const type of programsOf(config)) findPlugin(type, path);
      networks.set(config.name, config);
    } catch (error) {
      problems.set(file, errorMessage(error));
    }
  }
  return { networks, problems };
}

async function readConfig(file: string): Promise<CniConfig> {
  const stats = await stat(file);
  if (!stats.isFile() || stats.size > MAX_FILE_BYTES) throw new Error('it is not a file of at most 1 MiB');
  const content = decodeValue(JSON_OBJECT, parseJsonFile(decodeText(await readFile(file))));
  const isList = file.endsWith('.conflist') || ('plugins' in content && !('type' in content));
  const config = decodeValue(CNI_CONFIG, isList ? content : { ...content, plugins: [decodeValue(PLUGIN, content)] });
  // Plugins that worked with `cniVersion` keep getting it, because older ones refuse the newer versions of the list.
  if (config.cniVersion !== '') return config;
  return { ...config, cniVersion: chooseVersion(decodeValue(VERSIONS, content).cniVersions ?? []) };
}

function chooseVersion(listed: readonly string[]): string {
  if (listed.length === 0) return '';
  const version = KNOWN_VERSIONS.find((each) => listed.includes(each));
  if (version === undefined) throw new Error(`cniVersions has none of the versions ${KNOWN_VERSIONS.join(', ')}`);
  return version;
}

/** The plugins of a network, and the IPAM plugins that they run. */
export const programsOf = ({ plugins }: CniConfig): readonly string[] =>
  plugins.flatMap(({ type, ipam }) => (ipam?.type ? [type, ipam.type] : [type]));

/** Absolute, because plugins run in another directory. */
export const pluginDirs = (path: string): readonly string[] =>
  path.split(':').flatMap((directory) => (directory === '' ? [] : [resolve(directory)]));

/** @throws an `Error` if no directory has the program */
export function findPlugin(type: string, path: string): string {
  const file = pluginDirs(path)
    .map((directory) => join(directory, type))
    .find((each) => isFile(each) && isExecutable(each));
  if (file === undefined) throw new Error(`client.cni_path (${path}) has no executable plugin ${goQuote(type)}`);
  return file;
}
