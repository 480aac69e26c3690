import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import {
  unplaceableReason,
  type AllocatedResources,
  type AllocMetric,
  type PlacementCause,
} from '@steppe/domain/internal';
import type { Unplaced } from '../causes/filter-causes.js';
import { placementCauses, type FilteredNode } from '../causes/placement-causes.js';
import type { FullNode } from '../causes/shortages.js';
import { Feasibility, type ClassFindings } from '../feasibility/feasibility.js';
import { claimRules, type ClaimRules } from '../feasibility/volumes.js';
import { LimitSelector } from '../rank/limit-selector.js';
import { affinitiesOf, keepsApart, meanScore } from '../rank/node-scores.js';
import { LazyShuffle, type EvaluationRandom } from '../rank/seeded-order.js';
import { SpreadScore } from '../rank/spread-score.js';
import type { GuardedRule } from '../rules/guarded-rule.js';
import { RuleVerdicts } from '../rules/rule-verdicts.js';
import type { CandidateNodes } from './candidate-nodes.js';
import { NodeCache } from './node-cache.js';
import { NodeScorer, type Rating } from './node-scorer.js';
import type { PlacementContext } from './placement-context.js';
import { PlacementMetric, type NodeProblem } from './placement-metric.js';
import { resourcesOf } from './resources-of.js';
import { Preemptor } from './preemptor.js';

/** The node selected for an allocation, with the allocated resources. */
export interface Placement {
  readonly node: Node;
  readonly resources: AllocatedResources;
  readonly metric: AllocMetric;
  /** Allocations of other jobs that must be preempted; absent if none. */
  readonly preempted?: readonly Allocation[];
}

/** No feasible node was found; the metric says why. */
export interface NoPlacement {
  readonly node: undefined;
  readonly metric: AllocMetric;
}

type SelectionOnNode = (Placement | NoPlacement) & { readonly isFiltered: boolean };

export interface SelectOptions {
  readonly penaltyNodes?: ReadonlySet<string>;
  /** Tried before all other nodes. */
  readonly preferredNode?: Node | undefined;
  /** Name of the allocation. */
  readonly name?: string | undefined;
}

/** The search for one allocation's node. */
interface Search {
  readonly group: TaskGroup;
  readonly name: string;
  readonly claims?: ClaimRules;
  readonly penaltyNodes: ReadonlySet<string>;
  readonly antiAffinity: boolean;
  /** Whether allocations with a lower priority may be preempted. */
  readonly mayPreempt?: boolean;
  readonly isInPlace?: boolean;
  readonly isVolatile: boolean;
  readonly spreads: SpreadScore;
  readonly metric: PlacementMetric;
}

interface NodeStackDeps {
  readonly context: PlacementContext;
  readonly random: EvaluationRandom;
  readonly rules?: readonly GuardedRule[];
}

const NO_NODES: ReadonlySet<string> = new Set();
const UNSCORED = { isPenalized: false, antiAffinity: false };
const MAX_SKIPPED = 3;
const DEFAULT_FEASIBILITY_LIMIT = 100;

/** Selects nodes for the allocations of one job, one at a time. */
export class NodeStack {
  readonly #job: Job;
  readonly #context: PlacementContext;
  readonly #feasibility: Feasibility;
  /** `undefined` without placement rules. */
  readonly #verdicts: RuleVerdicts | undefined;
  readonly #scorer: NodeScorer;
  readonly #preemptor: Preemptor;
  readonly #nodes: LazyShuffle<Node>;
  readonly #known = new NodeCache();
  readonly #candidates: CandidateNodes;
  readonly #runnable = new Map<TaskGroup, boolean>();
  /** Start of the next search, so that searches do not always begin with the same nodes. */
  #offset = 0;

  constructor(
    { job, candidates }: { readonly job: Job; readonly candidates: CandidateNodes },
    { context, random, rules = [] }: NodeStackDeps,
  ) {
    this.#job = job;
    this.#context = context;
    this.#feasibility = new Feasibility(job, context);
    this.#verdicts = rules.length === 0 ? undefined : new RuleVerdicts(job, rules);
    this.#scorer = new NodeScorer(job, { context, random, verdicts: this.#verdicts });
    this.#preemptor = new Preemptor(job, { context, scorer: this.#scorer, random });
    this.#candidates = candidates;
    this.#nodes = new LazyShuffle(candidates.nodes, random.fork());
  }

  get findings(): ClassFindings {
    return this.#feasibility.findings();
  }

  /**
   * Selects the best of a few feasible nodes. If all are exhausted, it may preempt allocations with a lower priority.
   */
  select(group: TaskGroup, { preferredNode, ...selection }: SelectOptions = {}): Placement | NoPlacement {
    const options = {
      ...selection,
      claims: claimRules({ job: this.#job, group, name: selection.name ?? '' }, this.#context),
      antiAffinity: true,
    };
    const search = this.#search(group, options);
    const preferred = preferredNode === undefined ? undefined : this.#check(preferredNode, search);
    const found = preferred ?? this.#findBest(search);
    if (found !== undefined || !this.#preemptor.isAllowed) return this.#placement(found, search);
    const second = this.#search(group, { ...options, mayPreempt: true });
    const cleared = preferredNode === undefined ? undefined : this.#check(preferredNode, second);
    const best = cleared ?? this.#findBestWithPreemption(second);
    return this.#placement(best, best === undefined ? search : second);
  }

  /**
   * Checks the node of an allocation for an in-place update.
   * @param name - name of the allocation
   */
  selectOn(node: Node, group: TaskGroup, name?: string): SelectionOnNode {
    return this.#selectOn(node, group, { name, isInPlace: true });
  }

  /** Checks a single node, with preemption. */
  selectOrPreemptOn(node: Node, group: TaskGroup): SelectionOnNode {
    return this.#selectOn(node, group, { mayPreempt: this.#preemptor.isAllowed });
  }

  /**
   * Whether a group of a system job is excluded from a node. If no node at all is equipped for it, the job is more likely
   * wrong than the node, and its old allocations stay.
   */
  excludes(node: Node, group: TaskGroup): boolean {
    const feasibility = this.#feasibility;
    if (unplaceableReason(this.#job, group) !== undefined) return false;
    if (feasibility.failsConstraint(node, group)) return true;
    if (feasibility.isEquipped(node, group)) return false;
    const isRunnable =
      this.#runnable.get(group) ?? this.#candidates.nodes.some((each) => feasibility.isEquipped(each, group));
    this.#runnable.set(group, isRunnable);
    return isRunnable;
  }

  /** Explains why {@link select} has just found no node. */
  explain(group: TaskGroup, { name = '', penaltyNodes = NO_NODES }: SelectOptions = {}): readonly PlacementCause[] {
    const unplaced = {
      job: this.#job,
      group,
      name,
      claims: claimRules({ job: this.#job, group, name }, this.#context),
    };
    const full: FullNode[] = [];
    const filtered: FilteredNode[] = [];
    for (let at = 0; at < this.#nodes.length; at += 1) {
      const node = this.#nodes.at(at);
      const reason = this.#fullProblem(node, unplaced);
      if (reason !== undefined) {
        filtered.push({ node, reason });
        continue;
      }
      // The search has cached all nodes but the penalized ones.
      const found = penaltyNodes.has(node.id)
        ? this.#scorer.rate(node, group, UNSCORED)
        : this.#known.problemAt(at)?.reason;
      if (typeof found === 'string') full.push(this.fullNode(node, group, found));
    }
    return placementCauses(unplaced, { full, filtered }, this.#context);
  }

  /** Explains the failures of {@link selectOrPreemptOn}, given the nodes that were exhausted and infeasible. */
  explainOn(group: TaskGroup, full: readonly FullNode[], infeasible: readonly Node[]): readonly PlacementCause[] {
    const unplaced = { job: this.#job, group, name: '' };
    const filtered = infeasible.flatMap((node) => {
      const reason = this.#fullProblem(node, unplaced);
      return reason === undefined ? [] : [{ node, reason }];
    });
    return placementCauses(unplaced, { full, filtered }, this.#context);
  }

  /** Records the load of an exhausted node, which later steps of the plan may change. */
  fullNode(node: Node, group: TaskGroup, dimension: string): FullNode {
    return { node, dimension, asked: this.#scorer.askedOn(node, group), proposed: this.#context.proposedOn(node.id) };
  }

  #fullProblem(node: Node, unplaced: Unplaced): string | undefined {
    const { group } = unplaced;
    return this.#feasibility.fullProblem(node, group, unplaced) ?? this.#verdicts?.problem(node, group);
  }

  #selectOn(
    node: Node,
    group: TaskGroup,
    options: Pick<SelectOptions, 'name'> & Pick<Search, 'mayPreempt' | 'isInPlace'>,
  ): SelectionOnNode {
    const search = this.#search(group, { ...options, antiAffinity: false });
    const found = this.#placement(this.#check(node, search), search);
    return { ...found, isFiltered: search.metric.hasFilteredAll };
  }

  #search(
    group: TaskGroup,
    {
      name = '',
      penaltyNodes = NO_NODES,
      ...options
    }: Omit<SelectOptions, 'preferredNode'> & Pick<Search, 'claims' | 'antiAffinity' | 'mayPreempt' | 'isInPlace'>,
  ): Search {
    return {
      ...options,
      group,
      name,
      penaltyNodes,
      isVolatile: this.#feasibility.isVolatile(group),
      spreads: new SpreadScore(this.#job, group, this.#context),
      metric: new PlacementMetric(this.#candidates.counts),
    };
  }

  #placement(found: Rating | undefined, { group, metric }: Search): Placement | NoPlacement {
    if (found === undefined) return { node: undefined, metric: metric.result() };
    const resources = resourcesOf(group, found, this.#context.state.configuration);
    const { node, preempted } = found;
    return { node, resources, metric: metric.result(), ...(preempted && { preempted }) };
  }

  /** Checks a node without caching the result. */
  #check(node: Node, search: Search): Rating | undefined {
    search.metric.evaluate();
    const found = this.#unmet(node, search) ?? this.#rate(node, search);
    const rating = 'reason' in found ? this.#withPreemption(node, found, search) : found;
    if (rating !== undefined) this.#addScore(rating, search);
    return rating;
  }

  /** Tries preemption if the search allows it; otherwise the node stays exhausted. */
  #withPreemption(node: Node, problem: NodeProblem, search: Search): Rating | undefined {
    const { group, penaltyNodes, antiAffinity, mayPreempt = false, metric } = search;
    const options = { isPenalized: penaltyNodes.has(node.id), antiAffinity };
    const rating = mayPreempt && !problem.isFiltered ? this.#preemptor.rate(node, group, options) : undefined;
    if (rating === undefined) metric.addProblem(problem);
    return rating;
  }

  #addScore(rating: Rating, { metric, spreads }: Search): number {
    const spread = spreads.of(rating.spreadValues);
    const score = meanScore(rating.sum, rating.counted, spread);
    metric.addScore(rating, spread, score);
    return score;
  }

  /** Compares nodes, starting after the last one of the previous search. */
  #findBest(search: Search): Rating | undefined {
    const { group, penaltyNodes } = search;
    const { length } = this.#nodes;
    const known = this.#known;
    known.prepare(group, this.#context.changedNodes);
    known.forget(penaltyNodes);
    // More nodes may be skipped, so that the nodes that already run the group do not fill the whole sample.
    const maxSkipped = MAX_SKIPPED + (keepsApart(this.#job, group) ? (group.count ?? 1) : 0);
    const choice = new LimitSelector<number>({ limit: this.#limit(group), threshold: 0, maxSkipped });
    for (let seen = 0; seen < length && !choice.isOver; seen += 1) {
      const at = this.#offset;
      this.#offset = (at + 1) % length;
      const score = this.#scoreAt(at, search);
      if (score !== undefined) choice.offer(at, score);
    }
    known.forget(penaltyNodes);
    const best = choice.best();
    return best === undefined ? undefined : known.ratingAt(best);
  }

  /** Compares nodes with preemption, after a search without it has failed. */
  #findBestWithPreemption(search: Search): Rating | undefined {
    const { length } = this.#nodes;
    const choice = new LimitSelector<Rating>({
      limit: this.#limit(search.group),
      threshold: 0,
      maxSkipped: MAX_SKIPPED,
    });
    for (let seen = 0; seen < length && !choice.isOver; seen += 1) {
      const at = this.#offset;
      this.#offset = (at + 1) % length;
      search.metric.evaluate();
      const problem = this.#problemAt(at, search);
      const rating = problem && this.#withPreemption(this.#nodes.at(at), problem, search);
      if (rating !== undefined) choice.offer(rating, this.#addScore(rating, search));
    }
    this.#known.forget(search.penaltyNodes);
    return choice.best();
  }

  /** Returns `undefined` if the node is infeasible; the metric says why. */
  #scoreAt(at: number, search: Search): number | undefined {
    const { metric, spreads } = search;
    const known = this.#known;
    metric.evaluate();
    const problem = this.#problemAt(at, search);
    if (problem !== undefined) {
      metric.addProblem(problem);
      return undefined;
    }
    const spread = spreads.of(known.spreadPlaceAt(at));
    const score = known.scoreAt(at, spread);
    metric.addScore(known.ratingAt(at) as Rating, spread, score);
    return score;
  }

  /** Checks a node, unless the result is cached. */
  #problemAt(at: number, search: Search): NodeProblem | undefined {
    const known = this.#known;
    const node = this.#nodes.at(at);
    if (search.isVolatile || !known.has(at)) {
      const unmet = this.#unmet(node, search);
      if (unmet !== undefined) {
        // Later searches report another reason, because the full one is given only once per class.
        if (!search.isVolatile) known.learn(at, node.id, this.#unmet(node, search) ?? unmet);
        return unmet;
      }
    }
    if (!known.has(at)) known.learn(at, node.id, this.#rate(node, search));
    return known.problemAt(at);
  }

  #unmet(node: Node, search: Search): NodeProblem | undefined {
    // Rules never make a class ineligible, so a blocked evaluation is retried when a node that they refused changes.
    const reason = this.#feasibility.problem(node, search.group, search) ?? this.#verdicts?.problem(node, search.group);
    return reason === undefined ? undefined : { nodeClass: node.nodeClass, isFiltered: true, reason };
  }

  #rate(node: Node, { group, penaltyNodes, antiAffinity }: Search): Rating | NodeProblem {
    const rating = this.#scorer.rate(node, group, { isPenalized: penaltyNodes.has(node.id), antiAffinity });
    return typeof rating === 'string' ? { nodeClass: node.nodeClass, isFiltered: false, reason: rating } : rating;
  }

  #limit(group: TaskGroup): number {
    const job = this.#job;
    const hasPreferences = affinitiesOf(job, group).length > 0 || this.#verdicts?.hasScores(group) === true;
    if (hasPreferences || job.spreads.length > 0 || group.spreads.length > 0) {
      const { nodeLimitForFeasibilityChecks } = this.#context.state.configuration;
      return Math.max(group.count ?? 1, nodeLimitForFeasibilityChecks || DEFAULT_FEASIBILITY_LIMIT);
    }
    if (job.type === 'batch') return 2;
    return Math.max(2, Math.ceil(Math.log2(Math.max(1, this.#nodes.length))));
  }
}
