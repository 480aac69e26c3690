import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ACL_POLICIES } from '@steppe/state';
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
  const { index } = region.state;
  // An idle thread receives commits with its next evaluation.
  expect(received).toEqual([]);
  await region.run();
  await region.settle();
  expect(received[0]).toBe(JSON.stringify({ kind: 'commit', commit: { index, mutations: [] } }));
  expect(received.join()).not.toContain('secret-policy');
});
