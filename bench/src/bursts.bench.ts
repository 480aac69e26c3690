// Measures how fast three servers place many small jobs on simulated nodes, and how long the leader's event loop is delayed meanwhile.
import { prepareBaseline } from './baseline-build.js';
import type { FleetRegionOptions } from './fleet/fleet-region.js';
import { withRegion } from './fleet/fleet-runs.js';
import { measureBurst, WRITERS } from './job-burst.js';
import { JobRegistrar, type JobShape } from './job-registrar.js';
import { agreedLeader } from './server-regions.js';
import { table } from './statistics.js';

interface Workload extends Omit<JobShape, 'count'> {
  readonly nodes: number;
  readonly jobs: number;
}

/** A node has 4,096 MB, so nodes fill up and plans compete for them. */
const WORKLOADS: readonly Workload[] = [
  { nodes: 10, jobs: 1_000, memoryMb: 36, type: 'batch' },
  { nodes: 100, jobs: 1_000, memoryMb: 256, type: 'service' },
  { nodes: 1_000, jobs: 1_000, memoryMb: 1_024, type: 'service' },
  { nodes: 1_000, jobs: 10_000, memoryMb: 256, type: 'service' },
];
/** The baseline takes too long for more. */
const MAX_BASELINE_JOBS = 1_000;
const MEASUREMENTS = [
  'placed per second',
  'accepted per second',
  'CPU time for each, ms',
  'commits for each',
  'p99 delay, ms',
  'longest delay, ms',
  'blocked per second',
  'p99 delay while blocking, ms',
  'longest delay while blocking, ms',
];
const UNPLACEABLE = { jobs: 200, memoryMb: 8_192 };

const measure = ({ nodes, jobs, ...shape }: Workload, options: FleetRegionOptions): Promise<readonly string[]> =>
  withRegion({ ...options, servers: 3 }, async ({ servers, fleet, probe }) => {
    const registrar = new JobRegistrar(servers);
    try {
      await registrar.createToken();
      await fleet.growTo(nodes);
      const { pid } = await agreedLeader(servers);
      const readDelay = async (): Promise<readonly string[]> => {
        const { p99Ms, maxMs } = await probe.readDelay(pid);
        return [p99Ms.toFixed(0), maxMs.toFixed(0)];
      };
      await readDelay();
      registrar.shape = { ...shape, count: 1 };
      const placed = await measureBurst(registrar, jobs, jobs);
      const delay = await readDelay();
      registrar.shape = { ...registrar.shape, memoryMb: UNPLACEABLE.memoryMb };
      const blocked = await measureBurst(registrar, jobs + UNPLACEABLE.jobs, jobs);
      return [
        placed.finishedPerSecond.toFixed(0),
        placed.acceptedPerSecond.toFixed(0),
        placed.cpuMsPerJob.toFixed(1),
        placed.commitsPerJob.toFixed(2),
        ...delay,
        blocked.finishedPerSecond.toFixed(0),
        ...(await readDelay()),
      ];
    } finally {
      registrar.close();
    }
  });

export async function run(): Promise<string> {
  const { commit, main } = prepareBaseline();
  const rows: (readonly string[])[] = [];
  for (const workload of WORKLOADS) {
    const { jobs, type, nodes } = workload;
    const name = `${jobs.toLocaleString('en')} ${type} jobs, ${nodes.toLocaleString('en')} nodes`;
    const ours = await measure(workload, {});
    const theirs = jobs > MAX_BASELINE_JOBS ? [] : await measure(workload, { main });
    process.stderr.write(`${name}: ${ours[0]} placed per second\n`);
    rows.push(...MEASUREMENTS.map((each, at) => [`${name}: ${each}`, ours[at] ?? '', theirs[at] ?? '']));
  }
  return [
    `${WRITERS} writers send jobs of one allocation to three new servers with ACLs and without TLS, and then ${UNPLACEABLE.jobs} that fit on no node. ` +
      "CPU time and commits include the reports of the simulated nodes. A delay is that of the leader's event loop, " +
      `and includes the wait for a core. The baseline is the build of commit \`${commit}\`, which is spared the largest burst.`,
    table(['measurement', 'Steppe', 'baseline'], rows),
  ].join('\n\n');
}
