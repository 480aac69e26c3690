import { expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { runChaos } from '../chaos/run-chaos.js';

const withEtcd: typeof test | typeof test.skip = HAS_ETCD ? test : test.skip;

withEtcd(
  'loses and repeats nothing in a drain, an update and a restore, and while servers, workers and etcd members are killed, paused and cut off',
  async () => {
    const report = await runChaos(
      { minutes: 0.4, seed: 7, operationsFirst: ['drain', 'update', 'restore'] },
      () => undefined,
    );
    const nothing = { lostWrites: [], duplicateTasks: [], crashes: [], rivalLeaders: [], lastingDamage: [] };
    expect(report).toMatchObject({ ...nothing, counterRegressions: [], outages: [] });
    expect(report.operations).toMatchObject({ drain: 1, update: 1, restore: 1 });
    expect(report.faults).toBeGreaterThan(0);
    expect(report.acknowledgedWrites).toBeGreaterThan(0);
    expect(report.startedTasks).toBeGreaterThan(0);
  },
  300_000,
);
