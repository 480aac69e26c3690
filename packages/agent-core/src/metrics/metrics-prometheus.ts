import type { CumulativeReading, MetricLabels } from '@steppe/runtime';
import type { GaugeFamily } from './gauge-set.js';
import type { MetricsCollection } from './metrics-collector.js';

export const PROMETHEUS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** The metrics with one name. Their lines are only produced when it is their turn. */
interface Family {
  readonly type: string;
  readonly members: ((name: string) => Iterable<string>)[];
}

/** Encodes the totals since the start in the Prometheus text exposition format, version 0.0.4, line by line. */
export function* encodePrometheus({ gauges, cumulative }: MetricsCollection): Generator<string> {
  const families = new Map<string, Family>();
  const add = (original: string, type: string, lines: Family['members'][number]): void => {
    const name = metricName(original);
    const family = families.get(name) ?? { type, members: [] };
    families.set(name, family);
    family.members.push(lines);
  };
  const labelTexts: string[] = [];
  for (const [original, family] of gauges) add(original, 'gauge', (name) => gaugeLines(name, family, labelTexts));
  for (const { name: original, labels, sum } of cumulative.counters) {
    add(original, 'counter', (name) => [encodeLine(name, encodeLabels(labels), sum)]);
    // Lets the caller yield to the event loop.
    yield '';
  }
  for (const sample of cumulative.samples) {
    add(sample.name, 'summary', (name) => summaryLines(name, sample));
    yield '';
  }
  for (const [name, { type, members }] of [...families].sort(([a], [b]) => (a < b ? -1 : 1))) {
    yield `# HELP ${name} ${name}\n# TYPE ${name} ${type}\n`;
    for (const lines of members) yield* lines(name);
  }
}

/** @param labelTexts - caches the encoded label sets, which many gauges share */
function* gaugeLines(name: string, { labelSets, values }: GaugeFamily, labelTexts: string[]): Generator<string> {
  for (const [at, { id, labels }] of labelSets.entries()) {
    yield encodeLine(name, (labelTexts[id] ??= encodeLabels(labels)), values[at] as number);
  }
}

function* summaryLines(name: string, { labels, count, sum, quantiles = {} }: CumulativeReading): Generator<string> {
  for (const [quantile, value] of Object.entries(quantiles)) {
    yield encodeLine(name, encodeLabels({ ...labels, quantile }), value);
  }
  const text = encodeLabels(labels);
  yield encodeLine(`${name}_sum`, text, sum);
  yield encodeLine(`${name}_count`, text, count);
}

const VALID_NAME = /^[a-zA-Z_:][a-zA-Z0-9_:]*$/;

const metricName = (name: string): string =>
  VALID_NAME.test(name) ? name : name.replace(/[^a-zA-Z0-9_:]/g, '_').replace(/^(\d)/, '_$1');

const encodeLine = (name: string, labels: string, value: number): string => `${name}${labels} ${encodeValue(value)}\n`;

function encodeLabels(labels: MetricLabels): string {
  const pairs = Object.keys(labels)
    .sort()
    .map((key) => `${metricName(key)}="${escapeLabel(labels[key] ?? '')}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

const TO_ESCAPE = /[\\"\n]/;

const escapeLabel = (value: string): string =>
  TO_ESCAPE.test(value) ? value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n') : value;

function encodeValue(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  if (!Number.isFinite(value)) return value > 0 ? '+Inf' : '-Inf';
  return `${value}`;
}
