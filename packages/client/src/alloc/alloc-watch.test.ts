import type { AssignedAllocation } from '@steppe/domain';
import { describe, expect, test } from '@jest/globals';
import { abortable } from '@steppe/runtime/internal';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import type { AllocLink } from '../servers/alloc-link.js';
import { ServerCaller } from '../servers/server-caller.js';
import { ServerList } from '../servers/server-list.js';
import { allocId, exampleAlloc } from '../testing/example-alloc.js';
import { FakeAllocLink } from '../testing/fake-alloc-link.js';
import { FixedRandom } from '../testing/fixed-random.js';
import { AllocWatch } from './alloc-watch.js';

const create = () => {
  const clock = new SimClock();
  const random = new FixedRandom(0);
  const link = new FakeAllocLink({ clock });
  const servers = new ServerList({ random: new SeededRandom(1) });
  servers.replace(['10.0.0.1:4647']);
  const known = new Map<string, number>();
  const applied: string[] = [];
  const watch = new AllocWatch({
    identity: { id: 'n', secret: new Secret('s') },
    link,
    caller: new ServerCaller({ holdTimeoutMs: 0 }, { servers, clock, random }),
    allocations: {
      outdated: (allocs) => Object.keys(allocs).filter((id) => (known.get(id) ?? -1) < (allocs[id] ?? 0)),
      apply: (allocs, changed: readonly AssignedAllocation[]) => {
        for (const { allocation } of changed) known.set(allocation.id, allocation.allocModifyIndex);
        applied.push(`${Object.keys(allocs).length} there, ${changed.length} changed`);
      },
    },
    clock,
    random,
    logger: new RecordingLogger(),
  });
  const abort = new AbortController();
  const start = async () => {
    const running = watch.run(abort);
    await clock.advance(0);
    const stop = async () => {
      abort.abort(new Error('stopping'));
      await running;
    };
    return { stop };
  };
  return { applied, clock, link, start, watch };
};

describe('watching allocations', () => {
  test('polls at once, then blocks for changes and fetches only changed allocations', async () => {
    const { applied, clock, link, start } = create();
    link.put(exampleAlloc({ id: allocId(1) }));
    link.put(exampleAlloc({ id: allocId(2) }));
    const { stop } = await start();
    expect(link.calls).toEqual(['list 0@0', 'pull 2 2@0', 'list 3@0']);
    await clock.advance(5_000);
    link.put(exampleAlloc({ id: allocId(2) }));
    await clock.advance(0);
    link.remove(allocId(1));
    await clock.advance(0);
    expect(link.calls.slice(3)).toEqual(['pull 1 3@5000', 'list 4@5000', 'list 5@5000']);
    expect(applied).toEqual(['2 there, 2 changed', '2 there, 1 changed', '1 there, 0 changed']);
    await stop();
    expect(clock.pending).toBe(0);
  });

  test('fetches only those changed allocations that the reply lacks', async () => {
    const { applied, link, start } = create();
    for (const number of [1, 2, 3]) link.put(exampleAlloc({ id: allocId(number) }));
    const list = link.clientAllocs.bind(link);
    const changed = [1, 2, 9].map((number) => exampleAlloc({ id: allocId(number) }));
    link.clientAllocs = async (...call) => ({ ...(await list(...call)), changed });
    const { stop } = await start();
    expect(link.calls).toEqual(['list 0@0', 'pull 1 3@0', 'list 4@0']);
    expect(applied).toEqual(['3 there, 3 changed']);
    await stop();
  });

  test('says how many allocations it knows, so that it learns of those that are deleted between two polls', async () => {
    const { clock, link, start } = create();
    const counts: (number | undefined)[] = [];
    link.onQuery = ({ count }) => void counts.push(count);
    link.put(exampleAlloc({ id: allocId(1) }));
    link.put(exampleAlloc({ id: allocId(2) }));
    const { stop } = await start();
    link.remove(allocId(1));
    await clock.advance(0);
    expect(counts).toEqual([undefined, 2, 1]);
    await stop();
  });

  test('does not poll in a busy loop before the first allocation', async () => {
    const { clock, link, start } = create();
    link.index = 0;
    const { stop } = await start();
    await clock.advance(600_000);
    expect(link.calls).toEqual(['list 0@0', 'list 1@0', 'list 1@300000', 'list 1@600000']);
    await stop();
  });

  test('ignores a reply that is older than the previous one', async () => {
    const { applied, clock, link, start } = create();
    link.put(exampleAlloc());
    const { stop } = await start();
    link.index = 1;
    await clock.advance(300_000);
    expect([applied, link.calls.at(-1)]).toEqual([['1 there, 1 changed'], 'list 2@300000']);
    await stop();
  });

  test('requests missing allocations again after 2 to 4 s without delaying the others', async () => {
    const { applied, clock, link, start } = create();
    link.put(exampleAlloc({ id: allocId(1) }));
    link.put(exampleAlloc({ id: allocId(2) }));
    link.hidden.add(allocId(2));
    const { stop } = await start();
    link.hidden.clear();
    await clock.advance(2_000);
    expect(applied).toEqual(['2 there, 1 changed', '2 there, 1 changed']);
    expect(link.calls.slice(2)).toEqual(['list 0@2000', 'pull 1 2@2000', 'list 3@2000']);
    await stop();
  });

  test('retries failures with a growing delay of up to 30 s', async () => {
    const { clock, link, start } = create();
    link.onCall = () => {
      throw new Error('connection refused');
    };
    const { stop } = await start();
    await clock.advance(91_000);
    const times = link.calls.map((call) => Number(call.split('@')[1]));
    expect(times).toEqual([0, 1_000, 3_000, 7_000, 15_000, 31_000, 61_000, 91_000]);
    link.onCall = () => undefined;
    link.put(exampleAlloc());
    await clock.advance(30_000);
    expect(link.calls.at(-1)).toBe('list 2@121000');
    await stop();
  });

  test('fetches everything again when the indexes of the servers may have changed', async () => {
    const { applied, clock, link, start, watch } = create();
    link.index = 1_000;
    link.put(exampleAlloc());
    const { stop } = await start();
    link.index = 5;
    await clock.advance(1_000);
    watch.reset();
    await clock.advance(0);
    expect(link.calls.slice(3)).toEqual(['list 0@1000', 'list 5@1000']);
    expect(applied.at(-1)).toBe('1 there, 0 changed');
    await stop();
  });
});

test('polls, pauses and resets leave nothing on the signal of the agent', async () => {
  const { applied, clock, link, watch } = create();
  const end = new AbortController();
  const signals = new Set<AbortSignal>();
  const port: AllocLink = link;
  const pull = port.allocations.bind(link);
  port.allocations = (...call) => {
    signals.add(call[3].signal);
    return pull(...call);
  };
  const running = watch.run(end);
  for (let i = 1; i <= 20; i += 1) {
    link.put(exampleAlloc({ id: allocId(i) }));
    await clock.advance(1_000);
    watch.reset();
  }
  end.abort();
  await running;
  expect(applied).toContain('20 there, 1 changed');
  // A finished round that still followed the agent's signal would have been aborted with it.
  expect([...signals].map(({ aborted }) => aborted)).toEqual(Array.from({ length: 20 }, () => false));
  expect(clock.pending).toBe(0);
});

describe('a stream that has stopped while heartbeats succeed', () => {
  test.each([
    ['fails', 0, () => Promise.reject(new Error('too large'))],
    ['hangs', 99, (signal: AbortSignal) => abortable(new Promise<never>(() => undefined), signal)],
  ])('is a stall if it %s, until a list arrives', async (_, allocIndex, broken) => {
    const { clock, link, start, watch } = create();
    const { stop } = await start();
    const list = link.clientAllocs.bind(link);
    link.clientAllocs = (_server, _node, _query, { signal }) => broken(signal);
    watch.reset();
    const beatAfter = async (ms: number) => {
      await clock.advance(ms);
      watch.compare(allocIndex);
      return watch.stall?.code;
    };
    // An outage of the servers, in which no heartbeat succeeds, does not count.
    expect([await beatAfter(600_000), await beatAfter(10_000)]).toEqual([undefined, undefined]);
    expect(await beatAfter(10_000)).toBe('ALLOCATIONS_STALLED');
    link.clientAllocs = list;
    await beatAfter(10_000);
    await clock.advance(40_000);
    expect(watch.stall).toBeUndefined();
    await stop();
    expect(clock.pending).toBe(0);
  });
});
