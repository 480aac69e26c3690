import { expect, test } from '@jest/globals';
import { readText } from './file-text.js';

const TEXT = 'job "café" {\n}\n';
const WINDOWS = `\uFEFF${TEXT.replaceAll('\n', '\r\n')}`;

const fileOf = (bytes: Iterable<number>) => {
  const { buffer, length } = Uint8Array.from(bytes);
  return { name: 'web.hcl', size: length, arrayBuffer: () => Promise.resolve(buffer) };
};
const utf16 = (text: string): readonly (readonly number[])[] =>
  text.split('').map((unit) => [unit.charCodeAt(0) & 0xff, unit.charCodeAt(0) >> 8]);

test.each([
  ['UTF-8', [...new TextEncoder().encode(TEXT)]],
  ['UTF-8 with a byte order mark and CRLF', [...new TextEncoder().encode(WINDOWS)]],
  ['UTF-16LE', utf16(WINDOWS).flat()],
  ['UTF-16BE', utf16(WINDOWS).flatMap((pair) => pair.toReversed())],
])('reads %s', async (_, bytes) => {
  expect(await readText(fileOf(bytes))).toBe(TEXT);
});

test('refuses binary and huge files', async () => {
  await expect(readText(fileOf([0x89, 0x50]))).rejects.toThrow(/^web.hcl: .* save it as UTF-8$/);
  await expect(readText(fileOf(utf16('job').flat()))).rejects.toThrow(/^web.hcl: .* save it as UTF-8$/);
  await expect(readText({ ...fileOf([]), size: 2 ** 30 })).rejects.toThrow('larger than 8 MiB');
});
