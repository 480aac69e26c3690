import type { MetricLabels, MetricPoint } from '@steppe/runtime';

/** Writes a point as lines of the protocol, each with its line end. */
export type Dialect = (point: MetricPoint) => string;

const TYPES = { counter: 'c', gauge: 'g', sample: 'ms' } as const;
/** Labels come from jobs, which must not be able to forge other metrics or tags. */
const SYNTAX = /[\s\p{Cc}:|@#,]/gu;
/** Operators write tags as `key:value`. */
const TAG_SYNTAX = /[\s\p{Cc}|#,]/gu;
/** Datadog cuts tags at this length. */
const MAX_PART = 200;

const escaped = (text: string): string => text.slice(0, MAX_PART).replace(SYNTAX, '_');

/** Without an exponent, which not all servers read. */
const decimal = (value: number): string => String(Number(value.toFixed(6)));

/** Nomad's order of labels, on which the names of plain StatsD depend. All others follow, and the host is last. */
const ORDER = `job task_group alloc_id task namespace eval_type triggered_by
  node_id datacenter node_class node_pool node_status node_scheduling_eligibility`.split(/\s+/);

const rankOf = (key: string): number =>
  ORDER.includes(key) ? ORDER.indexOf(key) : ORDER.length + Number(key === 'host');

/** Gauges share their labels, which are therefore encoded once for each push. */
function labelEncoder(
  encode: (pairs: readonly (readonly [string, string])[]) => string,
): (labels: MetricLabels) => string {
  const known = new WeakMap<MetricLabels, string>();
  return (labels) => {
    let text = known.get(labels);
    if (text === undefined) {
      const sorted = Object.entries(labels).toSorted(([a], [b]) => rankOf(a) - rankOf(b));
      known.set(labels, (text = encode(sorted.map(([key, value]) => [escaped(key), escaped(value)]))));
    }
    return text;
  };
}

const suffixOf = labelEncoder((pairs) => pairs.map(([, value]) => `.${value}`).join(''));

/** Plain StatsD has no labels, so their values become parts of the name. */
export const plainStatsd: Dialect = ({ kind, name, value, labels }) => {
  const path = escaped(name) + suffixOf(labels);
  // A sign would change the gauge instead of setting it.
  const reset = kind === 'gauge' && value < 0 ? `${path}:0|g\n` : '';
  return `${reset}${path}:${decimal(value)}|${TYPES[kind]}\n`;
};

/** @param common - tags of all metrics */
export function dogStatsd(common: readonly string[]): Dialect {
  const fixed = common.filter((tag) => tag !== '').map((tag) => tag.replace(TAG_SYNTAX, '_'));
  const tagsOf = labelEncoder((pairs) => {
    const tags = [...fixed, ...pairs.map(([key, value]) => (value === '' ? key : `${key}:${value}`))];
    return tags.length === 0 ? '' : `|#${tags.join(',')}`;
  });
  return ({ kind, name, value, labels }) => `${escaped(name)}:${decimal(value)}|${TYPES[kind]}${tagsOf(labels)}\n`;
}

/** Fits into an Ethernet frame, also with IPv6. */
const MAX_PACKET_BYTES = 1_400;

/** Joins lines into packets. A longer line gets a packet of its own. */
export function* packetsOf(points: readonly MetricPoint[], dialect: Dialect): Generator<string> {
  let [packet, bytes] = ['', 0];
  for (const point of points) {
    if (!Number.isFinite(point.value)) continue;
    const line = dialect(point);
    const size = Buffer.byteLength(line);
    if (bytes > 0 && bytes + size > MAX_PACKET_BYTES) {
      yield packet;
      [packet, bytes] = ['', 0];
    }
    packet += line;
    bytes += size;
  }
  if (bytes > 0) yield packet;
}
