import { expect, test } from '@jest/globals';
import { MetricsRegistry, silentLogger, type Metrics } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { encodeJson } from '@steppe/values';
import fc from 'fast-check';
import { MetricsCollector } from './metrics-collector.js';
import { encodeMetrics } from './metrics-json.js';
import { encodePrometheus } from './metrics-prometheus.js';

const OPTIONS = { prefix: 'nomad', labels: { host: 'alder' } };

const values = fc.array(
  fc.record({
    method: fc.constantFrom('setGauge', 'incrCounter', 'addSample'),
    name: fc.constantFrom('a', 'b.c', 'b-d'),
    value: fc.constantFrom(0, 1, -2.5, 1e21, Number.NaN, Number.POSITIVE_INFINITY),
    labels: fc.dictionary(fc.constantFrom('job', 'b'), fc.constantFrom('', 'x', 'a"\\\n', '\u00e9\u{1f600}')),
  }),
  { maxLength: 60, size: 'max' },
);

/** Gauges come from a source, and the rest from the registry. */
function collect(recorded: ReturnType<typeof values.generate>['value']) {
  const clock = new SimClock();
  const reader = new MetricsRegistry(OPTIONS, { clock });
  const gauges = recorded.filter(({ method }) => method === 'setGauge');
  for (const { method, name, value, labels } of recorded)
    if (method !== 'setGauge') reader[method](name, value, labels);
  const setGauges = (metrics: Pick<Metrics, 'setGauge'>): void => {
    for (const { name, value, labels } of gauges) metrics.setGauge(name, value, labels);
  };
  const sources = [{ name: 'test', collect: setGauges }];
  const collector = new MetricsCollector(OPTIONS, { reader, sources, clock, logger: silentLogger });
  const plain = new MetricsRegistry(OPTIONS, { clock });
  setGauges(plain);
  return { collection: collector.collect({ signal: new AbortController().signal }), gauges: plain.latest().gauges };
}

test('JSON in pieces is the text of the plain encoder, with the gauges that a registry would have', async () => {
  await fc.assert(
    fc.asyncProperty(values, fc.boolean(), async (recorded, pretty) => {
      const { collection, gauges } = collect(recorded);
      const text = [...encodeMetrics(await collection, { pretty })].join('');
      const decoded = JSON.parse(text) as { readonly Gauges: readonly { readonly Name: string }[] };
      expect(text).toBe(encodeJson(decoded, { pretty }));
      const names = decoded.Gauges.map(({ Name }) => Name);
      expect(names).toEqual(names.toSorted());
      const expected = gauges.map(({ name, labels, value }) =>
        encodeJson({ Name: name, Labels: labels, Value: value }),
      );
      expect(decoded.Gauges.map((gauge) => encodeJson(gauge)).toSorted()).toEqual(expected.toSorted());
    }),
  );
});

test('the Prometheus format has sorted families, escaped labels and summaries', async () => {
  const { collection } = collect([
    { method: 'addSample', name: 'b.c', value: 1, labels: {} },
    { method: 'setGauge', name: 'b-d', value: Number.POSITIVE_INFINITY, labels: { job: 'a"\\\n' } },
    { method: 'incrCounter', name: 'a', value: 1, labels: {} },
  ]);
  expect([...encodePrometheus(await collection)].join('')).toBe(String.raw`# HELP nomad_a nomad_a
# TYPE nomad_a counter
nomad_a{host="alder"} 1
# HELP nomad_b_c nomad_b_c
# TYPE nomad_b_c summary
nomad_b_c{host="alder",quantile="0.5"} 1
nomad_b_c{host="alder",quantile="0.9"} 1
nomad_b_c{host="alder",quantile="0.99"} 1
nomad_b_c_sum{host="alder"} 1
nomad_b_c_count{host="alder"} 1
# HELP nomad_b_d nomad_b_d
# TYPE nomad_b_d gauge
nomad_b_d{host="alder",job="a\"\\\n"} +Inf
`);
});
