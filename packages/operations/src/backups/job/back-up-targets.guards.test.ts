import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import * as apps from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import { importWithMocks } from '@steppe/testing';
import { text } from 'node:stream/consumers';
import type { Chunks } from '../restic-process.js';
import type * as original from './back-up-targets.js';
import type * as originalApp from './save-app.js';

interface Scene {
  /** The volume IDs in the app's record. */
  readonly recorded?: Readonly<Record<string, string>>;
  readonly isTarCutOff?: boolean;
  /** How many attempts to store fail. */
  readonly storeFailures?: number;
  /** One entry for each attempt whose files do not fit together. */
  readonly torn?: string[];
  readonly deployment?: string;
  /** The namespace whose apps hang, before or after their first bytes. */
  readonly hangs?: readonly [string, 'before' | 'after'];
}

type Client = Scene & { readonly namespace: string };

const APP = {
  spec: { runtime: { volumes: [{ source: 'data' }] } },
  volumes: [
    { Name: 'data', ID: 'new' },
    { Name: 'unused', ID: 'other' },
  ],
};

async function* tarOf(client: Client, signal: AbortSignal, onTorn: (reason: string) => void): Chunks {
  const hang = (moment: string): unknown =>
    client.hangs?.join() === `${client.namespace},${moment}` && abortable(new Promise(() => undefined), signal);
  await hang('before');
  yield Buffer.from('tar');
  await hang('after');
  if (client.isTarCutOff === true) throw new Error('tar was cut off');
  for (const reason of client.torn?.splice(0, 1) ?? []) onTorn(reason);
}

// In these copies, the client carries the scene.
const saveApp = await importWithMocks<typeof originalApp>(jest, new URL('save-app.ts', import.meta.url), {
  '@steppe/apps/internal': {
    ...apps,
    readAppState: async () => APP,
    requireDeployed: (app: object) => app,
    readBackupRecord: async ({ recorded }: Scene) => recorded && { volumes: recorded },
    withAppVolumes: (
      { client, signal }: { client: Client; signal: AbortSignal },
      _: object,
      use: (read: unknown) => unknown,
    ) => use((_source: string, onTorn: (reason: string) => void) => tarOf(client, signal, onTorn)),
  },
  './saving.js': await import('./saving.js'),
});
const { backUpTargets } = await importWithMocks<typeof original>(jest, new URL('back-up-targets.ts', import.meta.url), {
  './save-app.js': saveApp,
  './saving.js': await import('./saving.js'),
});

/** The run is interrupted when the namespace `team` has a result. */
async function backUp(scene: Scene, namespaces = ['team']): Promise<{ stored: string[]; results: object[] }> {
  const [stored, results]: [string[], object[]] = [[], []];
  const stop = new AbortController();
  let failures = scene.storeFailures ?? 0;
  const store = async (file: string, chunks: Chunks, { isTorn }: { isTorn?: () => boolean } = {}): Promise<number> => {
    const content = await text(chunks);
    if ((failures -= 1) >= 0) throw new Error('no bucket');
    return stored.push(`${file} ${isTorn?.() ? 'torn' : content}`);
  };
  const targets = namespaces.map((namespace) => {
    const record = { namespace, app: 'shop' };
    return { ...record, record, label: '', sources: ['data'] };
  });
  await backUpTargets(targets, {
    connect: async () => (namespace) =>
      ({ ...scene, namespace, get: async () => ({ Status: scene.deployment }) }) as never,
    open: async () => ({ store }),
    record: async ({ namespace }, result) => {
      if (namespace !== 'team') return;
      results.push(result);
      stop.abort();
    },
    warn: () => undefined,
    signal: stop.signal,
  });
  return { stored, results };
}

beforeEach(() => {
  jest.spyOn(SystemClock.prototype, 'setTimer').mockImplementation((ms, callback) => {
    const immediate = ms <= 15_000 ? setImmediate(callback) : undefined;
    return { cancel: () => clearImmediate(immediate) };
  });
});
afterEach(() => void jest.restoreAllMocks());

const GOOD = {
  stored: ['volume+team+shop+data.tar tar'],
  results: [{ goodMs: expect.any(Number), volumes: { data: 'new' }, failure: undefined, isShared: undefined }],
};

test.each<Scene>([
  {},
  { recorded: { data: 'new', removed: 'old' } },
  { storeFailures: 1 },
  { deployment: 'running' },
  { torn: ['a file has changed'] },
])('an app is stored once, and its earlier failure is cleared, with %j', async (scene) => {
  expect(await backUp(scene)).toStrictEqual(GOOD);
});

test.each<[string, Scene, boolean, string[]]>([
  ['tar was cut off', { isTarCutOff: true }, false, []],
  ['"data" was replaced', { recorded: { data: 'old' } }, false, []],
  ['no bucket', { storeFailures: 2 }, true, []],
  ['may be torn, because again', { torn: ['once', 'again'] }, false, ['volume+team+shop+data.tar torn']],
])('after "%s", the time and the volumes of the last good backup stay', async (failure, scene, isShared, stored) => {
  expect(await backUp(scene)).toStrictEqual({
    stored,
    results: [{ failure: expect.stringContaining(failure), isShared }],
  });
});

test.each(['before', 'after'] as const)(
  'apps that hang %s their first output hold up no other team',
  async (moment) => {
    const rivals = Array.from({ length: 9 }, () => 'rival');
    expect(await backUp({ hangs: ['rival', moment] }, [...rivals, 'team'])).toStrictEqual(GOOD);
  },
);
