import { prepareBaseline } from './baseline-build.js';
import type { FleetRegionOptions } from './fleet/fleet-region.js';
import {
  JOB_SIZE,
  measureCosts,
  measureReplicatedFill,
  type RegionCosts,
  type RegionSize,
} from './fleet/fleet-runs.js';
import { budgetCell, table } from './statistics.js';

const SMALL: RegionSize = { nodes: 100, allocations: 1_000 };
const LARGE: RegionSize = { nodes: 5_000, allocations: 100_000 };
/** Smaller, because three servers and their etcd members share the cores. */
const REPLICATED: RegionSize = { nodes: 1_000, allocations: 20_000 };

type Measured = RegionSize & RegionCosts;

const whole = (value: number): string => Math.round(value).toLocaleString('en-US');
const nameOf = ({ nodes, allocations }: RegionSize): string =>
  `${whole(nodes)} nodes, ${whole(allocations)} allocations`;
const fillRate = ({ allocations, fillMs }: Measured): number => allocations / (fillMs / 1_000);
const nodeKb = ({ connectedMb, emptyMb, nodes }: Measured): number => (1_000 * (connectedMb - emptyMb)) / nodes;
const measured = async (size: RegionSize, options?: FleetRegionOptions): Promise<Measured> => ({
  ...size,
  ...(await measureCosts(size, options)),
});

function costTable(small: Measured, large: Measured, baseline: Measured): string {
  const row = (name: string, text: (each: Measured) => string, budget = ''): readonly string[] => [
    name,
    ...[small, large, baseline].map(text),
    budget,
  ];
  const growth = ({ smallJobMs }: Measured): number => smallJobMs / small.smallJobMs;
  return table(
    ['one server', ...[small, large].map(nameOf), 'the same on the baseline', 'budget'],
    [
      row(
        'CPU for a job of one allocation',
        (each) => `${each.smallJobMs.toFixed(1)} ms (${growth(each).toFixed(2)} ×)`,
        budgetCell('≤ 1.5 ×', growth(large) <= 1.5),
      ),
      row('allocations placed per second of CPU', (each) => whole(fillRate(each))),
      row('allocations placed per second', (each) => whole(each.allocations / each.fillSeconds)),
      row('CPU for connecting a node', (each) => `${(each.connectMs / each.nodes).toFixed(1)} ms`),
      row('CPU per idle second', (each) => `${whole(each.idleMsPerSecond)} ms`),
      row('RSS without nodes', (each) => `${whole(each.emptyMb)} MB`),
      row('RSS with the nodes', (each) => `${whole(each.connectedMb)} MB`),
      row('RSS with the allocations, 20 s later', (each) => `${whole(each.filledMb)} MB`),
      row('RSS for each node', (each) => `${whole(nodeKb(each))} kB`),
      row('live heap for each allocation', (each) => `${each.allocationKb.toFixed(2)} kB`),
      row('highest RSS', (each) => `${whole(each.peakMb)} MB`),
    ],
  );
}

export async function run(): Promise<string> {
  const { commit, main } = prepareBaseline();
  const costs = costTable(await measured(SMALL), await measured(LARGE), await measured(LARGE, { main }));
  const replicated = await measureReplicatedFill(REPLICATED);
  return [
    'Simulated nodes use the session, connections and RPC of a client agent, with a client key and without TLS. ACLs are on. ' +
      `Each allocation is scheduled, in a service job of ${JOB_SIZE} without a deployment, and counts once its node's report that it ` +
      'runs is stored. Its task uses no identity token. CPU is that of all threads of the server; for a job of one allocation, ' +
      'without the idle rate. The simulator shares the cores, and has the lowest priority beside one server. ' +
      'The live heap is that of all threads with their buffers, after forced collections. ' +
      `Nomad does not speak this RPC, so the baseline is the build of commit \`${commit}\`.`,
    costs,
    table(
      [`three servers, ${nameOf(REPLICATED)}`, 'result'],
      [
        [
          'allocations placed per second of CPU of the busiest, with its etcd',
          whole(REPLICATED.allocations / (replicated.busiestMs / 1_000)),
        ],
        ['nodes on each', replicated.nodesByServer.map(whole).join('; ')],
      ],
    ),
  ].join('\n\n');
}
