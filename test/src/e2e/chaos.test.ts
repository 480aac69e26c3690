import { expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { runChaos } from '../chaos/run-chaos.js';

const withEtcd: typeof test | typeof test.skip = HAS_ETCD ? test : test.skip;
const onRequest: typeof test | typeof test.skip = process.env['STEPPE_TEST_CHAOS'] === '1' ? withEtcd : test.skip;
const NOTHING = { lostWrites: [], duplicateTasks: [], crashes: [], rivalLeaders: [], lastingDamage: [] };

withEtcd(
  'loses and repeats nothing while servers, workers and etcd members are killed, paused and cut off',
  async () => {
    const report = await runChaos({ minutes: 0.4, seed: 7, only: 'faults' }, () => undefined);
    expect(report).toMatchObject(NOTHING);
    expect(report.faults).toBeGreaterThan(0);
    expect(report.acknowledgedWrites).toBeGreaterThan(0);
    expect(report.startedTasks).toBeGreaterThan(0);
  },
  600_000,
);

onRequest(
  'keeps a migrating disk and a service through a drain, an update, and restores into the same and into new servers',
  async () => {
    const report = await runChaos({ minutes: 0, seed: 7, only: 'operations' }, () => undefined);
    expect(report).toMatchObject({ ...NOTHING, counterRegressions: [], outages: [] });
    expect(report.operations).toEqual({ drain: 1, update: 1, restore: 1, rebuild: 1 });
    expect(report.diskHandovers).toBeGreaterThanOrEqual(4);
  },
  900_000,
);
