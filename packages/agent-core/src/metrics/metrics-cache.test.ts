import { expect, test } from '@jest/globals';
import { Deferred, MetricsRegistry, type MetricSource, type MetricsRegistryOptions } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { MetricsCache } from './metrics-cache.js';
import { MetricsCollector } from './metrics-collector.js';

const INTERVAL_MS = 1_000;

/** Every look at this clock takes a millisecond, so that slices end. */
class SlowClock extends SimClock {
  #looks = 0;
  yields = 0;

  override monotonic(): number {
    return super.monotonic() + (this.#looks += 1);
  }

  override setTimer(ms: number, callback: () => void) {
    if (ms > 0) return super.setTimer(ms, callback);
    this.yields += 1;
    return super.setTimer(100, callback);
  }
}

function cacheOf(collect: MetricSource['collect'], options: MetricsRegistryOptions = {}, clock = new SimClock()) {
  const logger = new RecordingLogger();
  const reader = new MetricsRegistry(options, { clock });
  const count = { collections: 0 };
  const source: MetricSource = {
    name: 'test',
    collect: (metrics) => {
      count.collections += 1;
      return collect(metrics);
    },
  };
  const collector = new MetricsCollector(options, { reader, sources: [source], clock, logger });
  const cache = new MetricsCache({ intervalMs: INTERVAL_MS }, { collector, clock });
  const lines = async (): Promise<readonly string[]> =>
    (await cache.read('prometheus'))
      .toString()
      .split('\n')
      .filter((line) => /^\w/.test(line));
  return { cache, clock, logger, reader, count, lines };
}

const manyGauges: MetricSource['collect'] = (metrics) => {
  for (let n = 0; n < 5_000; n += 1) metrics.setGauge('g', n, { job: `${n}` });
};

test('readers in one interval share the collection and the bytes', async () => {
  const { cache, clock, count } = cacheOf((metrics) => metrics.setGauge('g', 1));
  const [first, second] = await Promise.all([cache.read('json'), cache.read('json'), cache.read('prometheus')]);
  await clock.advance(INTERVAL_MS - 1);
  expect(second).toBe(first);
  expect(cache.read('json')).toBe(first);
  await cache.read('prettyJson');
  expect(count.collections).toBe(1);
});

test('the next interval has new values, and loses the series that are no longer set', async () => {
  let job = 'old';
  const { clock, reader, lines } = cacheOf((metrics) => metrics.setGauge('g', 1, { job }));
  await lines();
  job = 'new';
  reader.incrCounter('c');
  expect(await lines()).toEqual(['g{job="old"} 1']);
  await clock.advance(INTERVAL_MS);
  expect(await lines()).toEqual(['c 1', 'g{job="new"} 1']);
});

test('nothing is collected while nobody reads', async () => {
  const { cache, clock, count } = cacheOf(() => undefined);
  await cache.start();
  await clock.advance(10 * INTERVAL_MS);
  expect(count.collections).toBe(0);
  await cache.read('json');
  await clock.advance(10 * INTERVAL_MS);
  expect([count.collections, clock.pending]).toEqual([1, 0]);
});

test('a collection that takes longer than the interval is shared too', async () => {
  const done = new Deferred<void>();
  const { cache, clock, count } = cacheOf(() => done.promise);
  const first = cache.read('json');
  await clock.advance(5 * INTERVAL_MS);
  const second = cache.read('json');
  done.resolve();
  expect(await second).toBe(await first);
  expect(count.collections).toBe(1);
});

test('many series are encoded in slices, and the interval does not end meanwhile', async () => {
  const clock = new SlowClock();
  const { cache, count } = cacheOf(manyGauges, {}, clock);
  const json = cache.read('json');
  while (cache.read('json') === json) await clock.advance(100);
  expect(clock.yields).toBeGreaterThan(10);
  expect(JSON.parse((await json).toString())).toHaveProperty('Gauges.length', 5_000);
  const text = cache.read('prometheus');
  await clock.advance(INTERVAL_MS + 100);
  expect(cache.read('prometheus')).toBe(text);
  await clock.advance(10 * INTERVAL_MS);
  expect(count.collections).toBe(1);
  void cache.read('json');
  expect(count.collections).toBe(2);
});

test('sources are named, labeled and filtered like the registry', async () => {
  const options = { prefix: 'nomad', labels: { host: 'alder' }, keeps: (name: string) => name !== 'nomad.hidden' };
  const { lines } = cacheOf((metrics) => {
    metrics.setGauge('hidden', 1);
    metrics.setGauge('g', 1, { a: '1', b: '2' });
    metrics.setGauge('g', 2, { b: '2', a: '1' });
    metrics.setGauge('g', 3);
    metrics.incrCounter('c', 2);
    metrics.incrCounter('c', 3);
  }, options);
  expect((await lines()).toSorted()).toEqual([
    'nomad_c{host="alder"} 5',
    'nomad_g{a="1",b="2",host="alder"} 2',
    'nomad_g{host="alder"} 3',
  ]);
});

test('a source that fails is logged, and keeps what it has set', async () => {
  const { logger, lines } = cacheOf((metrics) => {
    metrics.setGauge('g', 1);
    throw new Error('broken');
  });
  expect(await lines()).toEqual(['g 1']);
  expect(logger.lines).toMatchObject([{ level: 'warn', fields: { source: 'test', error: 'broken' } }]);
});

test('a source that hangs times out, and cannot change the collection later', async () => {
  const resume = new Deferred<void>();
  const { cache, clock, logger, lines } = cacheOf(async (metrics) => {
    metrics.setGauge('early', 1);
    await resume.promise;
    metrics.setGauge('late', 1);
  });
  const json = cache.read('json');
  await clock.advance(30_000);
  await json;
  resume.resolve();
  await clock.advance(0);
  expect(await lines()).toEqual(['early 1']);
  expect(logger.lines).toMatchObject([{ fields: { error: expect.stringContaining('timed out') } }]);
});

test('stopping ends the wait for sources, and leaves no timer', async () => {
  const { cache, clock, logger } = cacheOf(() => new Deferred<void>().promise);
  const json = cache.read('json');
  await cache.stop();
  await json;
  expect([clock.pending, logger.lines]).toEqual([0, []]);
});
