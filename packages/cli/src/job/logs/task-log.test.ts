import { expect, test } from '@jest/globals';
import type { StreamFrame } from '@steppe/log-stream';
import { onAbort, type AbortScope } from '@steppe/runtime/internal';
import { SimClock } from '@steppe/testing';
import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { WHOLE_FILE } from '../../alloc/tail.js';
import { LogChanges } from './log-changes.js';
import { TaskLog } from './task-log.js';

/** Follows ten empty logs of one node, with room for three streams. */
function follow({ isOldNode = false } = {}) {
  const clock = new SimClock();
  const stop = new AbortController();
  const counts = { reads: 0, watches: 0, open: 0 };
  const ids = Array.from({ length: 10 }, (_, at) => `a${at}`);
  let reports: PassThrough;
  const report = (id: string): boolean => reports.write({ file: `${id}/main.stdout` });
  async function* hold(frames: PassThrough, scope: AbortScope): AsyncGenerator<StreamFrame> {
    counts.open += 1;
    onAbort(scope.signal, () => void frames.end());
    yield* frames;
    counts.open -= 1;
  }
  const requests = {
    get canStream() {
      return counts.open < 3;
    },
    stream: (_: unknown, scope: AbortScope) => hold(new PassThrough(), scope),
    streamChanges: (_: unknown, scope: AbortScope) => {
      counts.watches += 1;
      if (isOldNode) throw new Error('not found');
      reports = new PassThrough({ objectMode: true });
      ids.forEach(report);
      return hold(reports, scope);
    },
    read: <T>(_query: unknown, _options: unknown, consume: (frames: AsyncIterable<StreamFrame>) => Promise<T>) => {
      counts.reads += 1;
      return consume(new PassThrough().end());
    },
  };
  const output = { write: async () => undefined, flush: () => undefined, notify: () => undefined };
  const deps = { requests, changes: new LogChanges(requests, clock), clock, output, signal: stop.signal };
  for (const id of ids) {
    const query = { id, namespace: 'default', task: 'main', type: 'stdout' } as const;
    void new TaskLog(
      { query, name: () => '', jobId: 'j', nodeId: 'n', nodeName: 'n', end: '' },
      undefined,
      deps,
    ).follow();
  }
  /** Counts the requests of the next seconds, and the streams that are open afterwards. */
  const during = async (seconds: number) => {
    Object.assign(counts, { reads: 0, watches: 0 });
    // Streams need real turns of the event loop between the steps.
    for (let step = 0; step < 4 * seconds; step += 1) await setImmediate().then(() => clock.advance(250));
    return counts;
  };
  return { during, report, stop, breakStream: () => reports.end() };
}

test('silent logs need one stream and no reads, and only a busy log gets its own stream', async () => {
  const { during, report, stop } = follow();
  await during(10);
  expect(await during(60)).toEqual({ reads: 0, watches: 0, open: 1 });
  report('a7');
  expect(await during(1)).toEqual({ reads: 1, watches: 0, open: 1 });
  report('a7');
  expect(await during(1)).toEqual({ reads: 1, watches: 0, open: 2 });
  expect(await during(10)).toEqual({ reads: 1, watches: 0, open: 1 });
  stop.abort();
  expect(await during(1)).toEqual({ reads: 0, watches: 0, open: 0 });
});

test('opens a broken stream of changes again', async () => {
  const { during, breakStream } = follow();
  await during(10);
  breakStream();
  expect(await during(10)).toMatchObject({ watches: 1, open: 1 });
});

test('streams and polls the logs of a node that reports no changes', async () => {
  const { during } = follow({ isOldNode: true });
  expect(await during(10)).toMatchObject({ watches: 1 });
  expect(await during(40)).toEqual({ reads: 70, watches: 0, open: 3 });
});

/** Prints a log whose node answers each read with the files that `answer` returns. */
function print(answer: () => number[], data = Buffer.from('a')) {
  async function* all(): AsyncGenerator<StreamFrame> {
    yield* answer().map((at) => ({ file: `main.stdout.${at}`, data, offset: 0, fileEvent: '' }));
  }
  const requests = {
    canStream: false,
    stream: all,
    streamChanges: all,
    read: <T>(_query: unknown, _options: unknown, consume: (read: AsyncIterable<StreamFrame>) => Promise<T>) =>
      consume(all()),
  };
  const [clock, { signal }] = [new SimClock(), new AbortController()];
  const output = { write: async () => undefined, flush: () => undefined, notify: () => undefined };
  const query = { id: 'a', namespace: 'default', task: 'main', type: 'stdout' } as const;
  const source = { query, name: () => '', jobId: 'j', nodeId: 'n', nodeName: 'n', end: '' } as const;
  const log = new TaskLog(source, WHOLE_FILE, {
    requests,
    changes: new LogChanges(requests, clock),
    clock,
    output,
    signal,
  });
  return log.print();
}

test.each([
  [[4, 5], true],
  [[4, 6], false],
])('the files %j are a whole log: %p', async (numbers, isWhole) => {
  expect(await print(() => numbers)).toBe(isWhole);
});

test('asks only once for a large log, whose end would have moved by the next request', async () => {
  let reads = 0;
  await print(() => (reads++ < 5 ? [reads] : []), Buffer.alloc(8 * 2 ** 20));
  expect(reads).toBe(1);
});
