import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import * as apps from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { importWithMocks } from '@steppe/testing';
import { text } from 'node:stream/consumers';
import type { Chunks } from '../restic-process.js';
import type * as original from './back-up-apps.js';

interface Scene {
  /** The volume IDs in the app's record. */
  readonly recorded?: Readonly<Record<string, string>>;
  readonly isTarCutOff?: boolean;
  /** How many attempts to store fail. */
  readonly storeFailures?: number;
  readonly deployment?: string;
}

const APP = {
  spec: { runtime: { volumes: [{ source: 'data' }] } },
  volumes: [
    { Name: 'data', ID: 'new' },
    { Name: 'unused', ID: 'other' },
  ],
};

async function* tarOf({ isTarCutOff }: Scene): Chunks {
  yield await Promise.resolve(Buffer.from('tar'));
  if (isTarCutOff === true) throw new Error('tar was cut off');
}

// In this copy, the client carries the scene.
const { backUpApps } = await importWithMocks<typeof original>(jest, new URL('back-up-apps.ts', import.meta.url), {
  '@steppe/apps/internal': {
    ...apps,
    readAppState: async () => APP,
    requireDeployed: (app: object) => app,
    readBackupRecord: async ({ recorded }: Scene) => recorded && { volumes: recorded },
    backUpVolumes: ({ client }: { client: Scene }, _: object, save: (name: string, tar: Chunks) => Promise<void>) =>
      save('data', tarOf(client)),
  },
});

async function backUp(scene: Scene): Promise<{ readonly stored: string[]; readonly results: object[] }> {
  const [stored, results]: [string[], object[]] = [[], []];
  let failures = scene.storeFailures ?? 0;
  const store = async (file: string, chunks: Chunks): Promise<number> => {
    const content = await text(chunks);
    if ((failures -= 1) >= 0) throw new Error('no bucket');
    return stored.push(`${file} ${content}`);
  };
  await backUpApps([{ namespace: 'team', app: 'shop', sources: [] }], {
    connect: async () => () => ({ ...scene, get: async () => ({ Status: scene.deployment }) }) as never,
    open: async () => ({ store }),
    record: async (_, result) => void results.push(result),
    warn: () => undefined,
    signal: new AbortController().signal,
  });
  return { stored, results };
}

beforeEach(() => {
  jest.spyOn(SystemClock.prototype, 'setTimer').mockImplementation((ms, callback) => {
    const immediate = ms <= 10_000 ? setImmediate(callback) : undefined;
    return { cancel: () => clearImmediate(immediate) };
  });
});
afterEach(() => void jest.restoreAllMocks());

test.each<Scene>([{}, { recorded: { data: 'new', removed: 'old' } }, { storeFailures: 1 }, { deployment: 'running' }])(
  'an app is stored once, and its earlier failure is cleared, with %j',
  async (scene) => {
    expect(await backUp(scene)).toStrictEqual({
      stored: ['volume+team+shop+data.tar tar'],
      results: [{ goodMs: expect.any(Number), volumes: { data: 'new' }, failure: undefined, isShared: undefined }],
    });
  },
);

test.each<[string, Scene, boolean]>([
  ['tar was cut off', { isTarCutOff: true }, false],
  ['"data" was replaced', { recorded: { data: 'old' } }, false],
  ['no bucket', { storeFailures: 2 }, true],
])('after "%s", the time and the volumes of the last good backup stay', async (failure, scene, isShared) => {
  expect(await backUp(scene)).toStrictEqual({
    stored: [],
    results: [{ failure: expect.stringContaining(failure), isShared }],
  });
});
