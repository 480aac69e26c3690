import { expect, test } from '@jest/globals';
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import type { StateReader } from '../store/state-snapshot.js';
import { ACL_ROLES } from '../tables/acl.js';
import { scanSnapshot } from './scan-snapshot.js';

/** The stored row of a role that fills a batch by itself. */
function role(id: string, name: string): readonly [key: string, value: string] {
  const row = { id, name, description: 'x'.repeat(300_000), policies: [], hash: '' };
  return [id, ACL_ROLES.codec.encode(row)];
}

/** Scans a snapshot in the format of lines, and returns the number of roles in each batch. */
async function scan(rows: readonly (readonly [key: string, value: string])[]): Promise<readonly number[]> {
  const tables = [{ name: ACL_ROLES.name, index: 1, rows: rows.length }];
  const records = [
    { format: 'steppe-snapshot', version: 1, index: 1, tables },
    ...rows.map(([key, value]) => [0, key, 1, 1, value]),
  ];
  const text = records.map((record) => `${JSON.stringify(record)}\n`).join('');
  const file = `${text}${JSON.stringify({ sha256: createHash('sha256').update(text).digest('hex') })}\n`;
  const counts: number[] = [];
  await scanSnapshot(Readable.from(Buffer.from(file)), undefined, (batch: StateReader) => {
    counts.push(batch.count(ACL_ROLES));
  });
  return counts;
}

test('large rows are decoded one at a time', async () => {
  expect(await scan([role('a', 'a'), role('b', 'b'), role('c', 'c')])).toEqual([1, 1, 1, 0]);
});

test.each([
  ['occurs twice', role('a', 'b')],
  ['conflicts with an index', role('b', 'a')],
  ['cannot be read', ['b', '{'] as const],
])('a row of a later batch is refused if it %s', async (text, row) => {
  await expect(scan([role('a', 'a'), row])).rejects.toMatchObject({
    code: 'STATE_ROW_INVALID',
    message: expect.stringContaining(text),
  });
});
