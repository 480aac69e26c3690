import { silentLogger } from '@steppe/runtime';
import { errorMessage, isSteppeError } from '@steppe/values';
import { writeSync } from 'node:fs';
import type { Mutation } from '../../../change/commit.js';
import { LmdbEngine } from '../lmdb-engine.js';

// Writes until the disk is full, tries a few more times, deletes everything, and writes again. Prints each step.
const [directory = ''] = process.argv.slice(2);
const engine = new LmdbEngine({ folder: directory }, { logger: silentLogger });
await engine.open({ reset: () => undefined, commit: () => undefined });
const value = 'x'.repeat(50_000);
let written = 0;
for (let refused = 0; refused < 3; ) {
  const mutation: Mutation = { op: 'put', table: 't', key: `${written}`, value, createIndex: 0 };
  try {
    await engine.append([mutation]);
    written += 1;
  } catch (error) {
    refused += 1;
    writeSync(1, `${isSteppeError(error) ? error.code : 'unknown'}: ${errorMessage(error)}\n`);
  }
}
// The refusal of large rows has a long message, which overflows a buffer in the binaries of lmdb 3.5.6.
const large = ['a', 'b', 'c'].map(
  (key): Mutation => ({ op: 'put', table: 't', key, value: value.repeat(25), createIndex: 0 }),
);
for (let attempt = 0; attempt < 20; attempt += 1) await engine.append(large).catch(() => undefined);
writeSync(1, `trouble: ${engine.trouble?.message}\n`);
for (let key = 0; key < written; key += 1) await engine.append([{ op: 'delete', table: 't', key: `${key}` }]);
await engine.replace({ index: 1, tables: new Map() });
await engine.append([{ op: 'put', table: 't', key: 'after', value: '', createIndex: 0 }]);
// Closing must not wait for the flush of a refused write.
await engine.append(large).catch(() => undefined);
await engine.close();
writeSync(1, 'goes on\n');
