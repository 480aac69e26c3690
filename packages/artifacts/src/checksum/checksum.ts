import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

export interface Checksum {
  readonly type: 'md5' | 'sha1' | 'sha256' | 'sha512';
  /** Lower-case hexadecimal. */
  readonly value: string;
}

/** By the length of the hexadecimal value. */
const TYPES: ReadonlyMap<number, Checksum['type']> = new Map([
  [32, 'md5'],
  [40, 'sha1'],
  [64, 'sha256'],
  [128, 'sha512'],
]);

/** Reads `sha256:<hex>`, or just the hexadecimal value, whose length tells the type. */
export function parseChecksum(text: string): Checksum {
  const [, type, hex = ''] = /^(?:(\w+):)?([0-9a-fA-F]+)$/.exec(text.trim()) ?? [];
  const found = TYPES.get(hex.length);
  if (found !== undefined && (type === undefined || type === found)) return { type: found, value: hex.toLowerCase() };
  if (type !== undefined && ![...TYPES.values()].some((each) => each === type)) {
    throw new Error(`unsupported checksum type: ${type}`);
  }
  throw new Error(`invalid checksum: ${text}`);
}

/**
 * Finds the checksum of a file in a list, which has lines such as `<hex>  <file>` or `SHA256 (<file>) = <hex>`. A single
 * checksum without a name applies to every file.
 */
export function findChecksum(list: string, fileName: string): Checksum {
  const lines = list.split('\n').flatMap((line) => {
    const [, named, hex] = /^\w+ \((.+)\) = ([0-9a-fA-F]+)\s*$/.exec(line) ?? [];
    if (named !== undefined && hex !== undefined) return [{ hex, name: named }];
    const [, plain, name = ''] = /^([0-9a-fA-F]{32,128})(?:\s+\*?(\S.*))?$/.exec(line.trimEnd()) ?? [];
    return plain === undefined ? [] : [{ hex: plain, name }];
  });
  const found =
    lines.find(({ name }) => name.split('/').at(-1) === fileName) ??
    (lines.length === 1 && lines[0]?.name === '' ? lines[0] : undefined);
  if (found === undefined) throw new Error(`no checksum found for ${fileName} in the list`);
  return parseChecksum(found.hex);
}

/** @throws an `Error` with both sums if they differ */
export function assertSame({ type, value }: Checksum, actual: string, fileName: string): void {
  if (value === actual) return;
  throw new Error(`Checksums did not match for ${fileName}.\nExpected: ${value}\nGot: ${actual}\nType: ${type}`);
}

/** @returns the sum in hexadecimal */
export async function computeChecksum(content: Readable, type: Checksum['type']): Promise<string> {
  const sum = createHash(type);
  await pipeline(content, sum);
  return sum.digest('hex');
}
