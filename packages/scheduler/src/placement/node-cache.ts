import type { TaskGroup } from '@steppe/domain';
import { meanScore } from '../rank/node-scores.js';
import type { SpreadValues } from '../rank/spread-score.js';
import type { Rating } from './node-scorer.js';
import type { NodeProblem } from './placement-metric.js';

/**
 * Caches the feasibility and scores of nodes between the placements of a group. A search visits hundreds of nodes, most
 * of them unchanged since the last one, so the results are kept in flat arrays that fit the CPU cache. Nodes
 * are addressed by their position in the search order, so the arrays grow only as far as the searches get.
 */
export class NodeCache {
  #group: TaskGroup | undefined;
  /** Number of the plan's changes that were taken into account. */
  #changes = 0;
  readonly #positions = new Map<string, number>();
  readonly #ratings: (Rating | undefined)[] = [];
  readonly #sums: number[] = [];
  /** How many scores are in the sum; 0 for nodes that are infeasible or unknown. */
  readonly #counted: number[] = [];
  readonly #spreadValues: (SpreadValues | undefined)[] = [];
  readonly #problems: (NodeProblem | undefined)[] = [];
  /** Interns equal objects. */
  readonly #shared = new Map<string, SpreadValues | NodeProblem>();

  /**
   * Prepares a search: invalidates everything if it is for another group, otherwise only the nodes that the plan has
   * changed.
   * @param changedNodes - ids of all nodes that the plan has changed so far, in order
   */
  prepare(group: TaskGroup, changedNodes: readonly string[]): void {
    if (group === this.#group) this.forget(changedNodes.slice(this.#changes));
    else {
      this.forget(this.#positions.keys());
      this.#positions.clear();
    }
    this.#group = group;
    this.#changes = changedNodes.length;
  }

  forget(nodeIds: Iterable<string>): void {
    for (const id of nodeIds) {
      const at = this.#positions.get(id);
      if (at === undefined) continue;
      this.#counted[at] = 0;
      this.#problems[at] = undefined;
    }
  }

  learn(at: number, nodeId: string, found: Rating | NodeProblem): void {
    this.#positions.set(nodeId, at);
    const rating = 'reason' in found ? undefined : found;
    this.#problems[at] = 'reason' in found ? this.#intern(found) : undefined;
    this.#ratings[at] = rating;
    this.#sums[at] = rating?.sum ?? 0;
    this.#counted[at] = rating?.counted ?? 0;
    this.#spreadValues[at] = rating && this.#intern(rating.spreadValues);
  }

  has(at: number): boolean {
    return (this.#counted[at] ?? 0) !== 0 || this.#problems[at] !== undefined;
  }

  problemAt(at: number): NodeProblem | undefined {
    return this.#problems[at];
  }

  ratingAt(at: number): Rating | undefined {
    return this.#ratings[at];
  }

  spreadPlaceAt(at: number): SpreadValues {
    return this.#spreadValues[at] as SpreadValues;
  }

  /** The mean score of a feasible node. */
  scoreAt(at: number, spread: number): number {
    return meanScore(this.#sums[at] as number, this.#counted[at] as number, spread);
  }

  #intern<T extends SpreadValues | NodeProblem>(found: T): T {
    const key = JSON.stringify('values' in found ? found.values : found);
    const known = this.#shared.get(key);
    if (known === undefined) this.#shared.set(key, found);
    return (known ?? found) as T;
  }
}
