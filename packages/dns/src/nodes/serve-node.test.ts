import { expect, jest, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { secretDigest, type StoredService } from '@steppe/domain/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine } from '@steppe/state';
import { NODE_SECRETS, NODES, SERVICE_INSTANCES, SERVICES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { instance } from '../testing/example-zone.js';
import type { ServicesRequest } from './get-services.js';
import { serveNode } from './serve-node.js';

async function create() {
  const clock = new SimClock();
  const deps = { engine: new MemoryEngine(), clock, logger: silentLogger, metrics: noMetrics };
  const state = new EngineStateStore({ tables: BUILT_IN_TABLES }, deps);
  await state.start();
  await state.transact((tx) => {
    tx.put(NODES, {
      id: 'n',
      name: 'n',
      nodePool: 'default',
      status: 'ready',
      schedulingEligibility: 'eligible',
      resources: {},
      reserved: {},
    } as Node);
    tx.put(NODE_SECRETS, { nodeId: 'n', digest: secretDigest(new Secret('s')) });
  });
  const add = (namespace: string, serviceName: string, instances = 1, tags: readonly string[] = []) =>
    state.transact((tx) => {
      tx.put(SERVICES, { namespace, serviceName, instances });
      const owner = { id: serviceName, nodeId: 'n', allocId: 'alloc', jobId: 'job' };
      tx.put(SERVICE_INSTANCES, { ...instance('192.0.2.1'), ...owner, namespace, serviceName, tags } as StoredService);
    });
  const ask = (changes: Partial<ServicesRequest> = {}) =>
    serveNode(
      { nodeId: 'n', secretId: 's', read: 'changes', namespace: 'a', service: '', minIndex: 0, epoch: '', ...changes },
      { state, allowed: () => ['a'], signal: new AbortController().signal },
    );
  return { add, ask, clock, state };
}

test('a node learns only what DNS shows of the allowed namespaces', async () => {
  const { add, ask } = await create();
  await add('a', 'web');
  const { index } = await add('ab', 'db');
  expect(await ask()).toEqual({ index, value: [{ name: 'web', instances: [instance('192.0.2.1')] }] });
  for (const namespace of ['ab', '*', '']) expect(await ask({ namespace })).toEqual({ refused: 'namespace' });
  expect(await ask({ secretId: 'other' })).toEqual({ refused: 'node' });
  expect(await ask({ epoch: 'lost' })).toEqual({ refused: 'epoch' });
});

test('every node learns the address of the ingress, and nothing else of its namespace', async () => {
  const { add, ask } = await create();
  await add('steppe-ingress', 'steppe-ingress');
  const query = { read: 'instances', namespace: 'steppe-ingress', service: 'steppe-ingress' } as const;
  expect(await ask(query)).toMatchObject({ value: [{ instances: [instance('192.0.2.1')] }] });
  for (const changes of [{ read: 'changes' }, { service: 'other' }] as const)
    expect(await ask({ ...query, ...changes })).toEqual({ refused: 'namespace' });
});

test('a read that is waiting when the node loses its secret gets no further change', async () => {
  const { add, ask, clock, state } = await create();
  const waiting = ask({ minIndex: state.index });
  await state.transact((tx) => tx.delete(NODE_SECRETS, 'n'));
  await add('a', 'web');
  await clock.advance(1_000);
  expect(await waiting).toEqual({ refused: 'node' });
});

test('many changes come in pages', async () => {
  const { add, ask } = await create();
  const { index } = await add('a', 'web', 2_000);
  await add('a', 'db');
  expect(await ask()).toMatchObject({ index, value: [{ name: 'web' }] });
  expect(await ask({ minIndex: index })).toMatchObject({ value: [{ name: 'db' }] });
});

test('all nodes share one scan of the services after a change', async () => {
  const { add, ask, state } = await create();
  const { index } = await add('a', 'web');
  await ask();
  await add('a', 'db');
  const scans = jest.spyOn(state.snapshot(), 'range');
  for (let node = 0; node < 5; node += 1) {
    expect(await ask({ minIndex: index })).toMatchObject({ value: [{ name: 'db' }] });
  }
  expect(scans.mock.calls.filter(([table]) => table.name === SERVICES.name).length).toBe(1);
});

test('the tags of one service cannot make a page too large for a message, nor hide later services', async () => {
  const { add, ask } = await create();
  const many = Array.from({ length: 40_000 }, (_, n) => `${n}`.padEnd(200, 'x'));
  await add('a', 'greedy', 1, ['y'.repeat(64_000), ...many]);
  await add('a', 'later', 1, ['blue']);
  const first = await ask();
  expect(JSON.stringify(first).length).toBeLessThan(3 * 2 ** 20);
  expect(first).toHaveProperty('value.0.instances.0.tags.0', many[0]);
  expect(await ask({ minIndex: 'index' in first ? first.index : 0 })).toMatchObject({
    value: [{ name: 'later', instances: [{ tags: ['blue'] }] }],
  });
});
