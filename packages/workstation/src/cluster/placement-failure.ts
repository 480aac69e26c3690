import type { Evaluation, FailedPlacement } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';

/** Placement metrics by the name of the task group that could not be placed. */
export type PlacementFailures = NonNullable<Evaluation['FailedTGAllocs']>;

type Counts = Readonly<Record<string, number>> | null | undefined;

/** Reasons for placement failures, one paragraph per group, the most common reasons first. */
export const placementFailures = (failed: PlacementFailures, { withCounts = true } = {}): string =>
  sorted(failed)
    .map(([group, metric]) => {
      const count = (metric.CoalescedFailures ?? 0) + 1;
      const failures = withCounts ? ` (failed to place ${count} allocation${count === 1 ? '' : 's'})` : '';
      return `Task Group ${goQuote(group)}${failures}:\n${placementReasons(metric)}`;
    })
    .join('\n\n');

/** Reasons why nodes were filtered or exhausted, one per line. */
export function placementReasons(metric: FailedPlacement): string {
  const { NodesEvaluated, NodesExhausted, NodePool } = metric;
  const lines: string[] = [];
  if (!NodesEvaluated) lines.push('No nodes were eligible for evaluation');
  // The count omits nodes that are out of service, so only the causes distinguish that case from an empty pool.
  const isPoolEmpty = metric.Causes?.some(({ Kind, Nodes }) => Kind === 'pool' || Nodes === 0) ?? true;
  if (metric.NodesInPool === 0 && NodePool && isPoolEmpty) lines.push(`No nodes in node pool ${goQuote(NodePool)}`);
  for (const [datacenter, count] of sorted(metric.NodesAvailable)) {
    if (count === 0) lines.push(`No nodes are available in datacenter ${goQuote(datacenter)}`);
  }
  lines.push(...counted('Class', metric.ClassFiltered, 'excluded by filter'));
  lines.push(...counted('Constraint', metric.ConstraintFiltered, 'excluded by filter'));
  if (NodesExhausted > 0) lines.push(`Resources exhausted on ${nodes(NodesExhausted)}`);
  lines.push(...exhausted('Class', metric.ClassExhausted));
  lines.push(...exhausted('Dimension', metric.DimensionExhausted));
  // Only Nomad Enterprise has quotas, so the field has no type.
  const quotas = Array.isArray(metric.QuotaExhausted) ? metric.QuotaExhausted.map(String) : [];
  lines.push(...quotas.map((dimension) => `Quota limit hit ${goQuote(dimension)}`));
  // Causes of the kind `other` only repeat one of the lines above.
  const causes = (metric.Causes ?? []).filter(({ Kind }) => Kind !== 'other');
  return [...lines.map((line) => `  * ${line}`), ...causes.map(({ Message }) => `  Cause: ${oneLine(Message)}`)].join(
    '\n',
  );
}

/** Nomad always uses the plural. */
const nodes = (count: number): string => `${count} nodes`;

const counted = (what: string, counts: Counts, outcome: string): readonly string[] =>
  sorted(counts)
    .toSorted(([, a], [, b]) => b - a)
    .map(([name, count]) => `${what} ${goQuote(name)}: ${nodes(count)} ${outcome}`);

const exhausted = (what: string, counts: Counts): readonly string[] =>
  sorted(counts)
    .toSorted(([, a], [, b]) => b - a)
    .map(([name, count]) => `${what} ${goQuote(name)} exhausted on ${nodes(count)}`);

const sorted = <T>(map: Readonly<Record<string, T>> | null | undefined): readonly (readonly [string, T])[] =>
  Object.entries(map ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
