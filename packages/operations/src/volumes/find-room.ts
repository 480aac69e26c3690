// Asks the scheduler whether work would fit on other nodes. It plans copies of the groups without their volumes,
// because those are not there yet.
import type { ApiClient, Constraint, Job, NodeListStub, TaskGroup, TaskGroupInput } from '@steppe/api';
import { isReachable, placementFailures, planJob } from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';

const NODE_ID = '${node.unique.id}';
/** Planning is tried for at most this many nodes. */
const MAX_CANDIDATES = 8;

/** Instances of a group that need a new node. */
export interface Demand {
  readonly job: Job;
  readonly group: TaskGroup;
  readonly count: number;
  /** Whether the instances must run on the node that gets the volumes. */
  readonly followsVolumes: boolean;
  /** The IDs of the nodes that they cannot use. */
  readonly avoided: readonly string[];
}

export const takesWork = (node: NodeListStub): boolean =>
  node.Status === 'ready' && node.SchedulingEligibility === 'eligible' && isReachable(node);

/**
 * Chooses the first of some nodes with which everything fits.
 * @returns that node, or else why the first one does not do
 */
export async function findRoom(
  client: ApiClient,
  demands: readonly Demand[],
  candidates: readonly NodeListStub[],
): Promise<NodeListStub | string> {
  let first: string | undefined;
  for (const node of candidates.slice(0, MAX_CANDIDATES)) {
    const problem = await explainShortage(client, demands, node.ID);
    if (problem === undefined) return node;
    first ??= problem;
  }
  return first ?? 'No other node is ready and eligible.';
}

async function explainShortage(client: ApiClient, all: readonly Demand[], heir: string): Promise<string | undefined> {
  const scopeOf = ({ job }: Demand): string => JSON.stringify([job.NodePool, job.Datacenters]);
  for (const [scope, { job }] of new Map(all.map((demand) => [scopeOf(demand), demand]))) {
    const TaskGroups = all.filter((demand) => scopeOf(demand) === scope).map((demand) => copyOf(demand, heir));
    const { NodePool, Datacenters } = job;
    // With the lowest priority, the plan preempts nothing.
    const copy = { ID: 'steppe.room', Type: 'service', Priority: 1, NodePool, Datacenters, TaskGroups } as const;
    const failed = (await planJob(client, copy)).FailedTGAllocs ?? {};
    if (Object.keys(failed).length > 0) return placementFailures(failed);
  }
  return undefined;
}

function copyOf({ job, group, count, followsVolumes, avoided }: Demand, heir: string): TaskGroupInput {
  const places: readonly Constraint[] = [
    ...avoided.map((RTarget) => ({ LTarget: NODE_ID, Operand: '!=', RTarget })),
    ...(followsVolumes ? [{ LTarget: NODE_ID, Operand: '=', RTarget: heir }] : []),
  ];
  return {
    Name: oneLine(`${job.Namespace}/${job.ID}.${group.Name}`),
    Count: count,
    Constraints: [...(job.Constraints ?? []), ...(group.Constraints ?? []), ...places],
    Networks: group.Networks,
    EphemeralDisk: group.EphemeralDisk,
    Tasks: (group.Tasks ?? []).map(({ Name, Driver, Config, Constraints, Resources, Lifecycle }) => ({
      Name,
      Driver,
      Config,
      Constraints,
      Resources,
      Lifecycle,
    })),
  };
}
