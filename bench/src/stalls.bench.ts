import { measureWatchedFill, QUERIES, STREAMS } from './fleet/fleet-runs.js';
import { budgetCell, table } from './statistics.js';

const SIZE = { nodes: 5_000, allocations: 100_000 };
const SLOW_MS = 250;

export async function run(): Promise<string> {
  const { healthMs, fillSeconds, expiredNodes, nodeWarnings, failedWatchers, streamedBytes } =
    await measureWatchedFill(SIZE);
  const quantile = (share: number): string => `${healthMs[Math.ceil(share * healthMs.length) - 1]?.toFixed(0)} ms`;
  const slow = healthMs.filter((ms) => ms >= SLOW_MS).length;
  return [
    `The largest region of \`scale\` is filled while ${STREAMS} streams follow all events, and ${QUERIES} blocking queries follow the ` +
      'allocations of jobs and nodes. The readers and the simulated nodes share the cores with the server.',
    table(
      ['while placing', 'result', 'budget'],
      [
        ['median health answer', quantile(0.5), ''],
        ['99th percentile', quantile(0.99), ''],
        ['slowest health answer', quantile(1), ''],
        [`answers of ${SLOW_MS} ms or more`, `${slow} of ${healthMs.length}`, ''],
        ['allocations placed per second', (SIZE.allocations / fillSeconds).toFixed(0), ''],
        ['nodes that expired', `${expiredNodes}`, budgetCell('0', expiredNodes === 0)],
        ['warnings of nodes', `${nodeWarnings}`, ''],
        ['streams and queries that failed', `${failedWatchers}`, ''],
        ['events sent', `${(streamedBytes / 1e9).toFixed(0)} GB`, ''],
      ],
    ),
  ].join('\n\n');
}
