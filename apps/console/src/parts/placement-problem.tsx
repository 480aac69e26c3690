import type { AllocationMetric } from '@steppe/api';

const counted = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;
const entries = (counts: Readonly<Record<string, number>> | null): readonly (readonly [string, number])[] =>
  Object.entries(counts ?? {});

/** Why a group could not be placed, in sentences. */
function placementReasons(metric: AllocationMetric): readonly string[] {
  const { NodesEvaluated, NodesExhausted, NodesAvailable, NodePool, NodesInPool } = metric;
  if (NodesEvaluated === 0) {
    const where = entries(NodesAvailable).map(([datacenter]) => datacenter);
    return [
      NodesInPool === 0
        ? `No node in the pool "${NodePool}" is ready.`
        : `No node is ready in ${where.length === 0 ? 'the datacenters of the job' : where.join(' or ')}.`,
    ];
  }
  return [
    ...entries(metric.ConstraintFiltered).map(
      ([constraint, count]) => `${counted(count, 'node')} cannot run it: ${constraint}.`,
    ),
    ...entries(metric.ClassFiltered).map(
      ([name, count]) => `${counted(count, 'node')} of the class "${name}" cannot run it.`,
    ),
    ...entries(metric.DimensionExhausted).map(
      ([what, count]) => `${counted(count, 'node')} ${count === 1 ? 'does' : 'do'} not have enough ${what}.`,
    ),
    ...(NodesExhausted > 0 && entries(metric.DimensionExhausted).length === 0
      ? [`Resources are exhausted on ${counted(NodesExhausted, 'node')}.`]
      : []),
  ];
}

interface Problems {
  /** Metrics by group. */
  readonly failed: Readonly<Record<string, AllocationMetric>> | null | undefined;
}

/** Groups that could not be placed, with the reasons. */
export function PlacementProblems({ failed }: Problems) {
  const groups = Object.entries(failed ?? {});
  if (groups.length === 0) return null;
  return (
    <div class="problem" role="status">
      {groups.map(([group, metric]) => (
        <div key={group}>
          <strong>
            Failed to place {counted(metric.CoalescedFailures + 1, 'allocation')} of the group "{group}"
          </strong>
          <ul>
            {placementReasons(metric).map((reason) => (
              <li key={reason}>{reason}</li>
            ))}
          </ul>
        </div>
      ))}
    </div>
  );
}
