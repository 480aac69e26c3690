import type { AggregateReading } from '@steppe/runtime';
import { encodeJson } from '@steppe/values';
import type { MetricsCollection } from './metrics-collector.js';

/** Encodes one interval of metrics for `GET /v1/metrics`, in small pieces of the text that `encodeJson` would return. */
export function* encodeMetrics(
  { gauges, latest: { startMs, counters, samples } }: MetricsCollection,
  { pretty }: { readonly pretty: boolean },
): Generator<string> {
  const lists = {
    Counters: encodeAggregates(counters, pretty),
    Gauges: encodeGauges(gauges, pretty),
    Points: [],
    PrecisionGauges: [],
    Samples: encodeAggregates(samples, pretty),
  };
  const [lineEnd, field, item, colon] = pretty ? ['\n', '\n    ', ITEM_INDENT, ': '] : ['', '', '', ':'];
  yield '{';
  for (const [name, items] of Object.entries<Iterable<string>>(lists)) {
    yield `${field}"${name}"${colon}[`;
    let comma = '';
    for (const text of items) {
      yield comma + item + text;
      comma = ',';
    }
    yield comma === '' ? '],' : `${field}],`;
  }
  const timestamp = `${new Date(startMs).toISOString().slice(0, 19).replace('T', ' ')} +0000 UTC`;
  yield `${field}"Timestamp"${colon}"${timestamp}"${lineEnd}}${lineEnd}`;
}

const ITEM_INDENT = '\n        ';
const FIELD_INDENT = '\n            ';

const encodeIndented = (value: object, indent: string): string =>
  encodeJson(value, { pretty: true }).trimEnd().split('\n').join(indent);

/** Encodes each name and each set of labels only once. */
function* encodeGauges(gauges: MetricsCollection['gauges'], pretty: boolean): Generator<string> {
  const [field, end, colon] = pretty ? [FIELD_INDENT, ITEM_INDENT, ': '] : ['', '', ':'];
  const prettyLabels: string[] = [];
  for (const [name, { labelSets, values }] of [...gauges].sort(([a], [b]) => compare(a, b))) {
    const head = `{${field}"Labels"${colon}`;
    const middle = [',', field, '"Name"', colon, encodeJson(name), ',', field, '"Value"', colon].join('');
    for (const [at, { id, labels, json }] of labelSets.entries()) {
      const text = pretty ? (prettyLabels[id] ??= encodeIndented(labels, FIELD_INDENT)) : json;
      yield `${head}${text}${middle}${Number.isFinite(values[at]) ? values[at] : 'null'}${end}}`;
    }
  }
}

function* encodeAggregates(readings: readonly AggregateReading[], pretty: boolean): Generator<string> {
  for (const reading of readings.toSorted((a, b) => compare(a.name, b.name))) {
    const item = encodeAggregate(reading);
    yield pretty ? encodeIndented(item, ITEM_INDENT) : encodeJson(item);
  }
}

const encodeAggregate = ({ name, labels, count, rate, sum, min, max, mean, stddev }: AggregateReading) => ({
  Count: count,
  Labels: labels,
  Max: max,
  Mean: mean,
  Min: min,
  Name: name,
  Rate: rate,
  Stddev: stddev,
  Sum: sum,
});

const compare = (a: string, b: string): number => (a < b ? -1 : Number(a > b));
