import { isTerminalAllocation, type Job } from '@steppe/domain';
import { cancellations, success } from '../deployments/ended-deployments.js';
import { DESCRIPTIONS } from './descriptions.js';
import { hasGivenUp, isLostWhileStopping } from './disconnect.js';
import { grouped } from './grouped.js';
import { reconcileGroup } from './reconcile-group.js';
import { endOf, type ReconcileInput, type Reconciliation, type StoppedAllocation } from './reconciliation.js';
import { ReplacementHistory } from './replacement-history.js';

/** Reconciles the allocations of a service or batch job with its desired state. */
export function reconcile(input: ReconcileInput): Reconciliation {
  const { job, allocations, deployments } = input;
  const groups = job === undefined || job.stop ? [] : job.taskGroups;
  const byGroup = grouped(allocations, ({ taskGroup }) => taskGroup);
  const changes = groups.map((group) => {
    const own = byGroup.get(group.name) ?? [];
    const ofGroup = { ...input, job: job as Job, group, allocations: own, history: new ReplacementHistory(own) };
    return { name: group.name, ...reconcileGroup(ofGroup) };
  });
  const { current } = deployments;
  const deployed = changes.flatMap(({ name, progress }) =>
    progress === undefined || progress === current?.taskGroups[name] ? [] : [[name, progress] as const],
  );
  const planned = current && { ...current, taskGroups: { ...current.taskGroups, ...Object.fromEntries(deployed) } };
  const stops = changes.flatMap((each) => each.stops);
  const stopped = new Set(stops.map(({ allocation }) => allocation));
  const lost = lostAllocations(input).filter(({ allocation }) => !stopped.has(allocation));
  return {
    stops: [...lost, ...ofRemovedGroups(input), ...stops],
    inPlace: changes.flatMap(({ inPlace }) => inPlace),
    notes: changes.flatMap(({ notes }) => notes),
    wanted: changes.flatMap(({ wanted }) => wanted),
    deployed: Object.fromEntries(deployed),
    deploymentUpdates: cancellations(job, deployments),
    // No evaluation follows the placements of a group outside the deployment, so it cannot wait for those.
    success: changes.every(({ isDone, progress }) => isDone || progress === undefined) ? success(planned) : [],
  };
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
function ofRemovedGroups({ job, allocations, node }: ReconcileInput): readonly StoppedAllocation[] {
  const groups = new Set(job?.stop === false ? job.taskGroups.map(({ name }) => name) : []);
  return allocations
    .filter((each) => !groups.has(each.taskGroup) && !isTerminalAllocation(each))
    .map((allocation) => ({ allocation, stop: endOf(allocation, node) }));
}
