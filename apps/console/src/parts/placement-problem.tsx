import { shortened } from '../data/message-text.js';
import { counted } from '../data/units.js';
import { causesOf, countsOf, type Placement } from './placement-reasons.js';

const OPEN_GROUPS = 3;
const MAX_GROUPS = 50;

const list = (reasons: readonly string[]) => (
  <ul>
    {reasons.map((reason, index) => (
      <li key={index}>{reason}</li>
    ))}
  </ul>
);

function group([name, placement]: readonly [string, Placement]) {
  const { CoalescedFailures = 0, NodesEvaluated = 0, NodesFiltered = 0, NodesExhausted = 0 } = placement;
  const causes = causesOf(placement);
  return (
    <div key={name}>
      Task group <strong>{shortened(name, 128)}</strong>: {counted(CoalescedFailures + 1, 'allocation')} unplaced
      {list(causes.length > 0 ? causes : countsOf(placement))}
      {causes.length === 0 || NodesEvaluated === 0 ? null : (
        <details>
          <summary>
            {counted(NodesEvaluated, 'node')} evaluated, {NodesFiltered} filtered, {NodesExhausted} exhausted
          </summary>
          {list(countsOf(placement))}
        </details>
      )}
    </div>
  );
}

interface Problems {
  /** Metrics by task group. */
  readonly failed: Readonly<Record<string, Placement>> | null | undefined;
}

/** Task groups that could not be placed, with the causes. It has no box, so that it fits into a `Callout`. */
export function PlacementProblems({ failed }: Problems) {
  const groups = Object.entries(failed ?? {});
  if (groups.length === 0) return null;
  return (
    <div class="placement">
      {groups.slice(0, OPEN_GROUPS).map(group)}
      {groups.length <= OPEN_GROUPS ? null : (
        <details>
          <summary>{counted(groups.length - OPEN_GROUPS, 'more task group')}</summary>
          {groups.slice(OPEN_GROUPS, MAX_GROUPS).map(group)}
          {groups.length > MAX_GROUPS ? <p>Only the first {MAX_GROUPS} are shown.</p> : null}
        </details>
      )}
    </div>
  );
}
