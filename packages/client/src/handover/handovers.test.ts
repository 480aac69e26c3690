import { beforeEach, describe, expect, test } from '@jest/globals';
import { abortable } from '@steppe/runtime/internal';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { buffer } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { HandoverCluster, type ModelAllocation } from '../testing/handover-cluster.js';
import { diskServers, type DiskLink } from '../servers/disk-link.js';

let base: string;
let clock: SimClock;
let cluster: HandoverCluster;
let first: ModelAllocation;

beforeEach(async () => {
  base = createTempDirectory();
  clock = new SimClock();
  cluster = new HandoverCluster(base, clock);
  first = cluster.place('a');
  await cluster.setUp(first);
  cluster.write(first, 'rows');
});

const ROWS = ['rows', 'rows', 'rows'];
const FIRST = 'previous allocation 5e8a1f2c on node "a"';
const failure = (code: string, message = code): SteppeError => new SteppeError({ code }, message);
const messages = ({ events }: ModelAllocation): readonly string[] =>
  events.filter(({ type }) => type !== 'Task Setup').map(({ displayMessage }) => displayMessage);

function failing(reason: Error): () => AsyncIterable<Uint8Array> {
  return () => ({ [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(reason) }) });
}

/** Lets time pass until the allocation is set up. */
async function setUp(allocation: ModelAllocation): Promise<void> {
  const done = cluster.setUp(allocation).then(() => true);
  while (!(await Promise.race([done, setImmediate(false)]))) if (clock.pending > 0) await clock.advance(50);
}

describe('a replacement', () => {
  test.each(['a', 'b'])('on node %s waits for its predecessor, also without a sticky disk', async (node) => {
    const second = cluster.place(node, {});
    const done = cluster.setUp(second);
    await clock.advance(600_000);
    expect(second.events).toMatchObject([{ displayMessage: `Waiting for ${FIRST} to stop` }]);
    first.end();
    await done;
    expect([cluster.read(second), cluster.read(first)]).toEqual([['', '', ''], ROWS]);
  });

  test('on the same node needs no server', async () => {
    cluster.faults = { predecessors: () => Promise.reject(new Error('unreachable')) };
    first.end();
    const second = cluster.place('a', { sticky: true });
    await cluster.setUp(second);
    expect([cluster.read(second), messages(second)]).toEqual([ROWS, [`Took over the data of ${FIRST}`]]);
  });

  test('finds a sticky disk behind an allocation that never started on another node', async () => {
    first.end();
    cluster.place('b', { sticky: true }).end();
    const third = cluster.place('a', { sticky: true });
    await cluster.setUp(third);
    expect(cluster.read(third)).toEqual(ROWS);
  });

  test('does not fall back to an outdated copy', async () => {
    first.end();
    await cluster.setUp(cluster.place('b'));
    cluster.down.add('b');
    const third = cluster.place('a');
    await cluster.setUp(third);
    expect([cluster.read(third)[0], messages(third)]).toEqual(['', [expect.stringContaining('"b": its node is down')]]);
  });

  test('takes nothing before the servers have confirmed it', async () => {
    first.end();
    const stop = new AbortController();
    const options = { confirmed: new Promise<void>(() => undefined), capacity: undefined, note: () => undefined };
    const received = cluster.agent('a').receive(cluster.place('a'), { ...options, signal: stop.signal });
    await setImmediate();
    stop.abort(new Error('stopped'));
    await expect(received).rejects.toThrow('stopped');
    expect(cluster.read(first)).toEqual(ROWS);
  });

  test.each<[string, () => unknown]>([
    ['its node is down', () => cluster.down.add('a')],
    ['it has been garbage-collected', () => cluster.directories('a').remove(first.id)],
    ['not yours', () => (cluster.faults = { read: failing(failure('HANDOVER_REFUSED', 'not yours')) })],
    ['connection lost', () => (cluster.faults = { read: failing(new Error('connection lost')) })],
  ])('starts without the data, and says why: %s', async (reason, arrange) => {
    first.end();
    await arrange();
    const second = cluster.place('b');
    await setUp(second);
    expect(messages(second).at(-1)).toBe(`Starting without the data of ${FIRST}: ${reason}`);
    expect(cluster.read(second)).toEqual(['', '', '']);
  });

  test('says that a disk without migrate stays behind', async () => {
    first.end();
    const second = cluster.place('b', { sticky: true });
    await cluster.setUp(second);
    expect(messages(second)).toEqual([expect.stringContaining('ephemeral_disk is sticky, but migrate is not set')]);
  });

  test.each([
    ['connection lost', (): Promise<void> => Promise.reject(new Error('connection lost'))],
    ['its node sent nothing for 60 seconds', (signal: AbortSignal) => abortable(new Promise(() => undefined), signal)],
  ])('repeats a transfer that breaks: %s', async (reason, fault) => {
    first.end();
    cluster.faults = {
      async *read(query, signal) {
        cluster.faults = {};
        yield (await buffer(cluster.servers.read(query, signal))).subarray(0, 150);
        await fault(signal);
      },
    };
    const second = cluster.place('b');
    await setUp(second);
    expect(cluster.read(second)).toEqual(ROWS);
    expect(messages(second)).toEqual([
      `Migrating the data of ${FIRST}`,
      `Failed to migrate the data of ${FIRST}, retrying: ${reason}`,
      `Migrated the data of ${FIRST} (files: 3, 0.0 MiB)`,
    ]);
  });
});

describe('after a restore of the servers', () => {
  async function replaceOn(node: string, text: string): Promise<ModelAllocation> {
    cluster.chain.at(-1)?.end();
    const next = cluster.place(node);
    await cluster.setUp(next);
    cluster.write(next, text);
    return next;
  }

  test('a revived allocation takes its disk back once the last replacement has ended, and can pass it on', async () => {
    await replaceOn('a', 'second');
    const third = await replaceOn('a', 'third');
    third.isEnding = true;
    const revived = cluster.revive(first);
    const done = cluster.setUp(revived);
    await setImmediate();
    cluster.write(third, 'last');
    third.end();
    await done;
    expect(cluster.read(revived)).toEqual(['last', 'last', 'last']);
    revived.end();
    const again = cluster.revive(third);
    await cluster.setUp(again);
    expect(cluster.read(again)).toEqual(['last', 'last', 'last']);
  });

  test.each(['a', 'b'])('a new replacement on node %s finds the disk in one that the state lacks', async (node) => {
    const orphan = await replaceOn('a', 'second');
    orphan.end();
    const { signal } = new AbortController();
    const predecessors = await cluster.servers.predecessors({ allocId: orphan.id, minIndex: 0, maxWaitMs: 0 }, signal);
    cluster.faults = { predecessors: async () => predecessors };
    const next = cluster.place(node, { migrate: true }, first);
    await cluster.setUp(next);
    expect(cluster.read(next)).toEqual(['second', 'second', 'second']);
  });

  test('a revived allocation keeps its own copy, and takes none from its predecessor', async () => {
    const second = await replaceOn('b', 'second');
    (await replaceOn('c', 'third')).end();
    const revived = cluster.revive(second);
    await cluster.setUp(revived);
    expect(cluster.read(revived)).toEqual(['second', 'second', 'second']);
  });

  test('a revived allocation says that its disk is gone', async () => {
    const second = await replaceOn('a', 'second');
    second.end();
    await cluster.directories('a').remove(second.id);
    const revived = cluster.revive(first);
    for (const _ of [1, 2]) await cluster.setUp(revived);
    expect(messages(revived)).toEqual(['Starting without previous data: it has been garbage-collected']);
  });

  test('nothing is fetched or given up while the node waits for its region', async () => {
    first.end();
    cluster.isSuspended = true;
    const second = cluster.place('b');
    const done = cluster.setUp(second);
    await clock.advance(3_600_000);
    expect(second.events).toEqual([]);
    cluster.isSuspended = false;
    await clock.advance(10_000);
    await done;
    expect(cluster.read(second)).toEqual(ROWS);
  });
});

describe('the node of a predecessor', () => {
  const upload = (): AsyncGenerator<Uint8Array> =>
    cluster.agent('a').upload({ allocId: first.id, tasks: [], wasSetUp: true });

  test('sends nothing while a task runs', async () => {
    await expect(buffer(upload())).rejects.toMatchObject({ code: 'CLIENT_ALLOC_NOT_ENDED' });
  });

  test('keeps the allocation during a transfer, which fails if it is removed anyway', async () => {
    first.end();
    const chunks = upload();
    await chunks.next();
    expect(cluster.agent('a').retains(first)).toBe(true);
    await cluster.directories('a').remove(first.id);
    await expect(buffer(chunks)).rejects.toThrow('garbage-collected during the transfer');
    expect(cluster.agent('a').retains(first)).toBe(false);
  });

  test('keeps the allocation until the servers release it', async () => {
    cluster.demands = { [first.id]: 'reserved' };
    cluster.agent('a').ended(first);
    await clock.advance(7_200_000);
    expect(cluster.agent('a').retains(first)).toBe(true);
    cluster.demands = {};
    await clock.advance(10_000);
    expect([cluster.agent('a').retains(first), clock.pending]).toEqual([false, 0]);
  });

  test('keeps it for an hour without servers', async () => {
    cluster.faults = { demands: () => Promise.reject(new Error('unreachable')) };
    cluster.agent('a').ended(first);
    await clock.advance(3_590_000);
    expect(cluster.agent('a').retains(first)).toBe(true);
    await clock.advance(10_000);
    expect(cluster.agent('a').retains(first)).toBe(false);
  });

  test.each([
    [5_000, 5_000],
    [60_000, 15_000],
  ])('stops when a disk is fetched after %i ms, or nobody asks for it', async (fetchedMs, stoppedMs) => {
    cluster.demands = { [first.id]: 'fetch' };
    cluster.agent('a').ended(first);
    clock.setTimer(fetchedMs - 1, () => (cluster.demands = {}));
    const begunMs = clock.monotonic();
    const delivered = cluster.agent('a').deliver(new AbortController().signal);
    const tookMs = delivered.then(() => clock.monotonic() - begunMs);
    await clock.advance(60_000);
    expect(await tookMs).toBe(stoppedMs);
  });
});

test('calls go to a server that can be reached', async () => {
  const link: DiskLink = {
    predecessors: () => Promise.resolve([]),
    demands: () => Promise.resolve({}),
    async *read(server) {
      if (server === 'down') throw new SteppeError({ code: 'RPC_UNREACHABLE', wasSent: false }, 'refused');
      yield Buffer.from(server);
    },
  };
  const servers = diskServers(link, { id: 'a', secret: new Secret('s') }, () => ['down', 'up']);
  const chunks = servers.read({ allocId: '', predecessorId: '', minIndex: 0 }, new AbortController().signal);
  expect(String(await buffer(chunks))).toBe('up');
});
