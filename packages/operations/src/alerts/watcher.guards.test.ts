import { expect, jest, test } from '@jest/globals';
import { importWithMocks, SimClock } from '@steppe/testing';
import type { Alert } from './alert.js';
import * as evaluation from './stages/evaluate.js';
import { HOLD_MS, POLL_MS } from './timings.js';
import type * as original from './watcher.js';

interface Region {
  alerts: readonly Alert[];
  isOutage: boolean;
}

// In this copy, the connection is the region, and also the result of its evaluation.
const { Watcher } = await importWithMocks<typeof original>(jest, new URL('watcher.ts', import.meta.url), {
  '../diagnosis/facts/region-facts.js': { collectRegionFacts: async (region: Region) => region },
  './stages/evaluate.js': {
    ...evaluation,
    evaluate: ({ region }: { region: Region }) => ({ ...region, isUnknown: () => region.isOutage }),
  },
});

const DISK = { id: 'disk', check: 'node.disk', owner: 'node.disk', severity: 'warning', holdMs: HOLD_MS } as const;

function createScene() {
  const clock = new SimClock();
  const region = { region: 'eu', alerts: [{ ...DISK, subject: 'birch', cause: 'full', remedy: '' }], isOutage: false };
  const scene = {
    region,
    failing: new Set<string>(),
    stored: undefined as string | undefined,
    sent: [] as string[],
    pings: 0,
  };
  const attempt = async <T>(task: string, work: () => T): Promise<T> =>
    scene.failing.has(task) ? Promise.reject(new Error('refused')) : work();
  const start = () => {
    const watcher = new Watcher({
      connection: region as never,
      store: {
        load: () => attempt('load', () => scene.stored),
        save: (text) => attempt('save', () => void (scene.stored = text)),
      },
      send: ({ began, ended }) =>
        attempt('send', () => {
          if (began.length + ended.length === 0) scene.sent.push('probe');
          scene.sent.push(...began.map(({ check }) => `+${check}`), ...ended.map(({ check }) => `-${check}`));
        }),
      ping: () => attempt('ping', () => void (scene.pings += 1)),
      signal: new AbortController().signal,
      clock,
      skip: new Set(),
      warn: () => undefined,
    });
    return async (count: number): Promise<void> => {
      for (let round = 0; round < count; round += 1) {
        await watcher.poll();
        await clock.advance(POLL_MS);
      }
    };
  };
  return Object.assign(scene, { start });
}

test('a notification and a save that fail are repeated, so that a later watcher neither loses nor repeats the alert', async () => {
  const scene = createScene();
  const poll = scene.start();
  await poll(1);
  scene.failing.add('send').add('save');
  await poll(6);
  scene.failing.delete('send');
  await poll(2);
  expect(scene.sent).toEqual(['+node.disk']);
  scene.failing.clear();
  await poll(1);

  const pollAgain = scene.start();
  await pollAgain(6);
  scene.region.alerts = [];
  await pollAgain(6);
  expect(scene.sent).toEqual(['+node.disk', '-node.disk']);
});

test('a state that cannot be loaded is not overwritten, and no ping claims that the region is watched', async () => {
  const scene = createScene();
  await scene.start()(6);
  const before = { stored: scene.stored, pings: scene.pings };
  scene.failing.add('load');
  const poll = scene.start();
  await poll(3);
  expect(scene).toMatchObject(before);
  scene.failing.clear();
  await poll(6);
  expect(scene.sent).toEqual(['+node.disk']);
});

test('a state that cannot be read makes the watcher report the open problems again', async () => {
  const scene = Object.assign(createScene(), { stored: 'damaged' });
  await scene.start()(6);
  expect(scene.sent).toEqual(['+node.disk']);
});

test('a ping is sent once a minute, at once after a failed one, and never during an outage', async () => {
  const scene = createScene();
  const poll = scene.start();
  await poll(7);
  expect(scene.pings).toBe(2);
  scene.failing.add('ping');
  await poll(1);
  scene.failing.clear();
  await poll(1);
  expect(scene.pings).toBe(3);
  scene.region.isOutage = true;
  await poll(6);
  expect(scene.pings).toBe(3);
});

test('no ping is sent from a failed delivery until the next success, even if its alert ends and the watcher restarts', async () => {
  const scene = createScene();
  scene.failing.add('send');
  const poll = scene.start();
  await poll(4);
  scene.pings = 0;
  await poll(3);
  scene.region.alerts = [];
  await poll(9);
  const pollAgain = scene.start();
  await pollAgain(9);
  expect(scene.pings).toBe(0);
  scene.failing.clear();
  await pollAgain(2);
  expect([scene.sent, scene.pings]).toEqual([['probe'], 1]);
});

test('no ping is sent by a watcher that cannot save its state, or never gets beyond its first poll', async () => {
  const scene = createScene();
  for (let start = 0; start < 6; start += 1) await scene.start()(1);
  scene.failing.add('save');
  await scene.start()(6);
  expect(scene.pings).toBe(0);
});
