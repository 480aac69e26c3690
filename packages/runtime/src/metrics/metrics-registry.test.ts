import { describe, expect, test } from '@jest/globals';
import type { Clock } from '../clock/clock.js';
import { SystemClock } from '../clock/system-clock.js';
import { MetricsRegistry } from './metrics-registry.js';

function registryAt(time: { ms: number }, options = {}) {
  const clock: Clock = Object.assign(new SystemClock(), { now: () => time.ms });
  return new MetricsRegistry({ prefix: 'nomad', ...options }, { clock });
}

describe('MetricsRegistry', () => {
  test('keeps series apart whose labels are the same object', () => {
    const registry = registryAt({ ms: 0 });
    const frozen = Object.freeze({ route: 'a' });
    for (const name of ['one', 'one', 'two', 'one']) registry.incrCounter(name, 1, frozen);
    const reused = { route: '' };
    for (const route of ['a', 'b']) registry.incrCounter('two', 1, Object.assign(reused, { route }));
    expect(registry.latest().counters.map(({ count }) => count)).toEqual([3, 2, 1]);
  });

  test('shows the current interval only until one is complete', () => {
    const time = { ms: 100_000 };
    const registry = registryAt(time);
    registry.incrCounter('rpc.request');
    expect(registry.latest()).toMatchObject({ startMs: 100_000, counters: [{ name: 'nomad.rpc.request', count: 1 }] });
    time.ms = 110_000;
    registry.incrCounter('rpc.request', 5);
    expect(registry.latest()).toMatchObject({ startMs: 100_000, counters: [{ sum: 1 }] });
    time.ms = 120_000;
    expect(registry.latest()).toMatchObject({ startMs: 110_000, counters: [{ sum: 5 }] });
  });

  test('aggregates samples and separates labels', () => {
    const registry = registryAt({ ms: 0 });
    for (const value of [2, 4, 4, 4, 5, 5, 7, 9]) registry.addSample('latency_seconds', value, { route: 'a' });
    registry.addSample('latency_seconds', 1, { route: 'b' });
    const [a, b] = registry.latest().samples;
    expect(a).toMatchObject({ labels: { route: 'a' }, count: 8, sum: 40, min: 2, max: 9, mean: 5, rate: 4 });
    expect(a?.stddev).toBeCloseTo(2.138, 3);
    expect(b).toMatchObject({ labels: { route: 'b' }, count: 1, stddev: 0 });
  });

  test('adds the common labels to all metrics', () => {
    const registry = registryAt({ ms: 0 }, { labels: { host: 'alder' } });
    registry.setGauge('g', 1, { cpu: '0' });
    registry.incrCounter('c');
    registry.addSample('s', 1);
    const { gauges, counters, samples } = registry.cumulative();
    expect(gauges).toEqual([{ name: 'nomad.g', labels: { host: 'alder', cpu: '0' }, value: 1 }]);
    expect([...counters, ...samples].map(({ labels }) => labels)).toEqual([{ host: 'alder' }, { host: 'alder' }]);
    expect(registry.latest().samples).toMatchObject([{ labels: { host: 'alder' } }]);
  });

  test('calculates quantiles of the last two intervals, whatever the number of values', () => {
    const time = { ms: 0 };
    const registry = registryAt(time);
    const quantiles = () => registry.cumulative().samples[0]?.quantiles;
    for (let i = 1; i <= 100; i += 1) registry.addSample('few', i);
    expect(quantiles()).toEqual({ 0.5: 50, 0.9: 90, 0.99: 99 });
    time.ms = 30_000;
    expect(quantiles()).toEqual({ 0.5: Number.NaN, 0.9: Number.NaN, 0.99: Number.NaN });
    for (let i = 1; i <= 100_000; i += 1) registry.addSample('few', i);
    expect(quantiles()?.['0.9']).toBeGreaterThan(89_000);
    expect(quantiles()?.['0.9']).toBeLessThan(91_000);
  });

  test('returns gauges that were set in earlier intervals', () => {
    const time = { ms: 0 };
    const registry = registryAt(time);
    registry.setGauge('servers', 3);
    time.ms = 100_000;
    expect(registry.latest().gauges).toEqual([{ name: 'nomad.servers', labels: {}, value: 3 }]);
  });

  test('replaces series without recent values when there are too many', () => {
    const time = { ms: 0 };
    const registry = registryAt(time, { maxSeries: 2, retainedIntervals: 2 });
    const ids = () => registry.cumulative().counters.map(({ labels }) => labels['id']);
    for (const id of ['old', 'kept']) registry.incrCounter('c', 1, { id });
    for (const at of [10_000, 20_000]) {
      time.ms = at;
      registry.incrCounter('c', 1, { id: 'kept' });
    }
    registry.incrCounter('c', 1, { id: 'new' });
    expect(ids()).toEqual(['kept', 'new']);
  });

  test('removes series with a transient label after a minute without a value', () => {
    const time = { ms: 0 };
    const registry = registryAt(time, { transientLabels: ['job'] });
    const record = (labels: Record<string, string>): void => {
      registry.setGauge('g', 1, labels);
      registry.incrCounter('c', 1, labels);
      registry.addSample('s', 1, labels);
    };
    const kept = () => {
      const { gauges, counters, samples } = registry.cumulative();
      return [gauges, counters, samples].map((kind) => kind.flatMap(({ labels }) => Object.values(labels)).join());
    };
    for (const labels of [{ route: 'stable' }, { job: 'gone' }, { job: 'busy' }]) record(labels);
    time.ms = 69_999;
    record({ job: 'busy' });
    expect(kept()).toEqual(Array(3).fill('stable,gone,busy'));
    time.ms = 70_000;
    expect(kept()).toEqual(Array(3).fill('stable,busy'));
  });

  test('series with a transient label leave room for the others', () => {
    const registry = registryAt({ ms: 0 }, { transientLabels: ['job'], maxSeries: 4 });
    for (const job of ['a', 'b', 'c', 'd', 'a']) registry.addSample('s', 1, { job });
    registry.addSample('s', 1, { route: 'r' });
    expect(registry.cumulative().samples.map(({ labels, count }) => [labels, count])).toEqual([
      [{ job: 'a' }, 2],
      [{ job: 'b' }, 1],
      [{ route: 'r' }, 1],
    ]);
  });

  test('gauges keep their last value and contain the gauge prefix', () => {
    const registry = registryAt({ ms: 0 }, { gaugePrefix: 'host1' });
    registry.setGauge('runtime.alloc_bytes', 1);
    registry.setGauge('runtime.alloc_bytes', 2);
    expect(registry.latest().gauges).toEqual([{ name: 'nomad.host1.runtime.alloc_bytes', labels: {}, value: 2 }]);
  });

  test('totals continue across intervals', () => {
    const time = { ms: 0 };
    const registry = registryAt(time);
    for (let i = 0; i < 100; i += 1) {
      registry.incrCounter('c', 2);
      time.ms += 10_000;
    }
    expect(registry.cumulative().counters).toEqual([{ name: 'nomad.c', labels: {}, count: 100, sum: 200 }]);
  });

  test('drops series beyond the limit, and continues to count known ones', () => {
    const registry = registryAt({ ms: 0 }, { maxSeries: 2 });
    for (const id of ['1', '2', '3', '1']) registry.incrCounter('c', 1, { id });
    expect(registry.cumulative().counters.map(({ labels, count }) => [labels['id'], count])).toEqual([
      ['1', 2],
      ['2', 1],
    ]);
  });
});
