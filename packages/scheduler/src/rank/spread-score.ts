import type { Job, Node, TaskGroup } from '@steppe/domain';
import type { Spread } from '@steppe/domain/internal';
import { resolveTarget } from '../feasibility/target.js';
import type { PlacementContext } from '../placement/placement-context.js';

interface Distribution {
  readonly spread: Spread;
  readonly weight: number;
  readonly used: ReadonlyMap<string, number>;
  /** Lowest count among the values in use. */
  readonly least: number;
  readonly most: number;
}

/** A node's values for the spread attributes of a group. Nodes with the same values can share an object. */
export interface SpreadValues {
  /** Values of the spreads' attributes. */
  readonly values: readonly (string | undefined)[];
  /** The newest score, and the instance that calculated it. */
  known: { readonly score: number; readonly by: SpreadScore } | undefined;
}

const spreadsOf = (job: Job, group: TaskGroup): readonly Spread[] => [...group.spreads, ...job.spreads];

export const spreadValues = (node: Node, job: Job, group: TaskGroup): SpreadValues => ({
  values: spreadsOf(job, group).map(({ attribute }) => resolveTarget(attribute, node)),
  known: undefined,
});

/** Scores how well a node fits the distribution that a group's `spread` blocks specify. */
export class SpreadScore {
  readonly #distributions: readonly Distribution[];
  readonly #count: number;
  /** Score of nodes whose target share is 0: the lowest score so far. */
  #lowest = -1;

  /** Uses the context's current allocations, so each placement needs a new instance. */
  constructor(job: Job, group: TaskGroup, context: PlacementContext) {
    const spreads = spreadsOf(job, group);
    const total = spreads.reduce((sum, { weight }) => sum + weight, 0);
    this.#count = group.count ?? 1;
    this.#distributions = spreads.map((spread) => {
      const used = context.spreadBy(spread.attribute, group.name);
      let least = Number.POSITIVE_INFINITY;
      let most = Number.NEGATIVE_INFINITY;
      for (const count of used.values()) {
        if (count < least) least = count;
        if (count > most) most = count;
      }
      return { spread, weight: spread.weight / total, used, least, most };
    });
  }

  of(place: SpreadValues): number {
    const { known } = place;
    if (known?.by === this) return known.score;
    let score = 0;
    let isLasting = true;
    for (const [i, distribution] of this.#distributions.entries()) {
      const boost = this.#boost(distribution, place.values[i]);
      // The lowest score depends on the nodes scored before.
      if (boost === undefined) isLasting = false;
      score += boost ?? this.#lowest;
    }
    if (isLasting) place.known = { score, by: this };
    return score;
  }

  /** Returns `undefined` for a target share of 0. */
  #boost(distribution: Distribution, value: string | undefined): number | undefined {
    if (value === undefined) return -1;
    const { spread, used, least, most } = distribution;
    if (spread.targets.length === 0) return used.size === 0 ? 0 : evenBoost(used.get(value) ?? 0, least, most);
    const share = shareOf(spread, value);
    if (share === undefined) return -1;
    const desired = (share / 100) * this.#count;
    return desired === 0 ? undefined : this.#targetBoost(distribution, value, desired);
  }

  #targetBoost({ used, weight }: Distribution, value: string, desired: number): number {
    const boost = ((desired - ((used.get(value) ?? 0) + 1)) / desired) * weight;
    this.#lowest = Math.min(this.#lowest, boost);
    return boost;
  }
}

/** Target percentage of a value. Values without a target share the remainder; `undefined` if nothing remains. */
function shareOf({ targets }: Spread, value: string): number | undefined {
  const named = targets.find((target) => target.value === value);
  if (named !== undefined) return named.percent;
  const rest = 100 - targets.reduce((sum, { percent }) => sum + percent, 0);
  return rest > 0 ? rest : undefined;
}

/** @param least - lowest count among the values in use; `most` is the highest */
function evenBoost(current: number, least: number, most: number): number {
  const min = Math.min(least, current);
  if (current !== min) return min === 0 ? -1 : (min - current) / min;
  if (min === most) return -1;
  return min === 0 ? 1 : (most - min) / min;
}
