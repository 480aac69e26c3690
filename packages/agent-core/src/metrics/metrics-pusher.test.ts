import { expect, test } from '@jest/globals';
import { MetricsRegistry, type MetricPoint, type MetricSink } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { MetricsCollector } from './metrics-collector.js';
import { MetricsPusher } from './metrics-pusher.js';

async function start(...others: readonly MetricSink[]) {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const options = { prefix: 'nomad', labels: { host: 'a' }, keeps: (name: string) => name !== 'nomad.dropped' };
  const registry = new MetricsRegistry(options, { clock });
  const source = {
    name: 'source',
    collect: (metrics: Pick<MetricsRegistry, 'setGauge'>) => metrics.setGauge('size', 7),
  };
  const collector = new MetricsCollector(options, { reader: registry, sources: [source], clock, logger });
  const points: MetricPoint[] = [];
  const sinks = [...others, { name: 'list', write: (batch: readonly MetricPoint[]) => void points.push(...batch) }];
  const pusher = new MetricsPusher({ intervalMs: 1_000 }, { sinks, registry, collector, clock, logger });
  await pusher.start();
  const taken = (): readonly string[] => points.splice(0).map(({ kind, name, value }) => `${kind} ${name} ${value}`);
  return { clock, logger, registry, pusher, points, taken };
}

test('pushes the increase of counters, each sample and all gauges, and once more at the stop', async () => {
  const { clock, registry, pusher, points, taken } = await start();
  registry.incrCounter('requests', 2);
  for (const value of [3, 4]) registry.addSample('wait', value);
  registry.addSample('dropped', 1);
  await clock.advance(1_000);
  expect(points.map(({ labels }) => labels)).toEqual(points.map(() => ({ host: 'a' })));
  expect(taken()).toEqual([
    'counter nomad.requests 2',
    'sample nomad.wait 3',
    'sample nomad.wait 4',
    'gauge nomad.size 7',
  ]);
  await clock.advance(1_000);
  expect(taken()).toEqual(['gauge nomad.size 7']);
  registry.incrCounter('requests', 5);
  await pusher.stop();
  expect(taken()).toEqual(['counter nomad.requests 5', 'gauge nomad.size 7']);
});

test('sinks that fail or hang get one warning, and hold up neither the others nor the stop', async () => {
  const failing = { name: 'failing', write: () => Promise.reject(new Error('refused')) };
  const hanging = { name: 'hanging', write: () => new Promise<void>(() => undefined) };
  const { clock, logger, pusher, taken } = await start(failing, hanging);
  await clock.advance(20_000);
  expect(taken()).toHaveLength(3);
  expect(logger.lines.map(({ fields }) => fields['sink'])).toEqual(['failing', 'hanging']);
  const stopped = pusher.stop();
  await clock.advance(1_000);
  await stopped;
});
