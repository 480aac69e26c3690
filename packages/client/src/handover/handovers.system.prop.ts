import { afterEach, expect, jest, test } from '@jest/globals';
import { createTempDirectory, SeededRandom, SimClock } from '@steppe/testing';
import { setImmediate } from 'node:timers/promises';
import { Directory } from '../alloc-fs/directory.js';
import { HandoverCluster, type ModelAllocation } from '../testing/handover-cluster.js';

afterEach(() => {
  jest.restoreAllMocks();
});

function createCluster(): HandoverCluster {
  return new HandoverCluster(createTempDirectory(), new SimClock());
}

/**
 * Sets an allocation up, and kills its agent before the given change of the file system: that and all later ones fail.
 * @returns whether the set-up was done before that
 */
async function setUpUntil(cluster: HandoverCluster, allocation: ModelAllocation, step: number): Promise<boolean> {
  const kill = new AbortController();
  let left = step;
  for (const method of ['mkdir', 'rename', 'rmdir', 'unlink'] as const) {
    const original = Reflect.get(Directory.prototype, method) as (...args: unknown[]) => never;
    jest.spyOn(Directory.prototype, method).mockImplementation(function (this: Directory, ...args: unknown[]) {
      if (left-- > 0) return original.apply(this, args);
      kill.abort(new Error('killed'));
      throw kill.signal.reason;
    });
  }
  try {
    await cluster.setUp(allocation, kill.signal);
    return true;
  } catch (error) {
    if (!kill.signal.aborted) throw error;
    cluster.restart(allocation.node);
    return false;
  } finally {
    jest.restoreAllMocks();
  }
}

const NODES = ['a', 'b'];
const layouts = NODES.flatMap((second) => NODES.map((third) => [second, third] as const));

test.each(layouts)('a kill at each step on node %s loses nothing, for it or a successor on node %s', async (b, c) => {
  for (let step = 0, isDone = false; !isDone; step += 1) {
    for (const resumes of b === c ? [true, false] : [false]) {
      const cluster = createCluster();
      const first = cluster.place('a');
      await cluster.setUp(first);
      cluster.write(first, 'rows');
      first.end();
      const second = cluster.place(b);
      isDone = await setUpUntil(cluster, second, step);
      if (!resumes) second.end();
      const last = resumes ? second : cluster.place(c);
      await cluster.setUp(last);
      expect({ step, resumes, data: cluster.read(last) }).toEqual({ step, resumes, data: ['rows', 'rows', 'rows'] });
    }
  }
});

const SEEDS = [1, 2, 3, 4].map((at) => Number(process.env['FUZZ_SEED'] ?? 0) * 100 + at);

test.each(SEEDS)('a counter survives random chains of updates and kills (seed %i)', async (seed) => {
  const random = new SeededRandom(seed);
  const below = (limit: number): number => Math.floor(random.next() * limit);
  const cluster = createCluster();
  let counter = 0;
  let writer = cluster.place('a');
  await cluster.setUp(writer);
  cluster.write(writer, '0');
  for (let update = 0; update < 40; update += 1) {
    const next = cluster.place(['a', 'a', 'b', 'c'][below(4)] as string);
    if (below(5) === 0) {
      // Stopped before its node saw it.
      cluster.unknown.add(next.id);
      next.end();
      continue;
    }
    let isSetUp = false;
    if (!writer.isTerminal) {
      const stop = new AbortController();
      const attempt = cluster.setUp(next, stop.signal).catch(() => undefined);
      await setImmediate();
      // The last write comes while the successor waits.
      cluster.write(writer, `${(counter += 1)}`);
      expect(next.events.map(({ type }) => type)).toEqual(['Waiting for previous allocation']);
      stop.abort();
      await attempt;
      if (below(3) > 0) writer.end();
    }
    for (let attempts = writer.isTerminal ? below(4) : 0; attempts > 0 && !isSetUp; attempts -= 1) {
      isSetUp = await setUpUntil(cluster, next, below(30));
      // A restarted agent may take an allocation that has ended for running, and make its directories again.
      if (below(2) === 0) await cluster.make(writer);
    }
    if (isSetUp) {
      expect({ update, data: cluster.read(next) }).toEqual({ update, data: Array(3).fill(`${counter}`) });
      writer = next;
    } else next.end();
  }
  expect(counter).toBeGreaterThan(3);
});
