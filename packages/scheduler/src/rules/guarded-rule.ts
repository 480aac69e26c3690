import { collectByKey, silentLogger, type Clock, type Logger } from '@steppe/runtime';
import { inspect } from 'node:util';
import { ruleInvalid } from '../errors.js';
import { describeThrown } from '../pool/describe-thrown.js';
import type { PlacementCandidate, PlacementRule } from './placement-rule.js';

type Subject = Parameters<NonNullable<PlacementRule['appliesTo']>>[0];
type Method = (typeof METHODS)[number];

export interface RuleDeps {
  readonly clock: Clock;
  readonly logger?: Logger | undefined;
}

const METHODS = ['appliesTo', 'isFeasible', 'score'] as const;
const NAME = /^[a-z\d][\w.-]{0,63}$/i;
const BUILT_IN_SCORES = new Set([
  'allocation-spread',
  'binpack',
  'job-anti-affinity',
  'node-affinity',
  'node-reschedule-penalty',
  'preemption',
]);
/** Reasons are stored with evaluations and allocations. */
const MAX_REASON_LENGTH = 200;
const LOG_INTERVAL_MS = 60_000;

/** @throws PLACEMENT_RULE_INVALID, or an `Error` if two rules have the same name */
export function guardRules(rules: readonly PlacementRule[], deps: RuleDeps): readonly GuardedRule[] {
  for (const rule of rules) validate(rule);
  const byName = collectByKey('PlacementRule', rules, ({ name }) => name);
  return [...byName.values()].map((rule) => new GuardedRule(rule, deps));
}

function validate(rule: PlacementRule | undefined): void {
  if (typeof rule?.name !== 'string' || !NAME.test(rule.name)) {
    throw ruleInvalid(String(rule?.name), 'needs a name of up to 64 letters, digits, ".", "_" and "-"');
  }
  const { name } = rule;
  if (BUILT_IN_SCORES.has(name)) throw ruleInvalid(name, 'has the name of a built-in score');
  const wrong = METHODS.find((method) => rule[method] !== undefined && typeof rule[method] !== 'function');
  if (wrong !== undefined) throw ruleInvalid(name, `has a member ${wrong} that is not a function`);
  if (rule.isFeasible === undefined && rule.score === undefined) throw ruleInvalid(name, 'needs isFeasible or score');
}

/** Calls a rule and checks its answers. Every method returns a string if the node is infeasible: the reason. */
export class GuardedRule {
  readonly name: string;
  readonly #rule: PlacementRule;
  readonly #deps: RuleDeps;
  #loggedMs = Number.NEGATIVE_INFINITY;
  /** Since the last log record. */
  #failures = 0;

  constructor(rule: PlacementRule, deps: RuleDeps) {
    this.name = rule.name;
    this.#rule = rule;
    this.#deps = deps;
  }

  get hasScore(): boolean {
    return this.#rule.score !== undefined;
  }

  appliesTo(subject: Subject): boolean | string {
    if (this.#rule.appliesTo === undefined) return true;
    try {
      const answer: unknown = this.#rule.appliesTo(subject);
      if (typeof answer === 'boolean') return answer;
      throw unexpected(answer, 'a boolean');
    } catch (error) {
      return this.#reportFailure('appliesTo', subject, error);
    }
  }

  problem(candidate: PlacementCandidate): string | undefined {
    if (this.#rule.isFeasible === undefined) return undefined;
    try {
      const answer: unknown = this.#rule.isFeasible(candidate);
      if (typeof answer === 'boolean') return answer ? undefined : `rule ${this.name}`;
      const reason = (answer as { readonly reason?: unknown } | undefined)?.reason;
      if (typeof reason !== 'string' || reason === '') throw unexpected(answer, 'a boolean or { reason }');
      // Removes control characters, and half a surrogate pair at the cut.
      return `rule ${this.name}: ${reason.slice(0, MAX_REASON_LENGTH).replaceAll(/\p{Cc}|\p{Cs}/gu, ' ')}`;
    } catch (error) {
      return this.#reportFailure('isFeasible', candidate, error);
    }
  }

  score(candidate: PlacementCandidate): number | string {
    try {
      const answer: unknown = this.#rule.score?.(candidate);
      if (typeof answer === 'number' && Math.abs(answer) <= 1) return answer === 0 ? 0 : answer;
      throw unexpected(answer, 'a number from -1 to 1');
    } catch (error) {
      return this.#reportFailure('score', candidate, error);
    }
  }

  /** The error is only logged, because everyone who may read the job sees the reason. */
  #reportFailure(method: Method, { job, group, node }: Subject & Partial<PlacementCandidate>, error: unknown): string {
    const { clock, logger = silentLogger } = this.#deps;
    const nowMs = clock.monotonic();
    this.#failures += 1;
    if (nowMs - this.#loggedMs >= LOG_INTERVAL_MS) {
      logger.error('placement rule failed', {
        rule: this.name,
        method,
        namespace: job.namespace,
        job_id: job.id,
        task_group: group.name,
        ...(node && { node_id: node.id }),
        error: describeThrown(error),
        failures: this.#failures,
      });
      this.#loggedMs = nowMs;
      this.#failures = 0;
    }
    return `rule ${this.name} failed; see the log of the servers`;
  }
}

function unexpected(answer: unknown, expected: string): Error {
  if (typeof (answer as Partial<PromiseLike<unknown>> | undefined)?.then !== 'function') {
    return new Error(`returned ${inspect(answer, { depth: 0, maxStringLength: 80 })} instead of ${expected}`);
  }
  // An unhandled rejection would end the process.
  Promise.resolve(answer).catch(() => undefined);
  return new Error('returned a promise, but rules must be synchronous');
}
