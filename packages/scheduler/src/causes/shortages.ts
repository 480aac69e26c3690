import type { Allocation, Node } from '@steppe/domain';
import { allPortsOf, type PlacementCause } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import type { ProposedOnNode } from '../placement/placement-context.js';
import { capacityOf, type Usage } from '../resources/node-fit.js';
import { causeOf, clipped, counted, quoted } from './wording.js';

/** A feasible node that cannot take an allocation, as it was at that moment. */
export interface FullNode {
  readonly node: Node;
  /** The first exhausted dimension, as named by Nomad. */
  readonly dimension: string;
  readonly asked: Usage;
  readonly proposed: ProposedOnNode;
}

interface Resource {
  readonly kind: string;
  readonly amount: (value: number) => string;
  readonly asked: (full: FullNode) => number;
  readonly free: (full: FullNode) => number;
}

const capacity = (kind: string, key: 'cpuShares' | 'memoryMb' | 'diskMb', unit: string): Resource => ({
  kind,
  amount: (value) => `${value} ${unit}`,
  asked: ({ asked }) => asked[key],
  free: ({ node, proposed }) => capacityOf(node)[key] - proposed.used[key],
});

const RESOURCES: readonly Resource[] = [
  {
    kind: 'cores',
    amount: (value) => counted(value, 'core'),
    asked: ({ asked }) => asked.reservedCores,
    free: freeCores,
  },
  capacity('cpu', 'cpuShares', 'MHz'),
  capacity('memory', 'memoryMb', 'MB'),
  capacity('disk', 'diskMb', 'MB'),
];

/** Number of ports whose holders are named. */
const MAX_PORTS = 3;
/** Number of nodes on which the holder of a port is looked for. */
const MAX_SEARCHED_NODES = 100;
const COLLISION = /^network: reserved port collision (.*)=(\d+)$/s;

/** Explains why feasible nodes are exhausted. Unlike the metrics, it names every resource that a node is short of. */
export function shortageCauses(full: readonly FullNode[], namespace: string): readonly PlacementCause[] {
  const resources = RESOURCES.flatMap((resource) => resourceCause(resource, full) ?? []);
  const others = [...groupBy(full, ({ dimension }) => dimension)]
    .filter(([dimension]) => !resources.some(({ kind }) => kind === dimension))
    .toSorted(([, a], [, b]) => b.length - a.length)
    .slice(0, MAX_PORTS)
    .map(([dimension, some]) => portCause(dimension, some, namespace) ?? limitCause(dimension, some));
  // The first cause is the job's reason, so it is the one that rules out the most nodes.
  return [...others, ...resources].toSorted((a, b) => b.nodes - a.nodes);
}

function resourceCause({ kind, amount, asked, free }: Resource, full: readonly FullNode[]): PlacementCause | undefined {
  const short = full.filter((each) => asked(each) > Math.max(0, free(each)));
  if (short.length === 0) return undefined;
  const best = short.reduce((a, b) => (free(b) > free(a) ? b : a));
  const nodes = counted(full.length, 'feasible node');
  const where = short.length === full.length ? nodes : `${short.length} of ${nodes}`;
  const amounts = `${amount(asked(best))} asked, at most ${amount(Math.max(0, free(best)))} free`;
  const message = `Not enough ${kind === 'cpu' ? 'CPU' : kind} on ${where}: ${amounts}`;
  return causeOf(kind, short.length, message, `${message} (on ${quoted(best.node.name)})`);
}

/** One core stays unreserved as long as any task shares cores. */
function freeCores({ node: { resources }, asked, proposed: { used } }: FullNode): number {
  const { reservableCores = [], totalCores, disabledCores = [] } = resources;
  const shared = used.sharingTasks + asked.sharingTasks > 0 ? 1 : 0;
  return Math.min(reservableCores.length, totalCores - disabledCores.length - shared) - used.reservedCores;
}

function limitCause(dimension: string, { length }: readonly FullNode[]): PlacementCause {
  const where = counted(length, 'feasible node');
  switch (dimension) {
    case 'max allocation exceeded':
      return causeOf('allocations', length, `The limit node_max_allocs is reached on ${where}`);
    case 'cores':
      return causeOf('cores', length, `Other tasks have reserved all cores on ${where}`);
    case 'network: dynamic port selection failed':
      return causeOf('port', length, `No dynamic port is free on ${where}`);
    default:
      return causeOf('other', length, `${quoted(dimension)} on ${where}`);
  }
}

/** Names one holder of a static port, preferably in the job's own namespace. */
function portCause(dimension: string, full: readonly FullNode[], namespace: string): PlacementCause | undefined {
  const [, label = '', port] = COLLISION.exec(dimension) ?? [];
  if (port === undefined) return undefined;
  const holds = ({ allocatedResources }: Allocation): boolean =>
    allocatedResources !== undefined && allPortsOf(allocatedResources).some(({ value }) => value === Number(port));
  // Sorted, so that each attempt names the same holder, and a blocked evaluation is not written again.
  const holders = full
    .toSorted((a, b) => (a.node.id < b.node.id ? -1 : 1))
    .slice(0, MAX_SEARCHED_NODES)
    .flatMap(({ node, proposed }) => proposed.allocations.filter(holds).map((holder) => ({ node, holder })));
  const found = holders.find(({ holder }) => holder.namespace === namespace) ?? holders[0];
  const lead = `Port ${port} (${quoted(label)}) is taken on ${counted(full.length, 'feasible node')}`;
  const isKept = ({ proposed }: FullNode): boolean => proposed.hold?.ports.includes(Number(port)) === true;
  if (found === undefined ? full.some(isKept) : full.every(isKept))
    return causeOf('port', full.length, `${lead}: it is kept for the ingress`);
  if (found === undefined) {
    const name = quoted(full[0]?.node.name ?? '');
    return causeOf(
      'port',
      full.length,
      `${lead}: the node reserves it`,
      `${lead}: node ${name} reserves it in its configuration`,
    );
  }
  const { node, holder } = found;
  const isOwn = holder.namespace === namespace;
  const job = `job ${quoted(holder.jobId)}${isOwn ? '' : ` of namespace ${quoted(holder.namespace)}`}`;
  const onNode = `on node ${quoted(node.name)}`;
  // The allocation may be a part of a plan that is never committed.
  const allocation = holder.createIndex === 0 ? 'a new allocation' : `allocation ${holder.id.slice(0, 8)}`;
  const message = `${lead}: a job of ${isOwn ? 'this' : 'another'} namespace holds it`;
  return {
    ...causeOf('port', full.length, message),
    details: [
      {
        message: clipped(`${lead}: ${job} holds it with ${allocation} ${onNode}`),
        isAboutNodes: false,
        namespace: holder.namespace,
      },
      { message: clipped(`${message} ${onNode}`), isAboutNodes: true, namespace: '' },
    ],
  };
}
