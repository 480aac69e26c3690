import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import { totalsOf, type Affinity } from '@steppe/domain/internal';
import { assignCores, NO_CORES, reservedBy } from '../rank/assign-cores.js';
import { assignPorts, NO_PORTS } from '../rank/assign-ports.js';
import { affinitiesOf, keepsApart, ownScores, type OwnScores } from '../rank/node-scores.js';
import type { EvaluationRandom } from '../rank/seeded-order.js';
import { spreadValues, type SpreadValues } from '../rank/spread-score.js';
import { capacityOf, exceededLimit, type Usage } from '../resources/node-fit.js';
import type { RuleVerdicts } from '../rules/rule-verdicts.js';
import { withheldPorts } from './ingress-hold.js';
import type { PlacementContext, ProposedOnNode } from './placement-context.js';
import { resourcesOf, type Assigned } from './resources-of.js';

/** The resources that an allocation gets on a node, and the node's scores. Valid until the plan changes the node. */
export interface Rating extends Assigned, OwnScores {
  readonly node: Node;
  readonly spreadValues: SpreadValues;
  /** Allocations of other jobs that must be preempted; absent if none. */
  readonly preempted?: readonly Allocation[];
}

export interface RatingOptions {
  readonly isPenalized: boolean;
  readonly antiAffinity: boolean;
  /** The node's other allocations; default: its proposed allocations. */
  readonly proposed?: ProposedOnNode;
}

/** Requirements shared by all allocations of a group. */
interface GroupAsk {
  /** Resources that one allocation needs, without the cores that it reserves, which differ between nodes. */
  readonly usage: Usage;
  readonly affinities: readonly Affinity[];
  readonly isKeptApart: boolean;
}

interface NodeScorerDeps {
  readonly context: PlacementContext;
  readonly random: EvaluationRandom;
  readonly verdicts?: RuleVerdicts | undefined;
}

/** Scores how well the allocations of one job fit on feasible nodes. */
export class NodeScorer {
  readonly #job: Job;
  readonly #context: PlacementContext;
  readonly #random: EvaluationRandom;
  readonly #verdicts: RuleVerdicts | undefined;
  readonly #asks = new Map<TaskGroup, GroupAsk>();

  constructor(job: Job, { context, random, verdicts }: NodeScorerDeps) {
    this.#job = job;
    this.#context = context;
    this.#random = random;
    this.#verdicts = verdicts;
  }

  /** Returns the exhausted dimension if the allocation does not fit. */
  rate(node: Node, group: TaskGroup, options: RatingOptions): Rating | string {
    const { isPenalized, antiAffinity, proposed = this.#context.proposedOn(node.id) } = options;
    const assigned = this.#assign(node, group, proposed);
    if (typeof assigned === 'string') return assigned;
    const { ports, cores, used } = assigned;
    const capacity = capacityOf(node);
    const dimension = exceededLimit(node, used, capacity);
    if (dimension !== undefined) return dimension;
    const use = { used, capacity, collisions: proposed.own.get(group.name) ?? 0 };
    const { affinities, isKeptApart } = this.#ask(group);
    const ruleScores = this.#verdicts?.scores(node, group);
    const wanted = { count: group.count ?? 1, affinities, isPenalized, antiAffinity, isKeptApart, ruleScores };
    const { scores, sum, counted } = ownScores(node, use, this.#context, wanted);
    return { node, ports, cores, scores, sum, counted, spreadValues: spreadValues(node, this.#job, group) };
  }

  /** Resources that an allocation of the group needs on a node. */
  askedOn({ resources: { coreMhz = 0 } }: Node, group: TaskGroup): Usage {
    const { usage } = this.#ask(group);
    const counts = group.tasks.map(({ resources }) => resources?.cores ?? 0).filter((cores) => cores > 0);
    const reservedCores = counts.reduce((sum, cores) => sum + cores, 0);
    const cpuShares = usage.cpuShares + reservedCores * coreMhz;
    return { ...usage, cpuShares, reservedCores, sharingTasks: usage.sharingTasks - counts.length };
  }

  #ask(group: TaskGroup): GroupAsk {
    let ask = this.#asks.get(group);
    if (ask === undefined) {
      const nothing = { ports: NO_PORTS, cores: NO_CORES };
      const usage = { ...totalsOf(resourcesOf(group, nothing, this.#context.state.configuration)), allocations: 1 };
      ask = { usage, affinities: affinitiesOf(this.#job, group), isKeptApart: keepsApart(this.#job, group) };
      this.#asks.set(group, ask);
    }
    return ask;
  }

  /** Assigns ports and cores to a group on a node; returns the exhausted dimension if that fails. */
  #assign(
    node: Node,
    group: TaskGroup,
    { allocations: proposed, used: others, hold }: ProposedOnNode,
  ): (Assigned & { readonly used: Usage }) | string {
    const withheld = withheldPorts(this.#context.state, this.#job, group, { allocations: proposed, hold });
    const ports = assignPorts(node, group, { proposed, withheld, random: this.#random });
    if (typeof ports === 'string') return ports;
    const cores = assignCores(node, group, { proposed });
    if (cores === undefined) return 'cores';
    const { usage } = this.#ask(group);
    const reserved = reservedBy(cores);
    const used = {
      cpuShares: others.cpuShares + usage.cpuShares + reserved.cpuShares,
      memoryMb: others.memoryMb + usage.memoryMb,
      diskMb: others.diskMb + usage.diskMb,
      reservedCores: others.reservedCores + reserved.cores,
      sharingTasks: others.sharingTasks + usage.sharingTasks - reserved.tasks,
      allocations: others.allocations + usage.allocations,
    };
    return { ports, cores, used };
  }
}
