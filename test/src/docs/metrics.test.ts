import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DOCUMENTED_METRICS, METRIC_ROWS, OPERATION_ROWS } from './metrics-page.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const captures = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, capture = '']) => capture);

/** The tables of metrics are not exported, so the test reads their source. */
const sources = readdirSync(join(root, 'packages'))
  .flatMap((name) =>
    readdirSync(join(root, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' }).map((file) =>
      join('packages', name, 'src', file),
    ),
  )
  .filter((path) => path.endsWith('.ts') && !/\.(?:test|prop|sim)\.ts$|\/(?:testing|simulation)\//.test(path))
  .map(read)
  .join('\n');

/** Names that the source completes at run time, each with its forms on the page. */
const COMPOSED: Readonly<Record<string, readonly string[]>> = {
  'nomad.job_status': ['pending', 'running', 'dead'].map((status) => `nomad.job_status.${status}`),
  'nomad.job_summary': ['queued', 'starting', 'running', 'complete', 'failed', 'lost', 'unknown'].map(
    (status) => `nomad.job_summary.${status}`,
  ),
  'nomad.worker.invoke_scheduler': ['nomad.worker.invoke_scheduler', 'nomad.worker.invoke_scheduler_TYPE'],
};

test('the reference lists exactly the metrics of the source', () => {
  const inTables = captures(sources, /^export const \w+_METRICS = \{$([^]*?)^\} as const;$/gm).flatMap((table) =>
    captures(table, /^ {2}\w+: '(.+)',$/gm),
  );
  const inCalls = captures(sources, /\.(?:incrCounter|setGauge|addSample)\(\s*['`]([a-z][^'`]*)['`]/g);
  const names = [...inTables, ...inCalls]
    .flatMap((name) => COMPOSED[name] ?? [name.replace(/\$\{type\}/, 'TYPE')])
    .map((name) => `nomad.${name}`);
  expect(METRIC_ROWS.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
});

test('the reference lists exactly the measured operations', () => {
  const operations = [...sources.matchAll(/'(.+)': \{\s+rate: '(.+?)'(?:,\s+timer: '(.+?)')?/g)].map(
    ([, request, rate, timer]) => [
      request,
      `nomad.nomad.rpc.${rate}`,
      ...(timer === undefined ? [] : [`nomad.nomad.${timer}`]),
    ],
  );
  expect(operations).not.toEqual([]);
  expect(OPERATION_ROWS).toEqual(operations);
});

test('the alert rules name only documented metrics', () => {
  const names = captures(read('examples/prometheus/alerts.yml'), /\b(nomad_\w+)/g);
  expect(names).not.toEqual([]);
  expect(names.filter((name) => !DOCUMENTED_METRICS.has(name))).toEqual([]);
});

test('the guide to monitoring lists every alert', () => {
  expect(captures(read('docs/operating/monitoring.md'), /^\| `(Steppe\w+)`/gm)).toEqual(
    captures(read('examples/prometheus/alerts.yml'), /- alert: (\w+)/g),
  );
});
