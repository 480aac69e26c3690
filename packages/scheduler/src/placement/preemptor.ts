import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import { allPortsOf, isServerTerminal, staticPortsOf } from '@steppe/domain/internal';
import { assignPorts } from '../rank/assign-ports.js';
import { preemptionScore } from '../rank/preemption-score.js';
import type { EvaluationRandom } from '../rank/seeded-order.js';
import { capacityOf, exceededLimit, usedBy, withoutUsage, withUsage } from '../resources/node-fit.js';
import { choosePreemptions, type Preemptible } from './choose-preemptions.js';
import { usedWithHold } from './ingress-hold.js';
import type { NodeScorer, Rating, RatingOptions } from './node-scorer.js';
import type { PlacementContext, ProposedOnNode } from './placement-context.js';

/** Minimum difference in job priority for preemption. */
const PRIORITY_GAP = 10;
/** Penalty for each preempted allocation of a group beyond its `migrate.max_parallel`. */
const GROUP_PENALTY = 50;

interface PreemptorDeps {
  readonly context: PlacementContext;
  readonly scorer: NodeScorer;
  readonly random: EvaluationRandom;
}

/** Finds capacity for one job on exhausted nodes, by preempting allocations of jobs with a lower priority. */
export class Preemptor {
  readonly #job: Job;
  readonly #deps: PreemptorDeps;
  /** Jobs of other allocations, by their version. */
  readonly #jobs = new Map<string, Job | undefined>();
  /**
   * Proposed allocations of the nodes where preemption failed for a group. They get a new identity when the plan
   * changes the node.
   */
  readonly #failedNodes = new Map<TaskGroup, WeakSet<ProposedOnNode>>();

  constructor(job: Job, deps: PreemptorDeps) {
    this.#job = job;
    this.#deps = deps;
  }

  /** Whether the scheduler configuration enables preemption for this job type. */
  get isAllowed(): boolean {
    const { preemption } = this.#deps.context.state.configuration;
    return preemption?.[this.#job.type as keyof typeof preemption] === true;
  }

  /** Scores an exhausted node as if enough allocations were preempted; `undefined` if that is impossible. */
  rate(node: Node, group: TaskGroup, options: RatingOptions): Rating | undefined {
    const proposed = this.#deps.context.proposedOn(node.id);
    let hopeless = this.#failedNodes.get(group);
    if (hopeless === undefined) this.#failedNodes.set(group, (hopeless = new WeakSet()));
    if (hopeless.has(proposed)) return undefined;
    const rating = this.#rate(node, group, { ...options, proposed });
    if (rating === undefined) hopeless.add(proposed);
    return rating;
  }

  #rate(node: Node, group: TaskGroup, options: Required<RatingOptions>): Rating | undefined {
    const { scorer } = this.#deps;
    // Allocations that are already stopping free their resources without preemption.
    const staying = options.proposed.allocations.filter((each) => !isServerTerminal(each));
    // Without their plugins, volumes can be neither mounted nor released.
    const plugins = [node.csiNodePlugins, node.csiControllerPlugins].flatMap((byId = {}) => Object.values(byId));
    const preemptible = staying
      .filter(({ id }) => !plugins.some(({ allocId }) => allocId === id))
      .map((each) => this.#preemptible(each))
      .filter((each) => each !== undefined);
    const held = this.#holdersOfPorts(node, group, { staying, preemptible });
    if (held === undefined) return undefined;
    const used = usedWithHold(staying, options.proposed.hold);
    const asked = scorer.askedOn(node, group);
    const capacity = capacityOf(node);
    const cores = asked.reservedCores === 0 ? Number.POSITIVE_INFINITY : (node.resources.reservableCores?.length ?? 0);
    const chosen = choosePreemptions(
      preemptible,
      {
        asked,
        isEnough: (freed) => {
          const then = withUsage(withoutUsage(used, freed), asked);
          return exceededLimit(node, then, capacity) === undefined && then.reservedCores <= cores;
        },
      },
      held,
    );
    if (chosen === undefined) return undefined;
    const preempted = chosen.map(({ allocation }) => allocation);
    const allocations = staying.filter((each) => !preempted.includes(each));
    const proposed = { ...options.proposed, allocations, used: usedWithHold(allocations, options.proposed.hold) };
    const rating = scorer.rate(node, group, { ...options, proposed });
    if (typeof rating === 'string' || chosen.length === 0) return typeof rating === 'string' ? undefined : rating;
    const preemption = preemptionScore(chosen.map(({ priority }) => priority));
    const scores = { ...rating.scores, preemption };
    return { ...rating, scores, sum: rating.sum + preemption, counted: rating.counted + 1, preempted };
  }

  /** Describes a candidate; `undefined` if it cannot be preempted. */
  #preemptible(allocation: Allocation): Preemptible | undefined {
    const { namespace, jobId, taskGroup } = allocation;
    if (namespace === this.#job.namespace && jobId === this.#job.id) return undefined;
    if (this.#deps.context.state.holdsPlace(namespace, jobId)) return undefined;
    const job = this.#jobOf(allocation);
    if (job === undefined || job.priority > this.#job.priority - PRIORITY_GAP) return undefined;
    const lost = this.#deps.context.preemptions.countOf(allocation);
    const limit = job.taskGroups.find(({ name }) => name === taskGroup)?.migrate?.maxParallel ?? 0;
    const penalty = limit > 0 && lost >= limit ? GROUP_PENALTY * (lost + 1 - limit) : 0;
    return { allocation, priority: job.priority, usage: usedBy([allocation]), penalty };
  }

  #jobOf({ namespace, jobId, jobModifyIndex }: Allocation): Job | undefined {
    const key = `${namespace}\0${jobId}\0${jobModifyIndex}`;
    if (!this.#jobs.has(key)) {
      const { state } = this.#deps.context;
      this.#jobs.set(key, state.jobVersion(namespace, jobId, jobModifyIndex) ?? state.job(namespace, jobId));
    }
    return this.#jobs.get(key);
  }

  /** Allocations that hold ports that the group needs; `undefined` if some of those cannot be preempted. */
  #holdersOfPorts(
    node: Node,
    group: TaskGroup,
    { staying, preemptible }: { readonly staying: readonly Allocation[]; readonly preemptible: readonly Preemptible[] },
  ): readonly Preemptible[] | undefined {
    const { random } = this.#deps;
    const isFreeWithout = (gone: readonly Preemptible[]): boolean => {
      const proposed = staying.filter((each) => !gone.some(({ allocation }) => allocation === each));
      return typeof assignPorts(node, group, { proposed, random }) !== 'string';
    };
    if (isFreeWithout([])) return [];
    const asked = new Set(staticPortsOf(group));
    let holders = preemptible.filter(({ allocation: { allocatedResources } }) =>
      (allocatedResources === undefined ? [] : allPortsOf(allocatedResources)).some(({ value }) => asked.has(value)),
    );
    if (!isFreeWithout(holders)) return undefined;
    // The group may need the port on another address than some of them.
    for (const holder of holders.toSorted((a, b) => b.priority - a.priority)) {
      const others = holders.filter((each) => each !== holder);
      if (isFreeWithout(others)) holders = others;
    }
    return holders;
  }
}
