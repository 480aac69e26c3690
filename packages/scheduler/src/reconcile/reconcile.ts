import type { Allocation, Job } from '@steppe/domain';
import { isCanarying, isTerminalAllocation, UPDATE_AFTER, updateOrder } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { cancellations, success } from '../deployments/ended-deployments.js';
import { rollingUpdate } from '../deployments/group-progress.js';
import { DESCRIPTIONS } from './descriptions.js';
import { hasGivenUp, isLostWhileStopping, nodeVerdict } from './disconnect.js';
import { reconcileGroup, type GroupChanges } from './reconcile-group.js';
import { endOf, type ReconcileInput, type Reconciliation, type StoppedAllocation } from './reconciliation.js';
import { ReplacementHistory } from './replacement-history.js';

/** Reconciles the allocations of a service or batch job with its desired state. */
export function reconcile(input: ReconcileInput): Reconciliation {
  const { job, deployments } = input;
  const groups = job?.stop === false ? reconcileGroups(job, input) : new Map<string, GroupOutcome>();
  const changes = job?.taskGroups.flatMap(({ name }) => groups.get(name) ?? []) ?? [];
  const { current } = deployments;
  const deployed = changes.flatMap(({ name, progress }) =>
    progress === undefined || progress === current?.taskGroups[name] ? [] : [[name, progress] as const],
  );
  const planned = current && { ...current, taskGroups: { ...current.taskGroups, ...Object.fromEntries(deployed) } };
  const stops = changes.flatMap((each) => each.stops);
  const stopped = new Set(stops.map(({ allocation }) => allocation));
  const lost = lostAllocations(input).filter(({ allocation }) => !stopped.has(allocation));
  return {
    stops: [...lost, ...ofRemovedGroups(input, groups), ...stops],
    inPlace: changes.flatMap(({ inPlace }) => inPlace),
    notes: changes.flatMap(({ notes }) => notes),
    wanted: changes.flatMap(({ wanted }) => wanted),
    deployed: Object.fromEntries(deployed),
    deploymentUpdates: cancellations(job, deployments),
    // No evaluation follows the placements of a group outside the deployment, so it cannot wait for those.
    success: changes.every(({ isDone, isDeployed }) => isDone || !isDeployed) ? success(planned) : [],
    hasWaitingGroup: changes.some(({ isWaiting }) => isWaiting),
  };
}

interface GroupOutcome extends GroupChanges {
  readonly name: string;
  readonly isWaiting: boolean;
  /** Whether it takes part in the deployment, or will once that is resumed. */
  readonly isDeployed: boolean;
}

type GroupOutcomes = ReadonlyMap<string, GroupOutcome>;

/** Reconciles each group after the one for whose canaries it waits. */
function reconcileGroups(job: Job, input: ReconcileInput): GroupOutcomes {
  const { current } = input.deployments;
  const byGroup = groupBy(input.allocations, ({ taskGroup }) => taskGroup);
  const order = updateOrder(job);
  const outcomes = new Map<string, GroupOutcome>();
  for (const group of [...job.taskGroups.filter((each) => !order.has(each)), ...order.keys()]) {
    const { name } = group;
    const allocations = byGroup.get(name) ?? [];
    // A group that has joined the deployment goes on, because its deadline runs.
    const isWaiting = holdsBack(order.get(group), outcomes) && current?.taskGroups[name] === undefined;
    const history = new ReplacementHistory(allocations);
    const changes = reconcileGroup({ ...input, job, group, allocations, history, isWaiting });
    const joinsLater = order.has(group) && current?.status === 'paused' && rollingUpdate(job, group) !== undefined;
    outcomes.set(name, { ...changes, name, isWaiting, isDeployed: changes.progress !== undefined || joinsLater });
  }
  return outcomes;
}

function holdsBack(name: string | undefined, groups: GroupOutcomes): boolean {
  const group = name === undefined ? undefined : groups.get(name);
  return group !== undefined && (group.isWaiting || isCanarying(group.progress));
}

/** Allocations that have been stopped by the servers, but whose node is gone. */
const lostAllocations = ({ job, allocations, node }: ReconcileInput): readonly StoppedAllocation[] =>
  allocations
    .filter((each) => isLostWhileStopping(each, node(each.nodeId)))
    .map((allocation) => {
      // The description is the only record that a drain has ended the work for good.
      const desiredDescription = job && hasGivenUp(allocation, job) ? DESCRIPTIONS.tainted : DESCRIPTIONS.lost;
      return { allocation, stop: { desiredDescription, clientStatus: 'lost' } };
    });

/** Allocations of groups that the job no longer has, or all if it has ended. */
function ofRemovedGroups(input: ReconcileInput, groups: GroupOutcomes): readonly StoppedAllocation[] {
  const { allocations, node, jobOf, nowMs } = input;
  const hasCanaries = [...groups.values()].some(({ progress }) => isCanarying(progress));
  const waits = (each: Allocation): boolean =>
    hasCanaries &&
    nodeVerdict(each, node(each.nodeId), undefined, nowMs) === 'stays' &&
    holdsBack(jobOf(each)?.taskGroups.find(({ name }) => name === each.taskGroup)?.meta[UPDATE_AFTER], groups);
  return allocations
    .filter((each) => !groups.has(each.taskGroup) && !isTerminalAllocation(each) && !waits(each))
    .map((allocation) => ({ allocation, stop: endOf(allocation, node) }));
}
