import { SCHEDULER_TYPES } from '@steppe/domain';
import { readFileSync } from 'node:fs';

export interface DocumentedMetric {
  /** As in JSON, possibly with the placeholder `TYPE`. */
  readonly name: string;
  readonly type: string;
  /** Without `host`. */
  readonly labels: readonly string[];
}

const ROWS: readonly (readonly string[])[] = readFileSync(
  new URL('../../../docs/reference/metrics.md', import.meta.url),
  'utf8',
)
  .split('\n')
  .filter((line) => line.startsWith('| '))
  .map((line) => line.split('|').map((cell) => cell.trim()))
  .map((cells) => cells.slice(1, -1));

const codeIn = (text: string): readonly string[] => [...text.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code);

/** The labels that every series of a set has: not those after a semicolon, nor the values in parentheses. */
function labelSet(name: string): readonly string[] {
  const [, labels = ''] = ROWS.find(([set]) => set === name) ?? [];
  return codeIn(labels.replace(/\(.*?\)|;.*/g, ''));
}

/** The rows of the tables of metrics. */
export const METRIC_ROWS: readonly DocumentedMetric[] = ROWS.filter(([name = '']) => name.startsWith('`nomad.')).map(
  ([name = '', type = '', , labels = '']) => ({
    name: codeIn(name).join(),
    type,
    labels: labels.split(', ').flatMap((label) => (label.startsWith('*') ? labelSet(label) : codeIn(label))),
  }),
);

/** The rows of the table of operations: request, counter and, if there is one, sample. */
export const OPERATION_ROWS: readonly (readonly string[])[] = ROWS.filter(([, counter = '']) =>
  counter.startsWith('`nomad.nomad.rpc.'),
).map((cells) => codeIn(cells.join()));

/** Every metric of docs/reference/metrics.md, by its name in Prometheus. */
export const DOCUMENTED_METRICS: ReadonlyMap<string, DocumentedMetric> = new Map(
  [
    ...METRIC_ROWS,
    ...OPERATION_ROWS.flatMap(([, ...names]) =>
      names.map((name, column) => ({ name, type: column === 0 ? 'counter' : 'sample', labels: [] })),
    ),
  ].flatMap((metric) =>
    SCHEDULER_TYPES.map((type) => [metric.name.replace('TYPE', type).replace(/[.-]/g, '_'), metric] as const),
  ),
);
