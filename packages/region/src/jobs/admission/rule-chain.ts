import type { Job } from '@steppe/domain';
import { sameSpecification, scalingProblem } from '@steppe/domain/internal';
import type { AdmissionReader, AdmissionRequest, JobAdmission } from '@steppe/extension';
import { failureText } from '@steppe/extension/internal';
import type { Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';
import { goQuote } from '@steppe/values';
import { checkJob } from '../admit-job.js';
import type { JobSettings } from '../job-settings.js';
import { NAMESPACE_RULE } from './namespace-rule.js';
import { decodeResult } from './rule-result.js';
import type { Verdict } from './verdict.js';

export interface RuleChainDeps {
  readonly settings: JobSettings;
  readonly snapshot: StateReader;
  readonly reader: AdmissionReader;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const DEFAULT_TIMEOUT_MS = 10_000;

/** One run of the admission rules over a job. */
export class RuleChain {
  readonly #request: AdmissionRequest<Job>;
  readonly #deps: RuleChainDeps;
  readonly #refusals = new Set<string>();
  readonly #warnings = new Set<string>();
  #job: Job;

  constructor(request: AdmissionRequest<Job>, deps: RuleChainDeps) {
    const { job, stored, namespace } = request;
    this.#request = { ...request, stored: frozenCopy(stored), namespace: frozenCopy(namespace) };
    this.#deps = deps;
    this.#job = frozenCopy(job);
  }

  /**
   * Calls the rules in order. Those that have not seen the final job are called a second time, so that no change gets
   * past an earlier rule, and submitting the stored job changes nothing.
   * @throws the reason of the signal
   */
  async run(rules: readonly JobAdmission[]): Promise<Verdict> {
    const seen = new Map<JobAdmission, Job>();
    for (const rule of [...rules, ...rules]) {
      const before = this.#job;
      if (seen.get(rule) === before) continue;
      const label = `admission rule ${goQuote(rule.name)}`;
      try {
        const problems = await this.#apply(rule, label);
        if (problems.length > 0) {
          for (const problem of problems) this.#refusals.add(`${label} made the job invalid: ${problem}`);
          break;
        }
        if (seen.has(rule) && this.#job !== before) {
          throw new Error('it changed the job again: a change must be idempotent, and not undo that of another rule');
        }
      } catch (error) {
        this.#deps.signal.throwIfAborted();
        return { ...this.#verdict(), failure: `${label} failed: ${failureText(error)}` };
      }
      seen.set(rule, before);
    }
    return this.#verdict();
  }

  /** @returns the problems that the rule's change would cause */
  async #apply(rule: JobAdmission, label: string): Promise<readonly string[]> {
    const { clock, signal, reader } = this.#deps;
    const job = this.#job;
    const limits = { clock, signals: [signal], timeoutMs: rule.timeoutMs ?? DEFAULT_TIMEOUT_MS };
    // Both jobs have passed `checkJob`, which fills in the defaults.
    const request = { ...this.#request, job } as AdmissionRequest;
    const result = await raceDeadline(limits, (limited) => rule.admit(request, { signal: limited, reader }));
    const { refusals = [], warnings = [], job: changed } = decodeResult(result, job);
    for (const text of refusals) this.#refusals.add(`${label}: ${text}`);
    for (const text of warnings) this.#warnings.add(`${label}: ${text}`);
    if (changed === undefined || sameSpecification(changed, job)) return [];
    const checked = this.#check(changed);
    // A version that an earlier release stored may have problems of its own.
    const known = checked.problems.length === 0 ? [] : this.#check(job).problems;
    const problems = checked.problems.filter((problem) => !known.includes(problem));
    if (problems.length === 0 && !sameSpecification(checked.job, job)) this.#job = frozenCopy(checked.job);
    return problems;
  }

  /** Fills in defaults and validates. The limits of the namespace apply only to the final job, through their rule. */
  #check(given: Job): { readonly job: Job; readonly problems: readonly string[] } {
    const { job, problems } = checkJob(this.#deps.snapshot, given, this.#deps.settings);
    const { refusals } = NAMESPACE_RULE.admit({ job, namespace: this.#request.namespace });
    const all = [...problems, scalingProblem(job)].filter((problem) => problem !== undefined);
    return { job, problems: all.filter((problem) => !refusals.includes(problem)) };
  }

  #verdict(): Verdict {
    return { job: this.#job, refusals: [...this.#refusals], warnings: [...this.#warnings] };
  }
}

/** A deep copy that a rule cannot modify, which would bypass validation. */
function frozenCopy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  const copy = Array.isArray(value)
    ? value.map(frozenCopy)
    : Object.fromEntries(Object.entries(value).map(([key, each]) => [key, frozenCopy(each)]));
  return Object.freeze(copy) as T;
}
