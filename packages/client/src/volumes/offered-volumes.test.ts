import { expect, test } from '@jest/globals';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { OfferedVolumes } from './offered-volumes.js';
import { VolumeHolds } from './transfer/volume-holds.js';
import { holdVolume } from './transfer/volume-stage.js';

function create(names = ['static']) {
  const root = join(createTempDirectory(), 'disk');
  const volume = { path: root, readOnly: false };
  const created = { id: 'v1', namespace: 'default', requestedCapabilities: [] };
  const dynamic = {
    volumes: { dynamic: { ...volume, created } },
    missing: [],
    restore: async () => undefined,
  };
  const clock = new SimClock();
  const configured = Object.fromEntries(names.map((name) => [name, volume]));
  const logger = new RecordingLogger();
  const holds = new VolumeHolds({ logger, onChange: () => undefined });
  const volumes = new OfferedVolumes(configured, { volumes: dynamic, holds, clock, logger });
  return { root, clock, volumes };
}

test('reports and withdraws volumes whose directories vanish while the agent runs', async () => {
  const { root, clock, volumes } = create();
  mkdirSync(root);
  await volumes.start();
  const end = new AbortController();
  let told: unknown;
  const running = volumes.run(() => (told = [Object.keys(volumes.offered), volumes.notices]), end);
  const until = (expected: unknown) =>
    eventually(() => clock.advance(15_000).then(() => expect(told).toEqual(expected)));
  rmSync(root, { recursive: true });
  await until([[], ['It lacks the directories of host volumes: dynamic, static']]);
  mkdirSync(root);
  await until([['dynamic', 'static'], []]);
  end.abort();
  await running;
});

test('never offers a volume that is missing at the start, and names only some of many', async () => {
  const { volumes } = create(Array.from({ length: 99 }, (_, at) => `volume-${at}`));
  await volumes.start();
  expect(volumes.offered).toEqual({});
  expect(volumes.notices).toEqual([expect.stringMatching(/^.{100,130}\.\.\. \(100 in all\)$/)]);
});

test('a volume that an earlier agent has held is not offered, and no task may start on it', async () => {
  const { root, volumes } = create();
  mkdirSync(root);
  await holdVolume(root);
  await volumes.start();
  expect([volumes.offered, volumes.notices]).toEqual([{}, [expect.stringMatching(/unfinished: dynamic, static$/)]]);
  expect(await volumes.findProblem(root)).toContain('is unfinished');
});
