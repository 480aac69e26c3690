import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { readPassphrase } from './passphrase.js';

const io = { environment: {}, writeError: () => undefined, input: () => Readable.from([]) };

async function type(keys: string): Promise<string> {
  let isRaw = false;
  const terminal = {
    size: () => ({ height: 1, width: 1 }),
    onResize: () => () => undefined,
    setRaw: (value: boolean) => void (isRaw = value),
  };
  const input = () => Readable.from(Buffer.from(keys));
  return readPassphrase(undefined, { ...io, terminal, input }, 'encrypt').finally(() => expect(isRaw).toBe(false));
}

test('a new passphrase is typed twice, and can be corrected', async () => {
  expect(await type('correct horsä\u007Fe\rwrong\u0015correct horse\r')).toBe('correct horse');
});

test.each([
  ['correct horse\rcorrect house\r', 'differ'],
  ['short\rshort\r', 'at least 12 characters'],
  ['correct\u0003', 'No passphrase'],
])('typing %j is refused', (keys, message) => expect(type(keys)).rejects.toThrow(message));

test('without a terminal, the variable is needed', async () => {
  await expect(readPassphrase(undefined, io, 'decrypt')).rejects.toThrow('STEPPE_BACKUP_PASSPHRASE');
  expect(await readPassphrase(undefined, { ...io, environment: { STEPPE_BACKUP_PASSPHRASE: 'x' } }, 'decrypt')).toBe(
    'x',
  );
});

test.each(['utf8', 'utf16le'] as const)(
  'a file in %s with a byte order mark gives the typed passphrase',
  async (encoding) => {
    const file = join(createTempDirectory(), 'passphrase');
    writeFileSync(file, '\uFEFFcorrect horse\r\n', encoding);
    expect(await readPassphrase(file, io, 'encrypt')).toBe('correct horse');
  },
);
