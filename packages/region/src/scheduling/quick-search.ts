import type { Job } from '@steppe/domain';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';

/** A search that fails reads all nodes and their allocations. */
const MAX_NODES = 200;
const MAX_ALLOCATIONS = 5_000;
/** Each part of a job is checked on each node. */
const MAX_PARTS = 40;
const MAX_OPERAND_LENGTH = 200;

/** Whether the search for a small job's nodes is short enough for the main thread, even if it fails. */
export function isQuickSearch(job: Job | undefined, region: Pick<StateSnapshot, 'count'>): boolean {
  const groups = job?.taskGroups ?? [];
  if (groups.length * region.count(NODES) > MAX_NODES || region.count(ALLOCATIONS) > MAX_ALLOCATIONS) return false;
  if (job === undefined) return true;
  const tasks = groups.flatMap((group) => group.tasks);
  const conditions = [job, ...groups, ...tasks].flatMap(({ constraints, affinities }) => [
    ...constraints,
    ...affinities,
  ]);
  const targets = [job, ...groups].flatMap(({ spreads }) => spreads.flatMap((each) => [each, ...each.targets]));
  const ports = [...groups, ...tasks.map(({ resources }) => resources)]
    .flatMap((each) => each?.networks ?? [])
    .flatMap(({ reservedPorts, dynamicPorts }) => [...reservedPorts, ...dynamicPorts]);
  return (
    [job.datacenters, tasks, conditions, targets, ports].reduce((sum, { length }) => sum + length, 0) <= MAX_PARTS &&
    conditions.every(
      ({ left, operand, right }) => operand !== 'regexp' && left.length + right.length <= MAX_OPERAND_LENGTH,
    )
  );
}
