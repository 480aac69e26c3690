import {
  JOB_SIZE,
  JOBS_PER_BLOCKED,
  JOINING,
  measureHealth,
  QUERIES,
  WINDOW_MS,
  WINDOWS,
  type HealthCosts,
  type HealthRegionSize,
} from './fleet/health-runs.js';
import { table } from './statistics.js';

const SMALL: HealthRegionSize = { nodes: 500, jobs: 50 };
const LARGE: HealthRegionSize = { nodes: 5_000, jobs: 500 };

const whole = (value: number): string => Math.round(value).toLocaleString('en-US');
const milliseconds = (ms: number): string => `${ms < 10 ? ms.toFixed(1) : whole(ms)} ms`;
const nameOf = ({ nodes, jobs }: HealthRegionSize): string =>
  `${whole(nodes)} nodes, ${whole(jobs)} service jobs, ${whole(nodes + jobs * JOB_SIZE)} allocations`;

export async function run(): Promise<string> {
  const small = await measureHealth(SMALL);
  const large = await measureHealth(LARGE);
  const costTable = (title: string, part: keyof HealthCosts): string =>
    table(
      [title, nameOf(SMALL), nameOf(LARGE), 'growth'],
      Array.from(small[part], ([name, smallMs]) => {
        const largeMs = large[part].get(name) ?? Number.NaN;
        return [name, milliseconds(smallMs), milliseconds(largeMs), `${(largeMs / smallMs).toFixed(1)} ×`];
      }),
    );
  return [
    `One server with ACLs, and the simulated nodes of [scale](scale.md). Each service job has ${JOB_SIZE} allocations, one system job runs on ` +
      `every node, and for each ${JOBS_PER_BLOCKED} service jobs another is blocked. All figures are CPU time, because the machine is shared and ` +
      'other load distorts elapsed time. For the server it is that of the event loop, including the heartbeats and pings of the nodes meanwhile. ' +
      'The baselines are `/v1/jobs`, `/v1/job/:id/summary` and `steppe node status`.',
    costTable('`GET`', 'requests'),
    'A first answer is a single sample, and the others are medians. The first answer of `/v1/jobs/health` computes the health of all jobs, which ' +
      'the later ones reuse. A wait is the CPU time that the event loop uses until it answers `/v1/agent/health`.',
    costTable(`one change, with ${QUERIES} blocking queries`, 'changes'),
    `A node reports one allocation as pending or as running again, which changes the health of its job. Each figure is the median of ${WINDOWS} ` +
      `periods of at least ${WINDOW_MS} ms with one change.`,
    costTable('command', 'commands'),
    'Simulated nodes do not serve the Agent API, so the requests of `steppe doctor` to its sample of nodes end in errors.',
    costTable(`a node connects and registers: all threads, mean of the last ${JOINING}`, 'registrations'),
  ].join('\n\n');
}
