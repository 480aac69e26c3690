import type { Node } from '@steppe/domain';
import { ALLOC_METRIC_WIRE, type AllocMetric, type NodeScore } from '@steppe/domain/internal';
import type { OwnScores } from '../rank/node-scores.js';

/** Number of node scores that are kept. */
const MAX_SCORES = 5;

/** Why a node cannot run an allocation. */
export interface NodeProblem {
  readonly nodeClass: string;
  /** Whether the node is infeasible; otherwise, it is exhausted. */
  readonly isFiltered: boolean;
  /** The failed constraint, or the exhausted dimension. */
  readonly reason: string;
}

/** A feasible node with the scores that do not depend on other nodes. */
interface ScoredNode extends Pick<OwnScores, 'scores'> {
  readonly node: Node;
}

interface KeptScore {
  readonly node: ScoredNode;
  readonly spread: number;
  readonly score: number;
}

/** Collects statistics about the search for one node. */
export class PlacementMetric {
  #evaluated = 0;
  /** Number of nodes by their problem. Equal problems can be different objects. */
  readonly #problems = new Map<NodeProblem, number>();
  /** The best scores, highest first. */
  readonly #best: KeptScore[] = [];
  #leastKept = 0;
  readonly #candidates: Pick<AllocMetric, 'nodesInPool' | 'nodePool' | 'nodesAvailable'>;

  constructor(candidates: Pick<AllocMetric, 'nodesInPool' | 'nodePool' | 'nodesAvailable'>) {
    this.#candidates = candidates;
  }

  evaluate(): void {
    this.#evaluated += 1;
  }

  addProblem(problem: NodeProblem): void {
    this.#problems.set(problem, (this.#problems.get(problem) ?? 0) + 1);
  }

  /** @param score - mean of the node's own scores and of its spread score */
  addScore(node: ScoredNode, spread: number, score: number): void {
    const best = this.#best;
    if (best.length === MAX_SCORES && score <= this.#leastKept) return;
    // Among equal scores, the first one is kept.
    let at = best.length;
    while (at > 0 && (best[at - 1] as KeptScore).score < score) at -= 1;
    best.splice(at, 0, { node, spread, score });
    best.length = Math.min(best.length, MAX_SCORES);
    this.#leastKept = best.at(-1)?.score ?? 0;
  }

  get hasFilteredAll(): boolean {
    const filtered = this.#total(({ isFiltered }) => isFiltered);
    return filtered > 0 && filtered === this.#evaluated;
  }

  result(): AllocMetric {
    const isFiltered = (problem: NodeProblem): boolean => problem.isFiltered;
    const isExhausted = (problem: NodeProblem): boolean => !problem.isFiltered;
    return {
      ...ALLOC_METRIC_WIRE.empty,
      ...this.#candidates,
      nodesEvaluated: this.#evaluated,
      nodesFiltered: this.#total(isFiltered),
      nodesExhausted: this.#total(isExhausted),
      classFiltered: this.#countBy('nodeClass', isFiltered),
      constraintFiltered: this.#countBy('reason', isFiltered),
      classExhausted: this.#countBy('nodeClass', isExhausted),
      dimensionExhausted: this.#countBy('reason', isExhausted),
      scoreMetaData: this.#best.map(nodeScore),
    };
  }

  #total(isCounted: (problem: NodeProblem) => boolean): number {
    let total = 0;
    for (const [problem, nodes] of this.#problems) if (isCounted(problem)) total += nodes;
    return total;
  }

  #countBy(key: 'nodeClass' | 'reason', isCounted: (problem: NodeProblem) => boolean): Counts {
    const counts: Record<string, number> = {};
    for (const [problem, nodes] of this.#problems) {
      const value = problem[key];
      if (value !== '' && isCounted(problem)) counts[value] = (counts[value] ?? 0) + nodes;
    }
    return counts;
  }
}

const nodeScore = ({ node: { node, scores }, spread, score }: KeptScore): NodeScore => ({
  nodeId: node.id,
  scores: spread === 0 ? scores : { ...scores, 'allocation-spread': spread },
  normScore: score,
});

/** Combines the metrics of two searches. */
export function mergedMetric(a: AllocMetric, b: AllocMetric): AllocMetric {
  return {
    ...a,
    nodesEvaluated: a.nodesEvaluated + b.nodesEvaluated,
    nodesFiltered: a.nodesFiltered + b.nodesFiltered,
    nodesExhausted: a.nodesExhausted + b.nodesExhausted,
    classFiltered: sums(a.classFiltered, b.classFiltered),
    constraintFiltered: sums(a.constraintFiltered, b.constraintFiltered),
    classExhausted: sums(a.classExhausted, b.classExhausted),
    dimensionExhausted: sums(a.dimensionExhausted, b.dimensionExhausted),
  };
}

type Counts = Readonly<Record<string, number>>;

function sums(a: Counts, b: Counts): Counts {
  const result = { ...a };
  for (const [key, value] of Object.entries(b)) result[key] = (result[key] ?? 0) + value;
  return result;
}
