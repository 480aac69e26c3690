import { readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { isFile } from './node-command.js';
import { ancestorsOf } from './packages.js';
import type { Release } from './release.js';

/** A compiled file, or a package that says where it runs. */
export interface Binary {
  /** Such as `linux/amd64`, in the terms of the attributes `kernel.name` and `cpu.arch`. Either part may be `*`. */
  readonly platform: string;
  /** The value of `process.versions.modules` that it needs; missing if it uses only the stable Node-API. */
  readonly abi?: number | undefined;
  /** `musl`, or `glibc` with the oldest version that has all its symbols. */
  readonly libc?: string | undefined;
}

/** A package that runs only where one of its binaries does. */
export interface NativeModule {
  readonly name: string;
  readonly binaries: readonly Binary[];
}

const NPM_NAMES: Readonly<Record<string, string>> = { win32: 'windows', x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };
const ELF_MACHINES: Readonly<Record<number, string>> = {
  3: '386',
  21: 'ppc64le',
  22: 's390x',
  40: 'arm',
  62: 'amd64',
  183: 'arm64',
  243: 'riscv64',
};

/** Finds the packages with addons, and those with programs for one platform, like the binaries of esbuild. */
export function findNativeModules({ installation, parts }: Release): readonly NativeModule[] {
  const packages = [...installation.local, ...installation.installed];
  const names = new Map(packages.map(({ directory, manifest }) => [directory, manifest.name || directory]));
  const found = new Map<string, readonly Binary[]>();
  const add = (name: string, binaries: readonly Binary[]): void =>
    void found.set(name, [...(found.get(name) ?? []), ...binaries]);
  for (const { type, path } of [...parts.values()].flatMap(({ entries }) => entries)) {
    const binary = type === 'file' && path.endsWith('.node') ? readBinary(path) : undefined;
    const owner =
      binary === undefined ? undefined : ancestorsOf(path).find((each) => names.has(each) || COPIED.test(each));
    if (binary !== undefined && owner !== undefined)
      add(names.get(owner) ?? owner.split(`${sep}node_modules${sep}`).at(-1) ?? '', [binary]);
  }
  for (const { directory, manifest } of packages) {
    const platforms = allowed(manifest.os).flatMap((kernel) =>
      allowed(manifest.cpu).map((arch) => `${kernel}/${arch}`),
    );
    const name = names.get(directory) ?? '';
    if (!found.has(name) && !platforms.includes('*/*'))
      add(
        name,
        platforms.map((platform) => ({ platform })),
      );
  }
  // A library with a package for each C library loads the one that fits.
  const family = (name: string): string => name.replace(/-?(?:musl|gnu|glibc)/, '');
  const all = Array.from(found, ([name, binaries]) => ({ name, binaries }));
  return all.map(({ name }) => ({
    name,
    binaries: all.filter((each) => family(each.name) === family(name)).flatMap(({ binaries }) => binaries),
  }));
}

/** A package that a build has copied into its output. */
const COPIED = /[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/@]+$/;

export const isFor = ({ platform }: Binary, target: string): boolean =>
  target.split('/').every((part, n) => part === '*' || [part, '*'].includes(platform.split('/')[n] ?? ''));

export const runsOn = ({ binaries }: NativeModule, target: string): boolean =>
  binaries.some((each) => isFor(each, target));

function allowed(names: readonly string[]): readonly string[] {
  const listed = names.filter((name) => !name.startsWith('!') && name !== 'any');
  return listed.length === 0 ? ['*'] : listed.map((name) => NPM_NAMES[name] ?? name);
}

function readBinary(path: string): Binary | undefined {
  const bytes = readFileSync(path);
  const platform = platformOf(Buffer.concat([bytes.subarray(0, 20)], 20));
  if (platform === undefined) return undefined;
  const minors = numbersAfter(bytes, 'GLIBC_2.');
  const glibc = minors.length === 0 ? undefined : `glibc 2.${Math.max(...minors)}`;
  return { platform, abi: abiOf(path, bytes), libc: bytes.includes('libc.musl-') ? 'musl' : glibc };
}

function abiOf(path: string, bytes: Buffer): number | undefined {
  const [abi] = numbersAfter(bytes, 'node_register_module_v');
  if (abi !== undefined || !bytes.includes('node_module_register\0')) return abi;
  // An addon of the oldest kind does not name its version, but node-gyp records it.
  const record = join(dirname(path), '../config.gypi');
  const recorded = isFile(record)
    ? /"node_module_version": (\d+)/.exec(readFileSync(record, 'latin1'))?.[1]
    : undefined;
  return recorded === undefined ? undefined : Number(recorded);
}

function numbersAfter(bytes: Buffer, text: string): readonly number[] {
  const numbers = new Set<number>();
  for (let at = bytes.indexOf(text); at !== -1; at = bytes.indexOf(text, at + 1))
    numbers.add(Number.parseInt(bytes.toString('latin1', at + text.length, at + text.length + 3), 10));
  return [...numbers].filter(Number.isInteger);
}

/** Reads the header of an ELF, Mach-O or PE file. */
function platformOf(header: Buffer): string | undefined {
  const magic = header.toString('hex', 0, 4);
  const machine = header[5] === 2 ? header.readUInt16BE(18) : header.readUInt16LE(18);
  if (magic === '7f454c46') return `linux/${ELF_MACHINES[machine] ?? '*'}`;
  if (magic === 'cffaedfe') return `darwin/${header[4] === 12 ? 'arm64' : 'amd64'}`;
  if (magic === 'cafebabe') return 'darwin/*';
  return magic.startsWith('4d5a') ? 'windows/*' : undefined;
}
