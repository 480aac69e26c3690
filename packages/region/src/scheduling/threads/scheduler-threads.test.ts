import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { ALLOC_METRIC_WIRE, ALLOCATION_WIRE } from '@steppe/domain/internal';
import { ACL_POLICIES, ALLOCATIONS } from '@steppe/state/internal';
import { InProcessThread } from '../../testing/in-process-thread.js';
import { RegionFixture } from '../../testing/region-fixture.js';

let region: RegionFixture;
let threads: InProcessThread[];
let onSpawn: (thread: InProcessThread) => void;
beforeEach(async () => {
  threads = [];
  onSpawn = () => undefined;
  region = new RegionFixture({
    threads: () => {
      const thread = new InProcessThread();
      threads.push(thread);
      onSpawn(thread);
      return thread;
    },
  });
  await region.start();
});
afterEach(() => region.stop());

test('places jobs in threads, which receive all state changes', async () => {
  await region.addNode('n1');
  await region.run({ ID: 'a' }, { Count: 2 });
  await region.settle();
  await region.addNode('n2');
  await region.run({ ID: 'b', Type: 'system' });
  await region.settle();
  expect(region.live('a')).toHaveLength(2);
  expect(
    region
      .live('b')
      .map(({ nodeId }) => nodeId)
      .toSorted(),
  ).toEqual(['n1', 'n2']);
  expect(region.evaluations().every(({ status }) => status === 'complete')).toBe(true);
  expect(threads[0]?.received.filter((kind) => kind !== 'piece').slice(0, 3)).toEqual(['load', 'loaded', 'process']);
});

test('blocks evaluations that could not be placed', async () => {
  await region.run();
  await region.settle();
  expect(
    region
      .evaluations()
      .map(({ status }) => status)
      .toSorted(),
  ).toEqual(['blocked', 'complete']);
  await region.addNode('n1');
  await region.settle();
  expect(region.live()).toHaveLength(1);
});

test('replaces a thread that dies, and processes its evaluation again', async () => {
  await region.addNode('n1');
  onSpawn = (thread) => {
    if (threads.length > 1) return;
    const post = thread.post.bind(thread);
    thread.post = (message) => (message.kind === 'process' ? thread.die('out of memory') : post(message));
  };
  await region.run();
  await region.settle(100);
  expect(region.live()).toEqual([]);
  expect(region.logger.messages('error')).toEqual(
    expect.arrayContaining(['scheduler thread exited', 'failed to process evaluation']),
  );
  await region.settle(2_000);
  expect(region.live()).toHaveLength(1);
  expect(threads).toHaveLength(2);
});

test('ends a thread that has been idle for ten minutes', async () => {
  // The deadline of a deployment would cause more work.
  await region.run({}, { Update: { MaxParallel: 0 } });
  await region.settle();
  expect(region.threads.count).toBe(1);
  await region.settle(10 * 60_000);
  expect(region.threads.count).toBe(0);
});

test('sends threads only the tables that schedulers need', async () => {
  await region.addNode('n1');
  await region.run();
  await region.settle();
  const [thread] = threads;
  const received: string[] = [];
  if (thread === undefined) throw new Error('no thread was started');
  const post = thread.post.bind(thread);
  thread.post = (message) => {
    received.push(JSON.stringify(message));
    post(message);
  };
  const policy = { name: 'secret-policy', description: '', rules: '', hash: '', jobAcl: undefined };
  await region.state.transact((tx) => tx.put(ACL_POLICIES, policy as never));
  await region.run();
  await region.settle();
  expect(received).not.toEqual([]);
  expect(received.join()).not.toContain('secret-policy');
});

test('all workers share one thread', async () => {
  await region.addNode('n1');
  await Promise.all(['a', 'b', 'c'].map((ID) => region.run({ ID })));
  await region.settle();
  expect(['a', 'b', 'c'].map((id) => region.live(id).length)).toEqual([1, 1, 1]);
  expect(threads).toHaveLength(1);
});

test('loads a large state before any evaluation, keeps the thread, and replaces it if it dies', async () => {
  expect(threads).toEqual([]);
  const ended = { nodeId: 'n9', namespace: 'default', jobId: 'old', desiredStatus: 'stop', clientStatus: 'complete' };
  await region.state.transact((tx) => {
    for (let i = 0; i < 1_000; i += 1)
      tx.put(ALLOCATIONS, { ...ALLOCATION_WIRE.empty, ...ended, jobModifyIndex: 1, id: `a${i}` });
  });
  await region.settle();
  expect(threads[0]?.received.at(-1)).toBe('loaded');
  await region.run({}, { Update: { MaxParallel: 0 } });
  await region.settle(11 * 60_000);
  expect([threads.length, region.threads.count]).toEqual([1, 1]);
  threads[0]?.die('out of memory');
  await region.settle();
  expect(threads[1]?.received).toContain('loaded');
});

test('waits longer each time before it replaces a thread that keeps dying, until one has run for a while', async () => {
  const ended = { nodeId: 'n9', namespace: 'default', jobId: 'old', desiredStatus: 'stop', clientStatus: 'complete' };
  await region.state.transact((tx) => {
    for (let i = 0; i < 1_000; i += 1)
      tx.put(ALLOCATIONS, { ...ALLOCATION_WIRE.empty, ...ended, jobModifyIndex: 1, id: `a${i}` });
  });
  await region.run({}, { Update: { MaxParallel: 0 } });
  await region.settle();
  const secondsToReplace = async (): Promise<number> => {
    const { length } = threads;
    threads.at(-1)?.die('out of memory');
    let seconds = 0;
    for (; threads.length === length && seconds < 60; seconds += 1) await region.settle();
    return seconds;
  };
  const delays: number[] = [];
  for (let i = 0; i < 8; i += 1) delays.push(await secondsToReplace());
  expect(delays).toEqual([1, 1, 2, 4, 8, 16, 30, 30]);
  await region.settle(5 * 60_000);
  expect(await secondsToReplace()).toBe(1);
});

test('keeps a replacement with a better score when a node reconnects', async () => {
  await region.addNode('n1');
  const Disconnect = { LostAfter: 3_600e9, Replace: true, Reconcile: 'best_score' };
  // The thread's clock stands still, so the replacement must be due at once.
  const ReschedulePolicy = { Unlimited: true, Delay: 1e6, DelayFunction: 'constant' };
  await region.run({}, { Update: { MaxParallel: 0 }, Disconnect, ReschedulePolicy });
  await region.settle();
  await region.startAll();
  await region.addNode('n2');
  for (let i = 0; i < 60 && region.allocations().length < 2; i += 1) {
    await region.beat('n2');
    await region.settle(5_000);
  }
  const on = (node: string): Allocation => region.allocations().find(({ nodeId }) => nodeId === node) as Allocation;
  await region.report(on('n2'), 'running');
  await region.state.transact((tx) => {
    for (const [nodeId, normScore] of Object.entries({ n1: 0.1, n2: 0.9 })) {
      const metrics = { ...ALLOC_METRIC_WIRE.empty, scoreMetaData: [{ nodeId, normScore, scores: {} }] };
      tx.put(ALLOCATIONS, { ...on(nodeId), metrics });
    }
  });
  await region.addNode('n1');
  await region.report(on('n1'), 'running');
  await region.beat('n1');
  await region.settle();
  expect([on('n1').desiredStatus, on('n2').desiredStatus]).toEqual(['stop', 'run']);
});

test('sends only the changed allocations of a large job', async () => {
  await region.addNode('n1');
  const Tasks = [{ Name: 'main', Driver: 'raw_exec', Resources: { CPU: 10, MemoryMB: 10 } }];
  const group = { Count: 60, Tasks, Update: { MaxParallel: 0 } };
  await region.run({}, group);
  await region.settle();
  const thread = threads[0] as InProcessThread;
  const post = thread.post.bind(thread);
  let rows = 0;
  thread.post = (message) => {
    if (message.kind === 'allocations') rows += message.put.length;
    post(message);
  };
  const [first, second] = region.live();
  await region.report(first as Allocation, 'failed');
  await region.settle();
  rows = 0;
  await region.report(second as Allocation, 'failed');
  await region.settle();
  expect(rows).toBeGreaterThan(0);
  expect(rows).toBeLessThan(10);
});
