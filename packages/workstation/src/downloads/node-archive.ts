import { decodeJson } from '@steppe/domain/decoding/internal';
import { readBody } from '@steppe/runtime/http/internal';
import type { Environment } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import valid from 'semver/functions/valid.js';
import maxSatisfying from 'semver/ranges/max-satisfying.js';
import validRange from 'semver/ranges/valid.js';
import * as v from 'valibot';
import { workstationError } from '../errors.js';
import type { Report } from '../progress.js';
import { hashFile } from '../uploads/upload.js';
import { download, downloadCache, storeInCache, type DownloadOptions } from './download.js';

interface NodeOptions extends DownloadOptions {
  readonly report: Report;
}

export interface NodeArchive {
  /** A `.tar.gz` file in the cache. */
  readonly path: string;
  /** Its only top directory, such as `node-v24.1.0-linux-x64`. */
  readonly directory: string;
  readonly sha256: string;
}

interface Mirror {
  /** Ends with a slash. */
  readonly base: URL;
  readonly cache: string;
  /** The only release, if the mirror is one archive. */
  readonly only: Release | undefined;
}

const RELEASE = v.object({ version: v.string(), files: v.array(v.string()), lts: v.optional(v.unknown()) });
type Release = v.InferOutput<typeof RELEASE>;

const VARIABLES = ['STEPPE_NODE_MIRROR', 'NVM_NODEJS_ORG_MIRROR', 'NODEJS_ORG_MIRROR'];
const REMEDY = 'STEPPE_NODE_MIRROR can name another mirror, or an official .tar.gz file with SHASUMS256.txt beside it.';
const MAX_LIST_BYTES = 16 * 2 ** 20;
/** The limit for a download. Official archives of Node.js have about 60 MiB. */
const MAX_ARCHIVE_BYTES = 256 * 2 ** 20;
const NEWEST: ReadonlySet<string> = new Set(['node', 'stable', 'latest', 'current']);

/**
 * Finds the newest release that exists for all `platforms`, such as `linux-x64`. A range prefers releases with long-term support.
 * @param wanted - a version, a range, or a name of `.nvmrc` files: `node`, `lts/*`, `lts/jod`, `lts/-1`
 * @returns a version without `v`
 */
export async function resolveNodeVersion(
  wanted: string,
  platforms: readonly string[],
  options: NodeOptions,
): Promise<string> {
  const name = wanted.trim().toLowerCase();
  const exact = valid(name);
  if (exact !== null) return exact;
  if (!NEWEST.has(name) && name !== 'lts' && !name.startsWith('lts/') && validRange(name) === null)
    throw workstationError(
      'APP_SETTING_INVALID',
      `"${wanted}" is not a version of Node.js, such as 24, ^22.12 or lts/*.`,
    );
  const mirror = mirrorOf(options.environment);
  const releases = mirror.only === undefined ? await readIndex(mirror, platforms, options) : [mirror.only];
  const version = choose(name, releases, platforms);
  if (version !== null) return version;
  throw unavailable(`No Node.js ${wanted} for ${platforms.join(' and ')} is available from ${shown(mirror.base)}`);
}

/** Gets the archive of an exact version, and verifies it. The mirror is asked only for what the cache lacks. */
export async function fetchNodeArchive(version: string, platform: string, options: NodeOptions): Promise<NodeArchive> {
  const directory = `node-v${version}-${platform}`;
  // Platforms are reported by other machines.
  if (!/^[\w.-]+$/.test(directory)) throw unavailable(`There is no archive ${JSON.stringify(directory)}`);
  const mirror = mirrorOf(options.environment);
  const name = `${directory}.tar.gz`;
  const path = join(mirror.cache, name);
  if (existsSync(path) && existsSync(`${path}.sha256`)) {
    const sha256 = readFileSync(`${path}.sha256`, 'utf8');
    if ((await hashFile(name, path)).digest === `sha256:${sha256}`) return { path, directory, sha256 };
  }
  const base = mirror.only === undefined ? new URL(`v${version}/`, mirror.base) : mirror.base;
  const sha256 = await reading(new URL('SHASUMS256.txt', base), options, async (url) => {
    const sums = await readText(url, options).catch((error: unknown) => {
      if (mirror.only !== undefined) throw error;
      throw new Error(`${errorMessage(error)}. The mirror may not have Node.js ${version}`, { cause: error });
    });
    const line = sums.split('\n').find((each) => each.slice(66).trim() === name);
    if (line === undefined) throw new Error(`it does not list ${name}`);
    return line.slice(0, 64);
  });
  const label = `Node.js ${version} for ${platform}`;
  await reading(new URL(name, base), options, async (url) =>
    // The archive is buffered in memory, so that an interrupted download leaves no file behind.
    storeInCache(path, await readBody(readVerified(url, sha256, label, options), MAX_ARCHIVE_BYTES)),
  );
  await storeInCache(`${path}.sha256`, sha256);
  return { path, directory, sha256 };
}

function choose(name: string, releases: readonly Release[], platforms: readonly string[]): string | null {
  const newest = (list: readonly Release[], range = '*'): string | null => {
    const fitting = list.filter(({ files }) => platforms.every((platform) => files.includes(platform)));
    const versions = fitting.map(({ version }) => version);
    return valid(maxSatisfying(versions, range));
  };
  const supported = releases.filter(({ lts }) => typeof lts === 'string');
  if (NEWEST.has(name)) return newest(releases);
  if (name === 'lts' || name === 'lts/*') return newest(supported);
  if (!name.startsWith('lts/')) return newest(supported, name) ?? newest(releases, name);
  const lineOf = ({ lts }: Release): string => `lts/${String(lts).toLowerCase()}`;
  // The index begins with the newest release.
  const line = name.startsWith('lts/-') ? [...new Set(supported.map(lineOf))][Number(name.slice(5))] : name;
  return newest(supported.filter((release) => lineOf(release) === line));
}

/** Without the mirror, only the releases in the cache have files. */
async function readIndex(mirror: Mirror, platforms: readonly string[], options: NodeOptions): Promise<Release[]> {
  const path = join(mirror.cache, 'index.json');
  try {
    return await reading(new URL('index.json', mirror.base), options, async (url) => {
      const releases = decodeJson(v.array(RELEASE), await readText(url, options));
      await storeInCache(path, JSON.stringify(releases));
      return releases;
    });
  } catch (error) {
    if (options.signal?.aborted === true || !existsSync(path)) throw error;
    options.report({ type: 'notice', message: `${errorMessage(error)} Looking for Node.js in the cache.` });
    return decodeJson(v.array(RELEASE), readFileSync(path, 'utf8'), { subject: path }).map(({ version, lts }) => ({
      version,
      lts,
      files: platforms.filter((platform) => existsSync(join(mirror.cache, `node-${version}-${platform}.tar.gz`))),
    }));
  }
}

async function* readVerified(
  url: URL,
  sha256: string,
  label: string,
  options: NodeOptions,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  const onShare = (share: number): void => options.report({ type: 'download', label, state: 'receiving', share });
  let isComplete = false;
  onShare(0);
  try {
    for await (const chunk of download(url, options, onShare)) {
      hash.update(chunk);
      yield chunk;
    }
    if (hash.digest('hex') !== sha256) throw new Error('its checksum is not the one in SHASUMS256.txt');
    isComplete = true;
  } finally {
    options.report({ type: 'download', label, state: isComplete ? 'received' : 'failed', share: Number(isComplete) });
  }
}

function mirrorOf(environment: Environment): Mirror {
  const variable = VARIABLES.find((name) => (environment[name] ?? '') !== '') ?? '';
  const text = environment[variable] ?? 'https://nodejs.org/dist';
  const isUrl = /^(?:https?|file):/i.test(text);
  if (isUrl && !URL.canParse(text)) throw unavailable(`${variable} is not a valid URL`);
  const url = isUrl ? new URL(text) : pathToFileURL(text);
  const name = url.pathname.split('/').at(-1) ?? '';
  const [, version, platform = ''] = /^node-(v[\d.]+)-([\w-]+)\.tar\.gz$/.exec(name) ?? [];
  if (version === undefined && /\.(?:gz|tgz|xz|zip)$/.test(name))
    throw unavailable(`The archive in ${variable} must have a name such as node-v24.1.0-linux-x64.tar.gz`);
  const base = new URL(version === undefined && name !== '' ? `./${name}/` : '.', url);
  // Mirrors may have different builds under one name.
  const key = createHash('sha256').update(shown(base)).digest('hex').slice(0, 16);
  const only = version === undefined ? undefined : { version, files: [platform] };
  return { base, cache: join(downloadCache('node', environment), key), only };
}

async function reading<T>(url: URL, { signal }: NodeOptions, read: (url: URL) => Promise<T>): Promise<T> {
  try {
    return await read(url);
  } catch (error) {
    signal?.throwIfAborted();
    throw unavailable(`Cannot get ${shown(url)}: ${errorMessage(error)}`);
  }
}

const readText = async (url: URL, options: NodeOptions): Promise<string> =>
  (await readBody(download(url, options), MAX_LIST_BYTES)).toString();

/** Leaves out the password of a mirror. */
const shown = (url: URL): string => (url.protocol === 'file:' ? fileURLToPath(url) : url.origin + url.pathname);

const unavailable = (problem: string): Error => workstationError('APP_DOWNLOAD_FAILED', `${problem}. ${REMEDY}`);
