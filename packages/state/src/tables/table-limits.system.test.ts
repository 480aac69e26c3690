import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { hash, randomBytes } from 'node:crypto';
import { mutationBytes } from '../change/commit.js';
import { LmdbEngine } from '../engine/lmdb/lmdb-engine.js';
import type { StateEngine } from '../engine/state-engine.js';
import { isKey } from '../table/table.js';
import { EtcdCluster, HAS_ETCD } from '../testing/etcd-cluster.js';
import { EtcdEngines, Recorder, runtime } from '../testing/etcd-engines.js';
import { LARGEST_WRITES } from '../testing/largest-writes.js';

const digests = (rows: readonly { readonly key: string; readonly value: string }[] = []): readonly string[] =>
  rows.map(({ key, value }) => hash('sha256', key + value)).toSorted();

/** @param newStorage - returns a function that creates engines on one storage */
function testLargestWrites(newStorage: () => Promise<() => StateEngine>): void {
  test.each(Object.entries(LARGEST_WRITES))(
    'holds the largest write to %s',
    async (table, [keyBytes, bytes, length = 1]) => {
      const value = randomBytes(bytes).toString('base64').slice(0, bytes);
      const puts = Array.from(
        { length },
        (_, i) => ({ op: 'put', table, key: `${i}`.padEnd(keyBytes), value, createIndex: 0 }) as const,
      );
      const create = await newStorage();
      const [writer, reader, read] = [create(), create(), new Recorder()];
      const limits = writer.limits.ceiling ?? writer.limits;
      expect(puts.every(({ key }) => isKey(key))).toBe(true);
      expect(length).toBeLessThan(limits.mutations);
      expect(puts.reduce((sum, put) => sum + mutationBytes(put), 0)).toBeLessThan(limits.bytes);
      await writer.open(new Recorder());
      await writer.append(puts);
      await writer.close();
      await reader.open(read);
      await reader.catchUp();
      await reader.close();
      expect(digests(read.images[0]?.tables.get(table)?.rows)).toEqual(digests(puts));
    },
  );
}

describe('LMDB', () => {
  testLargestWrites(async () => {
    const folder = createTempDirectory();
    return () => new LmdbEngine({ folder }, runtime);
  });
});

skipUnless(
  describe,
  HAS_ETCD,
  'etcd is not installed',
)('etcd with its default limits', () => {
  const cluster = new EtcdCluster({ network: ownLoopbackNetwork() });
  const engines = new EtcdEngines(cluster);
  beforeAll(() => cluster.start());
  afterAll(() => engines.stop());

  testLargestWrites(async () => {
    const prefix = engines.newPrefix();
    const fence = await engines.seize(prefix);
    return () => engines.engineAt(prefix, () => fence);
  });
});
