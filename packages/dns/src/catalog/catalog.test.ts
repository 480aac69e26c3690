import { expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/runtime/simulation';
import { once } from 'node:events';
import { ServiceCopy } from '../name-server/service-copy.js';
import { instance } from '../testing/example-zone.js';
import { Catalog } from './catalog.js';
import { AccessDenied, type BlockingRead } from './service-source.js';

/** A catalog of the namespaces `a` and `b`. @param services - the address of each `namespace/name` */
function create(
  services: Record<string, string>,
  settings: { readonly shareShortNames?: boolean } = { shareShortNames: true },
) {
  const clock = new SimClock();
  const logger = new RecordingLogger();
  const servers = { reads: 0, waiting: 0, failure: undefined as Error | 'silent' | undefined };
  let version = 1;
  let changed = new AbortController();
  const read = async <T>({ index, signal }: BlockingRead, value: () => T) => {
    servers.reads += 1;
    servers.waiting += 1;
    if (index === version || servers.failure === 'silent')
      await once(AbortSignal.any([signal, changed.signal]), 'abort');
    servers.waiting -= 1;
    if (servers.failure instanceof Error) throw servers.failure;
    return { index: version, value: value() };
  };
  const catalog = new Catalog(['a', 'b'], {
    source: {
      changes: (namespace, options) =>
        read(options, () =>
          Object.entries(services).flatMap(([key, address]) =>
            key.startsWith(namespace) ? [{ name: key.slice(2), instances: [instance(address)] }] : [],
          ),
        ),
      names: (namespace, options) =>
        read(options, () => Object.keys(services).flatMap((key) => (key.startsWith(namespace) ? [key.slice(2)] : []))),
      instances: (namespace, name, options) => read(options, () => [instance(services[`${namespace}/${name}`] ?? '')]),
    },
    clock,
    random: new SeededRandom(1),
    logger,
    metrics: noMetrics,
    ...settings,
  });
  const change = async (apply: () => void): Promise<void> => {
    apply();
    version += 1;
    changed.abort();
    changed = new AbortController();
    await clock.advance(5_000);
  };
  const find = async (name: string, namespace?: string) =>
    (await catalog.lookup(name, namespace))?.map(({ address }) => address);
  return { catalog, change, clock, find, logger, servers };
}

test('the first namespace with a name answers, in any case, and no other namespace does', async () => {
  const { find } = create({ 'a/Web': '1', 'a/web': '2', 'b/web': '3', 'b/db': '4', 'c/secret': '5' });
  expect([await find('web'), await find('web', 'b'), await find('db')]).toEqual([['1', '2'], ['3'], ['4']]);
  expect([await find('secret'), await find('secret', 'c')]).toEqual([[], []]);
});

test('without share_short_names, no other namespace takes a name of the first, even while that has no instance', async () => {
  const services: Record<string, string> = { 'a/db': '1', 'b/db': '2' };
  const { change, find, logger } = create(services, {});
  expect(await find('db')).toEqual(['1']);
  await change(() => delete services['a/db']);
  expect([await find('db'), await find('db', 'b')]).toEqual([[], ['2']]);
  expect(logger.messages('warn')).toEqual([expect.stringContaining('share_short_names = true')]);
});

test('only the first lookup of a service reads it, and changes arrive by themselves', async () => {
  const services = { 'a/web': '1' };
  const { change, find, servers } = create(services);
  await find('web');
  await change(() => (services['a/web'] = '2'));
  const { reads } = servers;
  expect([await find('web'), await find('unknown'), servers.reads]).toEqual([['2'], [], reads]);
});

test('known instances outlast the servers, but not the permission to read them', async () => {
  const { change, find, logger, servers } = create({ 'a/web': '1', 'a/db': '2' });
  await find('web');
  await change(() => (servers.failure = new Error('no servers')));
  expect([await find('web'), await find('db')]).toEqual([['1'], undefined]);
  await change(() => (servers.failure = new AccessDenied('no token')));
  expect(await find('web')).toBeUndefined();
  await change(() => (servers.failure = undefined));
  expect([await find('web'), await find('db')]).toEqual([['1'], ['2']]);
  const levels = logger.lines.filter(({ fields }) => fields['namespace'] === 'a').map(({ level }) => level);
  expect(levels).toEqual(['warn', 'error', 'info']);
});

test('a lookup does not wait long for a silent server', async () => {
  const { clock, find, servers } = create({ 'a/web': '1' });
  await clock.advance(1_000);
  servers.failure = 'silent';
  const found = find('web');
  await clock.advance(2_000);
  expect(await found).toBeUndefined();
  servers.failure = undefined;
  await clock.advance(15_000);
  expect(await find('web')).toEqual(['1']);
});

test('the number of watches is bounded, and none outlasts the catalog', async () => {
  const names = Array.from({ length: 520 }, (_, n) => `s${n}`);
  const { catalog, clock, find, servers } = create(Object.fromEntries(names.map((name) => [`a/${name}`, name])));
  for (const name of names) expect(await find(name)).toEqual([name]);
  await clock.advance(1_000);
  expect(servers.waiting).toBe(512 + 2);
  catalog.stop();
  await clock.advance(0);
  expect([servers.waiting, clock.pending]).toEqual([0, 0]);
});

test('a mirror gets services that nobody has asked for, and loses them only with the permission', async () => {
  const services: Record<string, string> = { 'a/Web': '1', 'b/web': '2' };
  const { catalog, change, clock, logger, servers } = create(services);
  const copy = new ServiceCopy();
  const find = () => copy.lookup('web', ['a', 'b'])?.map(({ address }) => address);
  await clock.advance(1_000);
  catalog.mirrorTo(copy);
  await clock.advance(0);
  expect(find()).toEqual(['1']);
  await change(() => delete services['a/Web']);
  await change(() => (servers.failure = new Error('no servers')));
  expect([find(), logger.faults.messages]).toEqual([['2'], []]);
  await clock.advance(70_000);
  expect(logger.faults.messages).toEqual(['DNS cannot read services']);
  await change(() => (servers.failure = new AccessDenied('no token')));
  expect([find(), logger.faults.messages]).toEqual([undefined, [expect.stringContaining('may not read')]]);
  await change(() => (servers.failure = undefined));
  expect([find(), logger.faults.messages]).toEqual([['2'], []]);
});
