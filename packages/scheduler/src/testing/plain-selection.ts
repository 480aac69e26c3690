import type { Job, Node, TaskGroup } from '@steppe/domain';
import { Feasibility } from '../feasibility/feasibility.js';
import { claimRules } from '../feasibility/volumes.js';
import type { CandidateNodes } from '../placement/candidate-nodes.js';
import { NodeScorer } from '../placement/node-scorer.js';
import type { SelectOptions } from '../placement/node-stack.js';
import type { PlacementContext } from '../placement/placement-context.js';
import { PlacementMetric } from '../placement/placement-metric.js';
import { affinitiesOf } from '../rank/node-scores.js';
import { EvaluationRandom } from '../rank/seeded-order.js';
import { SpreadScore, spreadValues } from '../rank/spread-score.js';

interface Scored {
  readonly node: Node;
  readonly score: number;
}

/** Shuffles like `LazyShuffle`, but all at once. */
function shuffled<T>(items: readonly T[], random: EvaluationRandom): readonly T[] {
  const result = [...items];
  for (let i = 0; i < result.length; i += 1) {
    const j = i + random.below(result.length - i);
    [result[i], result[j]] = [result[j] as T, result[i] as T];
  }
  return result;
}

/** Selects nodes like `NodeStack`, but remembers nothing about their scores: it checks and scores them each time. */
export class PlainSelection {
  readonly #job: Job;
  readonly #nodes: readonly Node[];
  readonly #counts: CandidateNodes['counts'];
  readonly #context: PlacementContext;
  readonly #feasibility: Feasibility;
  #offset = 0;

  constructor(job: Job, candidates: CandidateNodes, context: PlacementContext, random: EvaluationRandom) {
    this.#job = job;
    this.#counts = candidates.counts;
    this.#nodes = shuffled(candidates.nodes, random.fork());
    this.#context = context;
    this.#feasibility = new Feasibility(job, context);
  }

  select(group: TaskGroup, options: SelectOptions) {
    const metric = new PlacementMetric(this.#counts);
    const scoreOf = this.#scorer(group, options, metric);
    const preferred = options.preferredNode === undefined ? undefined : scoreOf(options.preferredNode);
    const best = preferred ?? this.#best(scoreOf, this.#limit(group));
    return { nodeId: best?.node.id, metric: metric.result() };
  }

  #best(scoreOf: (node: Node) => Scored | undefined, limit: number): Scored | undefined {
    const good: Scored[] = [];
    const poor: Scored[] = [];
    for (let seen = 0; seen < this.#nodes.length && good.length < limit; seen += 1) {
      const scored = scoreOf(this.#nodes[this.#offset] as Node);
      this.#offset = (this.#offset + 1) % this.#nodes.length;
      if (scored !== undefined) (scored.score <= 0 && poor.length < 3 ? poor : good).push(scored);
    }
    const compared = [...good, ...poor];
    const highest = Math.max(...compared.map(({ score }) => score));
    return compared.find(({ score }) => score === highest);
  }

  #scorer(group: TaskGroup, options: SelectOptions, metric: PlacementMetric) {
    const { name = '', penaltyNodes } = options;
    const context = this.#context;
    const scorer = new NodeScorer(this.#job, { context, random: new EvaluationRandom('', 0) });
    const spreads = new SpreadScore(this.#job, group, context);
    const claims = claimRules({ job: this.#job, group, name: '' }, context);
    return (node: Node): Scored | undefined => {
      metric.evaluate();
      const { nodeClass } = node;
      const unmet = this.#feasibility.problem(node, group, { name, claims });
      if (unmet !== undefined) metric.addProblem({ nodeClass, isFiltered: true, reason: unmet });
      if (unmet !== undefined) return undefined;
      const isPenalized = penaltyNodes?.has(node.id) === true;
      const rating = scorer.rate(node, group, { isPenalized, antiAffinity: true });
      if (typeof rating === 'string') metric.addProblem({ nodeClass, isFiltered: false, reason: rating });
      if (typeof rating === 'string') return undefined;
      const spread = spreads.of(spreadValues(node, this.#job, group));
      const scores = { ...rating.scores, ...(spread === 0 ? {} : { 'allocation-spread': spread }) };
      const counted = Object.entries(scores).filter(([key, each]) => key === 'binpack' || each !== 0);
      const score = counted.reduce((sum, [, each]) => sum + each, 0) / counted.length;
      metric.addScore(rating, spread, score);
      return { node, score };
    };
  }

  #limit(group: TaskGroup): number {
    const { configuration } = this.#context.state;
    const isScored = affinitiesOf(this.#job, group).length + this.#job.spreads.length + group.spreads.length > 0;
    if (isScored) return Math.max(group.count ?? 1, configuration.nodeLimitForFeasibilityChecks);
    return this.#job.type === 'batch' ? 2 : Math.max(2, Math.ceil(Math.log2(this.#nodes.length)));
  }
}
