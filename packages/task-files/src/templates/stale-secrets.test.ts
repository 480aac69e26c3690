import { afterEach, expect, test } from '@jest/globals';
import type { Staleness, StoredSecret, StoreListener } from '@steppe/extension/internal';
import { ExampleApi } from '../testing/example-api.js';
import { TemplatedTask } from '../testing/templated-task.js';

const TEMPLATE = { EmbeddedTmpl: 'U={{ (secret "db").Data.user }}', DestPath: 'local/env', Envvars: true };

let task: TemplatedTask;
let listeners: StoreListener[];
let staleness: Staleness | undefined;
let user: string;
afterEach(() => task.remove());

const answer = (): void => listeners.at(-1)?.answered(JSON.stringify({ data: { user } }));

const open = (): StoredSecret => ({
  async follow(listener) {
    listeners.push(listener);
    await Promise.resolve();
    if (staleness === undefined) answer();
  },
  staleness: () => staleness,
  values: async () => ({}),
  renew: async () => false,
});

async function start(template: object, consul?: ExampleApi): Promise<void> {
  [listeners, staleness, user] = [[], undefined, 'old'];
  task = new TemplatedTask([{ ...TEMPLATE, ...template }], {}, {}, consul).withStore({ open });
  expect(await task.prepare()).toEqual({ U: 'old' });
}

function replace(): void {
  [staleness, user] = [undefined, 'new'];
  answer();
  listeners.at(-1)?.superseded?.('ended');
}

test.each([{}, { ChangeMode: 'noop' }, { Once: true }])(
  'a start with %j waits for a secret that has ended',
  async (template) => {
    await start(template);
    staleness = 'ended';
    const prepared = task.prepare();
    await task.until(() => {
      void task.clock.advance(1_000);
      expect(task.events).toEqual(['Missing: vault.read(db)']);
    });
    replace();
    expect(await prepared).toEqual({ U: 'new' });
    await task.clock.advance(600_000);
    expect(task.events).toHaveLength(1);
  },
);

test('a start does not wait for the quiet time of a secret that has been replaced', async () => {
  await start({});
  replace();
  expect(await task.prepare()).toEqual({ U: 'new' });
});

test('the files are written before the signal for a new token', async () => {
  await start({ ChangeMode: 'noop' });
  staleness = 'outdated';
  const written = listeners[0]?.catchUp?.(new AbortController().signal).then(() => task.read('local/env'));
  await task.clock.advance(1_000);
  replace();
  expect(await written).toBe('U=new');
});

test('the secrets of a template with once are only renewed, also by a restarted agent', async () => {
  await start({ Once: true });
  task.restartAgent();
  await task.resume();
  await task.started();
  expect(listeners).toHaveLength(2);
  expect(listeners[1]?.isWatched?.()).toBe(false);
  staleness = 'outdated';
  expect(await task.prepare()).toEqual({ U: 'old' });
});

test.each([
  ['Vault', TEMPLATE.EmbeddedTmpl],
  ['Consul', 'U={{ key "a" }}'],
  ['Consul', 'U={{ keyOrDefault "a" "default" }}'],
])('a running task keeps its files if the node loses %s: %s', async (name, EmbeddedTmpl) => {
  const consul = new ExampleApi();
  consul.set('/v1/kv/a', [{ Key: 'a', Value: btoa('old') }]);
  await start({ EmbeddedTmpl }, consul);
  task.unconfigure();
  task.restartAgent();
  await task.resume();
  await task.started();
  const event = new RegExp(`^Template data cannot be read, keeping the rendered files: .*needs ${name}`);
  await task.until(() => expect(task.events).toEqual([expect.stringMatching(event)]));
  expect(task.read('local/env')).toBe('U=old');
});
