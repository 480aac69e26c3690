// @needs real-time
import { expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { skipUnless } from '@steppe/testing';
import { runChaos } from '../chaos/run-chaos.js';

const withEtcd = skipUnless(test, HAS_ETCD, 'etcd is not installed');
const onRequest = skipUnless(
  test,
  HAS_ETCD && process.env['STEPPE_TEST_CHAOS'] === '1',
  'needs STEPPE_TEST_CHAOS=1 and etcd',
);
const NOTHING = { lostWrites: [], duplicateTasks: [], crashes: [], rivalLeaders: [], lastingDamage: [] };

withEtcd(
  'loses and repeats nothing while servers, workers and etcd members are killed, paused and cut off',
  async () => {
    const report = await runChaos({ minutes: 0.4, seed: 7, only: 'faults', pauseMs: 400 }, () => undefined);
    expect(report).toMatchObject(NOTHING);
    expect(report.faults).toBeGreaterThan(0);
    expect(report.acknowledgedWrites).toBeGreaterThan(0);
    expect(report.startedTasks).toBeGreaterThan(0);
  },
  600_000,
);

onRequest(
  'keeps a migrating disk and a service through a drain, an update, restores into the same and into new servers, and a flood',
  async () => {
    const report = await runChaos({ minutes: 0, seed: 7, only: 'operations', pauseMs: 1_000 }, () => undefined);
    expect(report).toMatchObject({ ...NOTHING, counterRegressions: [], outages: [], floods: [{ harms: [] }] });
    expect(report.operations).toEqual({ drain: 1, update: 1, restore: 1, rebuild: 1, flood: 1 });
    expect(report.diskHandovers).toBeGreaterThanOrEqual(4);
  },
  900_000,
);
