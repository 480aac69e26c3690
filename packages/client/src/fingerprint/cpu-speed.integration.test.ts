import { expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { processorStructure, smbiosTable } from '../testing/smbios-table.js';
import { smbiosSpeed } from './cpu-speed.js';

const TABLE = smbiosTable(
  processorStructure({ current: 1_000, isPopulated: false }),
  processorStructure({ current: 2_600, max: 4_000 }),
);
const dmidecode = programOnPath('dmidecode', ['/usr/sbin']);

test('takes the current speed of an installed processor from SMBIOS, or else its maximum', () => {
  const speedOf = (max: number) => smbiosSpeed(smbiosTable(processorStructure({ max })));
  expect([smbiosSpeed(TABLE), speedOf(3_000), speedOf(30_000)]).toEqual([2_600, 3_000, undefined]);
});

test('accepts truncated and damaged tables', () => {
  for (let at = 0; at < TABLE.length; at += 1) {
    expect([2_600, undefined]).toContain(smbiosSpeed(TABLE.subarray(0, at)));
    for (const byte of [0, 0xff]) expect(() => smbiosSpeed(Buffer.from(TABLE).fill(byte, at, at + 1))).not.toThrow();
  }
});

skipUnless(
  test,
  dmidecode !== undefined,
  'dmidecode is not installed',
)('dmidecode reads the same speed', () => {
  // The entry point of SMBIOS 3, which a dump begins with.
  const entry = Buffer.alloc(32);
  entry.write('_SM3_');
  entry.set([0x18, 3, 0, 0, 1], 6);
  entry.writeUInt32LE(TABLE.length, 0x0c);
  entry.writeUInt32LE(entry.length, 0x10);
  entry[5] = -entry.reduce((sum, byte) => sum + byte) & 0xff;
  const directory = createTempDirectory();
  writeFileSync(join(directory, 'dump'), Buffer.concat([entry, TABLE]));
  const text = execFileSync(dmidecode ?? '', ['--from-dump', join(directory, 'dump')], { encoding: 'utf8' });
  expect(text).toMatch(new RegExp(`Current Speed: ${smbiosSpeed(TABLE)} MHz\\s+Status: Populated`));
});
