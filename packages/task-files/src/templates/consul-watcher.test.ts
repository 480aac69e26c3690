import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { templateSettings } from '@steppe/config';
import { SeededRandom, SimClock } from '@steppe/testing';
import { ExampleApi } from '../testing/example-api.js';
import { consulSource } from './consul-source.js';
import { ConsulWatcher } from './consul-watcher.js';
import { TemplateShares } from './shares/template-shares.js';

let clock: SimClock;
let consul: ExampleApi;
let shares: TemplateShares;
let ends: AbortController[];
let events: unknown[];
beforeEach(() => {
  [clock, consul, ends, events] = [new SimClock(), new ExampleApi(), [], []];
  shares = new TemplateShares({ clock, renderer: { render: async () => ({ error: 'not used' }) } });
});
afterEach(() => stopTasks());

function stopTasks(): void {
  for (const end of ends.splice(0)) end.abort();
}

/** Watches keys in a directory that is named after the job. @returns those that have appeared */
function watch(id: string, count: number): ReadonlySet<string> {
  const watcher = new ConsulWatcher({
    api: { get: (url, options) => consul.get(url, options), token: undefined, findDenied: async () => undefined },
    settings: templateSettings({}),
    share: shares.createAllocationShare(id, { namespace: 'default', id, parentId: '' }),
    task: { name: 'main', note: (event) => void events.push(event) },
    clock,
    random: new SeededRandom(1),
  });
  const found = new Set<string>();
  for (let n = 0; n < count; n += 1) {
    const [key, end] = [`${id}/${n}`, new AbortController()];
    const source = consulSource({ kind: 'key', key, datacenter: '', waits: false });
    const listener = { answered: (body: unknown) => body !== undefined && found.add(key), failed: () => undefined };
    if (source !== undefined) void watcher.watch(key, source, listener, end.signal);
    ends.push(end);
  }
  return found;
}

function create(directory: string, n: number): void {
  consul.set(`/v1/kv/${directory}/${n}`, [{ Key: `${directory}/${n}`, Value: null }]);
  consul.set(`/v1/kv/${directory}`, [`${directory}/`]);
}

const blockingQueries = (): number => consul.requests.filter((url) => url.includes('&index=')).length;

test('data beyond the blocking queries of its job or node is polled', async () => {
  watch('a', 20);
  await clock.advance(100);
  expect(blockingQueries()).toBe(16);
  for (const job of ['b', 'c', 'd']) watch(job, 20);
  await clock.advance(100);
  const found = watch('late', 1);
  await clock.advance(100);
  expect(blockingQueries()).toBe(64);
  expect(consul.requests.filter((url) => url.endsWith('&wait=10000ms'))).toHaveLength(56);
  create('late', 0);
  await clock.advance(2_000);
  expect([...found]).toEqual(['late/0']);
});

test('the blocking queries of a stopped task count until Consul has answered them', async () => {
  watch('a', 16);
  await clock.advance(100);
  stopTasks();
  watch('a', 16);
  await clock.advance(3_000);
  expect(blockingQueries()).toBe(16);
  create('a', 0);
  await clock.advance(3_000);
  expect(blockingQueries()).toBeGreaterThan(16);
});

test('many keys are read again only when their directory has changed', async () => {
  const found = watch('a', 80);
  await clock.advance(11_000);
  consul.requests.length = 0;
  await clock.advance(20_000);
  expect(consul.requests).toHaveLength(10);
  create('a', 79);
  await clock.advance(2_000);
  expect([...found]).toEqual(['a/79']);
  stopTasks();
  await clock.advance(0);
  expect(clock.pending).toBe(0);
});

test('a task gets few events, however many of its results are filtered', async () => {
  const get = consul.get.bind(consul);
  consul.get = async (url, options) => ({ ...(await get(url, options)), isFiltered: true });
  watch('a', 10);
  await clock.advance(100);
  expect(events).toHaveLength(3);
});
