import type { Job, Node, TaskGroup } from '@steppe/domain';
import type { GuardedRule } from './guarded-rule.js';

/** The scores of a feasible node, by rule. */
export type RuleScores = readonly (readonly [name: string, score: number])[];

interface GroupVerdicts {
  /** The rules that apply. */
  readonly rules: readonly GuardedRule[];
  /** Set if a rule could not say whether it applies. */
  readonly failure: string | undefined;
  /** By node id, not by computed class: a rule sees all of a node. A string is the reason why it is infeasible. */
  readonly nodes: Map<string, RuleScores | string>;
  readonly reasons: Map<GuardedRule, Set<string>>;
}

const NO_SCORES: RuleScores = [];
/** Per rule and group. A reason that names its node would otherwise be stored thousands of times. */
const MAX_REASONS = 10;

/** What placement rules say about the nodes for one job, during one attempt. Each rule is asked once. */
export class RuleVerdicts {
  readonly #job: Job;
  readonly #rules: readonly GuardedRule[];
  readonly #groups = new Map<TaskGroup, GroupVerdicts>();

  constructor(job: Job, rules: readonly GuardedRule[]) {
    this.#job = job;
    this.#rules = rules;
  }

  /** Also asks for the scores, so that a node whose score fails is infeasible, and not a target for preemption. */
  problem(node: Node, group: TaskGroup): string | undefined {
    const verdict = this.#verdict(node, group);
    return typeof verdict === 'string' ? verdict : undefined;
  }

  scores(node: Node, group: TaskGroup): RuleScores {
    const verdict = this.#verdict(node, group);
    return typeof verdict === 'string' ? NO_SCORES : verdict;
  }

  hasScores(group: TaskGroup): boolean {
    return this.#ensureVerdicts(group).rules.some(({ hasScore }) => hasScore);
  }

  #verdict(node: Node, group: TaskGroup): RuleScores | string {
    const known = this.#ensureVerdicts(group);
    if (known.failure !== undefined) return known.failure;
    if (known.rules.length === 0) return NO_SCORES;
    let verdict = known.nodes.get(node.id);
    if (verdict === undefined) known.nodes.set(node.id, (verdict = this.#ask(node, group, known)));
    return verdict;
  }

  #ask(node: Node, group: TaskGroup, { rules, reasons }: GroupVerdicts): RuleScores | string {
    const candidate = { node, job: this.#job, group };
    for (const rule of rules) {
      const reason = rule.problem(candidate);
      if (reason === undefined) continue;
      const given = reasons.get(rule) ?? new Set<string>();
      if (given.size < MAX_REASONS) reasons.set(rule, given.add(reason));
      return given.has(reason) ? reason : `rule ${rule.name}: other reasons`;
    }
    const scores: [string, number][] = [];
    for (const rule of rules) {
      if (!rule.hasScore) continue;
      const score = rule.score(candidate);
      if (typeof score === 'string') return score;
      scores.push([rule.name, score]);
    }
    return scores;
  }

  #ensureVerdicts(group: TaskGroup): GroupVerdicts {
    let known = this.#groups.get(group);
    if (known === undefined) {
      const answers = this.#rules.map((rule) => rule.appliesTo({ job: this.#job, group }));
      known = {
        rules: this.#rules.filter((_, at) => answers[at] === true),
        failure: answers.find((answer) => typeof answer === 'string'),
        nodes: new Map(),
        reasons: new Map(),
      };
      this.#groups.set(group, known);
    }
    return known;
  }
}
