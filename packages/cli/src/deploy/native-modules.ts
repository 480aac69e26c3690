import { closeSync, openSync, readSync } from 'node:fs';
import { ancestorsOf, type Installation } from './packages.js';
import type { Release } from './release.js';

/** A package that runs only on some platforms. */
export interface NativeModule {
  readonly name: string;
  /** Such as `linux/amd64`, in the terms of the attributes `kernel.name` and `cpu.arch`. Either part may be `*`. */
  readonly platforms: readonly string[];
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
export function findNativeModules({ local, installed }: Installation, { parts }: Release): readonly NativeModule[] {
  const packages = [...local, ...installed];
  const addons = new Map(packages.map(({ directory }) => [directory, new Set<string>()]));
  for (const { type, path } of [...parts.values()].flatMap(({ entries }) => entries)) {
    const platform = type === 'file' && path.endsWith('.node') ? readPlatform(path) : undefined;
    if (platform !== undefined) addons.get(ancestorsOf(path).find((each) => addons.has(each)) ?? '')?.add(platform);
  }
  return packages.flatMap(({ directory, manifest: { name, os, cpu } }) => {
    const built = [...(addons.get(directory) ?? [])];
    const declared = allowed(os).flatMap((kernel) => allowed(cpu).map((arch) => `${kernel}/${arch}`));
    const platforms = built.length > 0 ? built : declared;
    return platforms.includes('*/*') ? [] : [{ name: name || directory, platforms }];
  });
}

export const runsOn = ({ platforms }: NativeModule, target: string): boolean =>
  platforms.some((platform) =>
    target.split('/').every((part, n) => part === '*' || [part, '*'].includes(platform.split('/')[n] ?? '')),
  );

function allowed(names: readonly string[]): readonly string[] {
  const listed = names.filter((name) => !name.startsWith('!') && name !== 'any');
  return listed.length === 0 ? ['*'] : listed.map((name) => NPM_NAMES[name] ?? name);
}

/** Reads the header of an ELF, Mach-O or PE file. */
function readPlatform(path: string): string | undefined {
  const header = Buffer.alloc(20);
  const file = openSync(path, 'r');
  try {
    readSync(file, header);
  } finally {
    closeSync(file);
  }
  const magic = header.toString('hex', 0, 4);
  const machine = header[5] === 2 ? header.readUInt16BE(18) : header.readUInt16LE(18);
  if (magic === '7f454c46') return `linux/${ELF_MACHINES[machine] ?? '*'}`;
  if (magic === 'cffaedfe') return `darwin/${header[4] === 12 ? 'arm64' : 'amd64'}`;
  if (magic === 'cafebabe') return 'darwin/*';
  return magic.startsWith('4d5a') ? 'windows/*' : undefined;
}
