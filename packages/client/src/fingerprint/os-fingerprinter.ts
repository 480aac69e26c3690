import { parseMounts } from '@steppe/runtime/internal';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';
import { readText, type TextReader } from '../host/text-reader.js';
import { unlessAbsent } from './unless-absent.js';

/** The second path is the vendor's copy, used if an administrator removed the first. */
const PATHS = ['/etc/os-release', '/usr/lib/os-release'] as const;

/** Files with the point release, which `VERSION_ID` lacks on these distributions. */
const POINT_RELEASES: Readonly<Record<string, string>> = {
  debian: '/etc/debian_version',
  centos: '/etc/redhat-release',
};

/**
 * `os.name` and `os.version`: `ID` of the os-release file, and the release. Rolling distributions have no version.
 * `os.cgroups.version`: 1 or 2.
 */
export class OsFingerprinter implements Fingerprinter {
  readonly name = 'os';
  readonly #read: TextReader;

  constructor({ read = readText }: { readonly read?: TextReader } = {}) {
    this.#read = read;
  }

  async fingerprint(): Promise<Fingerprint> {
    const text = (await this.#readText(PATHS[0])) ?? (await this.#readText(PATHS[1])) ?? '';
    const { ID = process.platform, VERSION_ID } = parseOsRelease(text);
    const version = (await this.#readPointRelease(ID)) ?? VERSION_ID;
    const cgroups = await this.#readCgroupsVersion();
    return {
      attributes: {
        'os.name': ID,
        ...(version !== undefined && { 'os.version': version }),
        ...(cgroups !== undefined && { 'os.cgroups.version': cgroups }),
      },
    };
  }

  /** `undefined` if there is none, as in Debian's testing release. */
  async #readPointRelease(id: string): Promise<string | undefined> {
    const path = POINT_RELEASES[id];
    const text = path === undefined ? '' : ((await this.#readText(path)) ?? '');
    return /(?:^|release )(\d+(?:\.\d+)+)/.exec(text)?.[1];
  }

  async #readCgroupsVersion(): Promise<string | undefined> {
    const mounts = parseMounts((await this.#readText('/proc/self/mounts')) ?? '');
    if (mounts.some(({ type }) => type === 'cgroup')) return '1';
    return mounts.some(({ type }) => type === 'cgroup2') ? '2' : undefined;
  }

  #readText(path: string): Promise<string | undefined> {
    return unlessAbsent(this.#read(path));
  }
}

/** Parses the assignments of an os-release file, which uses shell syntax without expansion. */
export function parseOsRelease(text: string): Readonly<Record<string, string>> {
  const assignments = text.matchAll(/^[ \t]*([A-Za-z_]\w*)=(.*)/gm);
  return Object.fromEntries([...assignments].map(([, key = '', value = '']) => [key, unquote(value.trimEnd())]));
}

function unquote(value: string): string {
  const [, quote, inner] = /^(["'])(.*)\1$/.exec(value) ?? [];
  if (inner === undefined) return value;
  return quote === "'" ? inner : inner.replace(/\\(["$`\\])/g, '$1');
}
