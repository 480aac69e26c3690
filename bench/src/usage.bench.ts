import { measureUsageReports, type RegionSize } from './fleet/fleet-runs.js';
import { table } from './statistics.js';

const SIZES: readonly RegionSize[] = [
  { nodes: 500, allocations: 10_000 },
  { nodes: 5_000, allocations: 100_000 },
];

const METHOD =
  'Each row is one minute. The minute without reports comes first, sooner after the placements, so the figures show no cost that is smaller than the difference between two such minutes.';

const whole = (value: number): string => Math.round(value).toLocaleString('en-US');

export async function run(): Promise<string> {
  const rows: string[][] = [];
  for (const size of SIZES) {
    for (const { reporting, msPerSecond, rssMb } of await measureUsageReports(size)) {
      rows.push([
        whole(size.nodes),
        whole(size.allocations),
        whole(reporting),
        `${msPerSecond.toFixed(1)} ms`,
        `${whole(rssMb)} MB`,
      ]);
    }
  }
  const head = ['nodes', 'allocations', 'nodes that report usage', 'CPU of the leader per idle second', 'RSS'];
  return `${table(head, rows)}\n\n${METHOD}`;
}
