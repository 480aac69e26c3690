import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { MetricsRegistry, sleep } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { Container } from 'inversify';
import { schedulerModule, WorkPool, WorkPoolOptions } from '../di/index.js';
import { createWorkPool as fromFactory, type WorkContext } from './index.js';

let clock: SimClock;
let logger: RecordingLogger;
/** Payloads with the times at which their attempts began. */
let started: string[];
beforeEach(() => {
  clock = new SimClock();
  logger = new RecordingLogger();
  started = [];
});
afterEach(() => expect(clock.pending).toBe(0));

const takeASecond = async (name: string, { signal }: WorkContext): Promise<string> => {
  await sleep(clock, 1_000, { signal });
  return name.toUpperCase();
};
const fail = (name: string): never => {
  throw new Error(`${name} failed`);
};

function fromContainer<Payload, Result>(options: WorkPoolOptions<Payload, Result>): WorkPool<Payload, Result> {
  const container = new Container();
  container.load(schedulerModule);
  container.bind(WorkPoolOptions<Payload, Result>).toConstantValue(options);
  return container.get(WorkPool<Payload, Result>);
}

describe.each([
  ['the factory', fromFactory],
  ['a container', fromContainer],
])('a pool from %s', (_, createWorkPool) => {
  function createPool({ handle = takeASecond, ...options }: Partial<WorkPoolOptions<string, string>> = {}) {
    const beginMs = clock.monotonic();
    return createWorkPool({
      clock,
      logger,
      random: { next: () => 1, uuid: () => '' },
      ...options,
      handle: (name: string, context) => {
        started.push(`${name}@${clock.monotonic() - beginMs}`);
        return handle(name, context);
      },
    });
  }

  /** Keeps a rejection from being unhandled while the clock advances. */
  const outcome = (promise: Promise<unknown>): Promise<unknown> => promise.catch((error: unknown) => error);

  test('needs only a handler', async () => {
    const pool = createWorkPool({ handle: (n: number) => n.toFixed(1) });
    expect((await pool.run(2)) satisfies string).toBe('2.0');
    await pool.close();
  });

  test('starts higher priorities first, then older items', async () => {
    const pool = createPool({ size: 2 });
    const all = Promise.all([
      pool.run('a'),
      pool.run('b', { priority: -1 }),
      pool.run('c'),
      pool.run('d', { priority: 5 }),
    ]);
    await clock.advance(2_000);
    expect(await all).toEqual(['A', 'B', 'C', 'D']);
    expect(started).toEqual(['d@0', 'a@0', 'c@1000', 'b@1000']);
  });

  test('retries with growing delays, and keeps the key but not the worker meanwhile', async () => {
    const pool = createPool({ retries: 3, maxBackoffMs: 300, handle: (name) => (name === 'a' ? fail(name) : name) });
    const all = Promise.all([
      outcome(pool.run('a', { key: 'k' })),
      pool.run('b', { key: 'k', priority: 9 }),
      pool.run('c'),
    ]);
    await clock.advance(0);
    expect(pool.status()).toMatchObject({ queued: 1, running: 0, delayed: 1, completed: 1, failed: 0 });
    await clock.advance(600);
    expect(await all).toEqual([new Error('a failed'), 'b', 'c']);
    expect(started).toEqual(['a@0', 'c@0', 'a@100', 'a@300', 'a@600', 'b@600']);
    expect(logger.messages('warn')).toHaveLength(3);
  });

  test('shouldRetry can refuse a retry, and its own error rejects the item', async () => {
    const pool = createPool({
      retries: 3,
      handle: fail,
      shouldRetry: (_, name) => (name === 'a' ? false : fail('check')),
    });
    await expect(pool.run('a')).rejects.toThrow('a failed');
    await expect(pool.run('b')).rejects.toThrow('check failed');
    expect(started).toEqual(['a@0', 'b@0']);
  });

  test('survives a rejection that cannot be printed', async () => {
    const odd: unknown = Object.create(null);
    const result = outcome(createPool({ retries: 1, handle: () => Promise.reject(odd) }).run('a'));
    await clock.advance(100);
    expect(await result).toBe(odd);
  });

  test('a timeout aborts the attempt, which is retried', async () => {
    const result = outcome(createPool({ timeoutMs: 5_000 }).run('a', { timeoutMs: 400, retries: 1 }));
    await clock.advance(900);
    expect(await result).toMatchObject({ code: 'WORK_TIMED_OUT', message: 'the attempt timed out after 400 ms' });
    expect(started).toEqual(['a@0', 'a@500']);
  });

  test('a handler that ignores its signal keeps its worker for the grace period, but not its caller', async () => {
    const pool = createPool({ timeoutMs: 100, handle: (name) => (name === 'a' ? new Promise(() => undefined) : name) });
    const [a, b] = [outcome(pool.run('a')), pool.run('b')];
    await clock.advance(100);
    expect(await a).toMatchObject({ code: 'WORK_TIMED_OUT' });
    await clock.advance(5_000);
    expect([await b, started]).toEqual(['b', ['a@0', 'b@5100']]);
    expect(logger.messages('warn')).toEqual(['abandoned a handler that ignores its signal']);
  });

  test('one signal cancels many items with one listener', async () => {
    const pool = createPool({ retries: 5 });
    const aborting = new AbortController();
    const { signal } = aborting;
    const all = Promise.all(Array.from({ length: 20 }, () => outcome(pool.run('a', { signal }))));
    await clock.advance(10);
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    aborting.abort('no longer needed');
    expect(new Set(await all)).toEqual(new Set(['no longer needed']));
    await expect(pool.run('b', { signal })).rejects.toBe('no longer needed');
    await pool.idle();
    expect([started, getEventListeners(signal, 'abort')]).toEqual([['a@0'], []]);
  });

  test('refuses items beyond maxPending until there is room', async () => {
    const pool = createPool({ maxPending: 2 });
    void pool.run('a');
    void pool.run('b');
    await expect(pool.run('c')).rejects.toMatchObject({ code: 'WORK_POOL_FULL' });
    await clock.advance(1_000);
    void pool.run('d');
    await clock.advance(2_000);
    expect(started).toEqual(['a@0', 'b@1000', 'd@2000']);
  });

  test('resizes and pauses between attempts', async () => {
    const pool = createPool();
    for (const name of 'abcde') void pool.run(name);
    await clock.advance(500);
    pool.resize(3);
    await clock.advance(0);
    pool.resize(1);
    expect(pool.status()).toMatchObject({ running: 3, workers: [{ id: 1, status: 'Started', isBusy: true }] });
    await clock.advance(1_500);
    pool.pause();
    await clock.advance(2_000);
    expect(pool.status()).toMatchObject({ state: 'paused', queued: 1, workers: [{ status: 'Paused', isBusy: false }] });
    pool.resume();
    await clock.advance(1_000);
    expect(started).toEqual(['a@0', 'b@500', 'c@500', 'd@1500', 'e@4000']);
  });

  test('closing ends a pause, finishes all items and refuses new ones', async () => {
    const pool = createPool();
    pool.pause();
    const all = Promise.all([pool.run('a'), pool.run('b'), pool.close(), pool.close()]);
    await expect(pool.run('c')).rejects.toMatchObject({ code: 'WORK_POOL_CLOSED' });
    await clock.advance(2_000);
    expect(await all).toEqual(['A', 'B', undefined, undefined]);
    expect(pool.status()).toMatchObject({ state: 'closed', completed: 2, workers: [{ status: 'Stopped' }] });
    expect(() => pool.resize(2)).toThrow('the pool is closed');
  });

  test('the signal of close cancels what is left', async () => {
    const pool = createPool();
    const aborting = new AbortController();
    const all = Promise.all([
      ...['a', 'b', 'c'].map((name) => outcome(pool.run(name))),
      pool.close({ signal: aborting.signal }),
    ]);
    await clock.advance(1_500);
    aborting.abort();
    expect(await all).toMatchObject(['A', { code: 'WORK_POOL_CLOSED' }, { code: 'WORK_POOL_CLOSED' }, undefined]);
  });

  test('emits metrics', async () => {
    const metrics = new MetricsRegistry({ prefix: 'app' }, { clock });
    void createPool({ metrics }).run('a');
    await clock.advance(1_000);
    expect(metrics.cumulative()).toMatchObject({
      gauges: [{ name: 'app.work_pool.pending', value: 0 }],
      samples: [{ name: 'app.work_pool.attempt_ms', labels: { outcome: 'completed' }, sum: 1_000 }],
    });
  });

  test.each<[object | undefined, string]>([
    [undefined, 'option "handle" must be a function, got undefined'],
    [{ handle: fail, size: 0 }, 'option "size" must be an integer from 1 to 100000, got 0'],
    [{ handle: fail, retries: '3' }, `option "retries" must be an integer of at least 0, or Infinity, got '3'`],
    [{ handle: fail, timeoutMs: Number.NaN }, 'option "timeoutMs" must be a number above 0, got NaN'],
    [{ handle: fail, concurrency: 2 }, 'option "concurrency" is unknown; known are handle, size,'],
  ])('refuses the options %j', (options, message) => {
    expect(() => createWorkPool(options as never)).toThrow(message);
  });

  test.each([{ priority: Number.NaN }, { key: 7 }, { signal: {} }, { prio: 1 }])('refuses an item with %j', (options) =>
    expect(createPool().run('a', options as never)).rejects.toMatchObject({ code: 'WORK_OPTION_INVALID' }),
  );

  test('queued, keyed and retried items run in the async context of their callers', async () => {
    const tenant = new AsyncLocalStorage<string>();
    const seen: string[] = [];
    const note = (name: string): boolean => seen.push(`${name}:${tenant.getStore()}`) > 0;
    const pool = tenant.run('creator', () =>
      createPool({
        retries: 1,
        rateLimit: { perSecond: 1 },
        shouldRetry: (_, name) => note(name),
        handle: async (name, context) => {
          await takeASecond(name, context);
          note(name);
          return context.attempt === 1 ? fail(name) : name;
        },
      }),
    );
    const runs = ['a', 'b'].map((name) => tenant.run(name, () => pool.run(name, { key: 'k' })));
    runs.push(pool.run('c'));
    await clock.advance(20_000);
    await Promise.all(runs);
    expect(seen.toSorted()).toEqual(['a:a', 'b:b', 'c:undefined'].flatMap((each) => [each, each, each]));
  });

  test("abort listeners run in the context of their item, not the canceler's", async () => {
    const tenant = new AsyncLocalStorage<string>();
    const pool = createPool({
      handle: (_, { signal }) =>
        new Promise((resolve) =>
          signal.addEventListener('abort', () => resolve(`${started.push(`${tenant.getStore()}`)}`)),
        ),
    });
    const run = outcome(tenant.run('owner', () => pool.run('a')));
    await clock.advance(1);
    await tenant.run('closer', () => pool.close({ signal: AbortSignal.abort() }));
    await run;
    expect(started).toEqual(['a@0', 'owner']);
  });

  test.each([
    [{ perSecond: 4 }, ['a@0', 'b@250', 'c@500', 'd@750']],
    [{ perSecond: 4, burst: 3 }, ['a@0', 'b@0', 'c@0', 'd@250']],
    [{ perSecond: 0.5 }, ['a@0', 'b@2000', 'c@4000', 'd@6000']],
  ])('the rate limit %j spaces the starts', async (rateLimit, expected) => {
    const pool = createPool({ size: 4, rateLimit });
    for (const name of ['a', 'b', 'c', 'd']) void pool.run(name);
    await clock.advance(7_000);
    expect(started).toEqual(expected);
  });

  test('retries count against the rate limit, and priorities apply to the items that wait for it', async () => {
    const pool = createPool({ size: 2, retries: 1, rateLimit: { perSecond: 1 }, handle: fail });
    void outcome(pool.run('a'));
    await clock.advance(500);
    void outcome(pool.run('b', { priority: 1, retries: 0 }));
    await clock.advance(1_500);
    expect(started).toEqual(['a@0', 'b@1000', 'a@2000']);
  });

  test('no timer remains when the items that wait for the rate limit are canceled', async () => {
    const pool = createPool({ rateLimit: { perSecond: 0.001 }, handle: (name) => name });
    await pool.run('a');
    const waiting = outcome(pool.run('b'));
    await clock.advance(1);
    expect(pool.status()).toMatchObject({ queued: 1, running: 0 });
    await pool.close({ signal: AbortSignal.abort() });
    expect(await waiting).toMatchObject({ code: 'WORK_POOL_CLOSED' });
  });

  test.each([
    [5, 'option "rateLimit" must be an object'],
    [{}, 'option "rateLimit.perSecond" must be a finite number above 0'],
    [{ perSecond: 1, burst: 0 }, 'option "rateLimit.burst" must be an integer'],
    [{ perMinute: 1 }, 'option "rateLimit.perMinute" is unknown'],
  ])('the rate limit %j is refused', (rateLimit, message) => {
    expect(() => createPool({ rateLimit: rateLimit as never })).toThrow(message);
  });

  test('survives a logger and metrics that throw, and warns once', async () => {
    const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
    const broken = { warn: fail, addSample: fail, setGauge: fail } as never;
    const handle = (name: string, { attempt }: WorkContext): string => (attempt === 1 ? fail(name) : name);
    const result = outcome(createPool({ handle, retries: 1, logger: broken, metrics: broken }).run('a'));
    await clock.advance(1_000);
    expect([await result, warn.mock.calls.length]).toEqual(['a', 1]);
    warn.mockRestore();
  });

  test('can be cloned and destructured, and a spy on its prototype sees the calls', async () => {
    const pool = createPool({ handle: (name) => name });
    expect(Object.keys(structuredClone({ pool }).pool)).toEqual([]);
    // oxlint-disable-next-line typescript/unbound-method -- the subject of this test
    const { run } = pool;
    const spy = jest.spyOn(Object.getPrototypeOf(pool) as typeof pool, 'run');
    expect([await run('a'), spy.mock.calls]).toEqual(['a', [['a']]]);
    spy.mockRestore();
  });
});
