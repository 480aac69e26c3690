import { expect, jest, test } from '@jest/globals';
import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { importWithMocks, SimClock } from '@steppe/testing';
import type { WatchOptions } from '../watcher.js';
import { JobState } from './job-state.js';
import { removeWatcher } from './manage-watcher.js';
import type * as original from './run-watcher.js';
import { FAILURE_PATHS, STATE_PATH } from './variables.js';

type Items = Readonly<Record<string, string>>;

// In this copy, the settings are the delivery, and the connection is a function that gets the options of the watch.
const { runWatcher } = await importWithMocks<typeof original>(jest, new URL('run-watcher.ts', import.meta.url), {
  '../receivers/delivery.js': { createDelivery: (settings: object) => settings },
  '../watcher.js': {
    watchRegion: (options: { connection: (options: object) => unknown }) => options.connection(options),
  },
});

const { signal } = new AbortController();
const NOT_FOUND = new UnexpectedResponse({ status: 404, header: () => null }, 'variable not found');

function createRegion() {
  const variables = new Map<string, { readonly Items: Items; readonly ModifyIndex: number }>();
  const region = { variables, isDown: false };
  const client = {
    get: async (_: string, { path }: { path: string }) =>
      region.isDown ? Promise.reject(new Error('no leader')) : (variables.get(path) ?? Promise.reject(NOT_FOUND)),
    put: async (_: string, { path, cas }: { path: string; cas?: number }, { Items }: { Items: Items }) => {
      const index = variables.get(path)?.ModifyIndex ?? 0;
      if (path === STATE_PATH && cas !== index) throw new Error('conflict');
      variables.set(path, { Items, ModifyIndex: index + 1 });
    },
  } as unknown as ApiClient;
  return Object.assign(region, { client });
}

async function startWatcher() {
  const region = createRegion();
  const send = jest.fn(async () => undefined);
  const options = await new Promise<WatchOptions>((connection) => {
    const task = {
      connection,
      client: region.client,
      clock: new SimClock(),
      allocationId: 'own',
      log: () => undefined,
    };
    void runWatcher(task as never, { webhook: 'https://example.com', skip: [], send } as never);
  });
  return { region, send, options, notify: () => options.send({} as never, signal) };
}

test('a failed delivery is not taken for a success, and the status shows each failure and its recovery', async () => {
  const { region, send, notify } = await startWatcher();
  const readFailure = () => region.variables.get(FAILURE_PATHS.send)?.Items;
  await notify();
  expect(readFailure()).toBeUndefined();
  send.mockRejectedValueOnce(new Error('it answers 500'));
  await expect(notify()).rejects.toThrow('it answers 500');
  expect(readFailure()).toEqual({ FailedAt: expect.any(String), Error: 'it answers 500' });
  await notify();
  expect(readFailure()).toHaveProperty('RecoveredAt');
});

test('a watcher goes on sending while the region is down, and stops when another has taken over', async () => {
  const { region, send, options, notify } = await startWatcher();
  region.isDown = true;
  await notify();
  region.isDown = false;
  region.variables.set(STATE_PATH, { Items: { watcher: 'other' }, ModifyIndex: 9 });
  await expect(notify()).rejects.toThrow('aborted');
  expect([send.mock.calls.length, options.signal.aborted]).toEqual([1, true]);
});

test('a new receiver does not inherit what the earlier one was told', async () => {
  const { client } = createRegion();
  const stateFor = (webhook: string): JobState => new JobState(client, 'own', webhook);
  await stateFor('first').save('alerts', signal);
  await stateFor('first').takeOver(signal);
  expect([await stateFor('first').load(signal), await stateFor('second').load(signal)]).toEqual(['alerts', undefined]);
});

test('turning notifications off deletes the policy first, and every variable with an address', async () => {
  const deleted: string[] = [];
  const remove = async (_: string, query: object) => deleted.push(Object.values(query).join());
  await removeWatcher({ delete: remove } as unknown as ApiClient);
  expect(deleted).toEqual([
    'steppe-notifications',
    'steppe-notifications,true',
    'steppe-notifications-trial,true',
    'nomad/jobs/steppe-notifications',
    'nomad/jobs/steppe-notifications-trial',
    STATE_PATH,
    ...Object.values(FAILURE_PATHS),
  ]);
});
