import { readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { ancestorsOf, readEntry, type TreeEntry } from '#workstation';
import { isFile } from '../project/node-command.js';
import { attributeName, libcFamily, libcMinor, type NodeSystem } from './node-systems.js';
import { familyOf, namesPlatform } from './platform-names.js';
import { isPackageDirectory, type ReleaseFiles } from './release-files.js';

/** A compiled file, or a package that says where it runs. */
interface Binary {
  /** Such as `linux/amd64`, in the terms of the attributes `kernel.name` and `cpu.arch`. Either part may be `*`. */
  readonly platform: string;
  /** The value of `process.versions.modules` that it needs; missing if it uses only the stable Node-API. */
  readonly abi?: number | undefined;
  /** `musl`, or `glibc` with the oldest version that has all its symbols. */
  readonly libc?: string | undefined;
  /** Whether it is only the word of a manifest. */
  readonly isDeclared?: boolean;
}

/** A package that runs only where one of its binaries does. */
export interface NativeModule {
  readonly name: string;
  readonly directory: string;
  readonly binaries: readonly Binary[];
}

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
export function findNativeModules({ entries, packages }: ReleaseFiles): readonly NativeModule[] {
  const found = new Map<string, readonly Binary[]>();
  for (const entry of entries.filter(({ path }) => path.endsWith('.node'))) {
    const binary = readBinary(entry);
    const owner = ancestorsOf(dirname(entry.path)).find((each) => packages.has(each) || isPackageDirectory(each));
    if (binary !== undefined && owner !== undefined) found.set(owner, [...(found.get(owner) ?? []), binary]);
  }
  for (const { directory, manifest } of packages.values()) {
    const platforms = allowed(manifest.os).flatMap((kernel) =>
      allowed(manifest.cpu).map((arch) => `${kernel}/${arch}`),
    );
    if (!found.has(directory) && !platforms.includes('*/*') && !manifest.cpu.includes('wasm32'))
      found.set(
        directory,
        platforms.map((platform) => ({ platform, isDeclared: true })),
      );
  }
  const all = Array.from(found, ([directory, binaries]) => {
    const { name: own, version } = packages.get(directory)?.manifest ?? {};
    const name = own || (directory.split(`${sep}node_modules${sep}`).at(-1) ?? '');
    // A library with a package for each platform or C library loads the one that fits.
    const family = namesPlatform(name) || /musl|gnu|glibc/.test(name) ? `${familyOf(name)}@${version}` : directory;
    return { name, directory, binaries, family };
  });
  return all.map(({ name, directory, family }) => ({
    name,
    directory,
    binaries: all.filter((each) => each.family === family).flatMap(({ binaries }) => binaries),
  }));
}

export const isFor = ({ platform }: Binary, target: string): boolean =>
  target.split('/').every((part, n) => part === '*' || [part, '*'].includes(platform.split('/')[n] ?? ''));

export const runsOn = ({ binaries }: NativeModule, target: string): boolean =>
  binaries.some((each) => isFor(each, target));

export const hasLibc = ({ libc: needed }: Binary, libc: string): boolean =>
  needed === undefined || (libcFamily(needed) === libcFamily(libc) && libcMinor(needed) <= libcMinor(libc));

export const loadsOn = ({ binaries }: NativeModule, { platform, libc, abi }: NodeSystem): boolean =>
  binaries.some(
    (each) => isFor(each, platform) && hasLibc(each, libc) && (abi === undefined || (each.abi ?? abi) === abi),
  );

function allowed(names: readonly string[]): readonly string[] {
  const listed = names.filter((name) => !name.startsWith('!') && name !== 'any');
  return listed.length === 0 ? ['*'] : listed.map(attributeName);
}

export function readBinary(entry: TreeEntry | undefined): Binary | undefined {
  if (entry?.type !== 'file') return undefined;
  const bytes = readEntry(entry);
  const platform = platformOf(Buffer.concat([bytes.subarray(0, 20)], 20));
  if (platform === undefined) return undefined;
  const minors = numbersAfter(bytes, 'GLIBC_2.');
  const glibc = minors.length === 0 ? undefined : `glibc 2.${Math.max(...minors)}`;
  return {
    platform,
    abi: abiOf(entry.content === undefined ? entry.path : undefined, bytes),
    libc: bytes.includes('libc.musl-') ? 'musl' : glibc,
  };
}

/** @param path - missing for a file that this machine has not built */
function abiOf(path: string | undefined, bytes: Buffer): number | undefined {
  const [abi] = numbersAfter(bytes, 'node_register_module_v');
  if (abi !== undefined || path === undefined || !bytes.includes('node_module_register\0')) return abi;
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
