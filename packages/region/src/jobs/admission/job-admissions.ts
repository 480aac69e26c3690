import { JOB_WIRE, NAMESPACE_WIRE, type Job } from '@steppe/domain';
import type { AdmissionOperation, AdmissionRequest, JobAdmission } from '@steppe/extension';
import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { FairSemaphore, rateLimitedLogger, withSignals } from '@steppe/runtime/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { collectNamed } from '../../contributions/collect-named.js';
import { describeMissingRule, type RegionRules } from '../../contributions/region-rules.js';
import { regionError } from '../../errors.js';
import { readJob } from '../../scheduling/job-rows.js';
import type { JobSettings } from '../job-settings.js';
import { readNamespace, type JobAuthor } from '../store-job.js';
import { NAMESPACE_RULE } from './namespace-rule.js';
import { RecordingReader } from './recording-reader.js';
import { RuleChain } from './rule-chain.js';
import { withSpecification } from './rule-result.js';
import { admitAll, objectionsOf, type Review, type Verdict } from './verdict.js';

export interface JobAdmissionsDeps {
  readonly rules: readonly JobAdmission[];
  /** The region's rules. If they are absent, no rule counts as missing. */
  readonly regionRules?: Pick<RegionRules, 'missing'>;
  readonly state: Pick<StateStore, 'snapshot'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The dependency of services that store or check jobs. */
export interface WithAdmissions {
  /** Default: no admission rules. */
  readonly admissions?: Pick<JobAdmissions, 'run'> | undefined;
}

type Caller = Pick<JobAuthor, 'caller' | 'callerSignal'>;
type Work<T> = (review: Review) => T | Promise<T>;

interface Decision {
  readonly verdict: Verdict;
  readonly reads: RecordingReader;
}

/** How often the rules decide for one request before concurrent writes make it fail. */
const MAX_REVIEWS = 10;
/** Operations whose job comes from the caller. */
const SUBMISSIONS: ReadonlySet<AdmissionOperation> = new Set(['register', 'plan', 'validate']);
/** Operations whose warnings reach no caller. */
const UNATTENDED: ReadonlySet<AdmissionOperation> = new Set(['dispatch', 'launch', 'auto-revert']);

/** Aborts a transaction that needs a verdict which the rules have not given yet. */
class VerdictMissing extends Error {
  readonly request: AdmissionRequest<Job>;
  readonly key: string;
  readonly isWrite: boolean;

  constructor(request: AdmissionRequest<Job>, { key, isWrite }: Pick<VerdictMissing, 'key' | 'isWrite'>) {
    super('the admission rules have not decided yet');
    this.request = request;
    this.key = key;
    this.isWrite = isWrite;
  }
}

/**
 * Applies admission rules, which may be asynchronous, to transactions, which cannot wait. A transaction that asks for a
 * verdict is aborted, and runs again once the rules have decided. A verdict only holds for exactly the job, stored
 * version, namespace and reads that the rules saw, so a concurrent write leads to a new decision.
 */
export class JobAdmissions implements Startable {
  readonly name = 'job-admission';
  /** Stops before the services that may be waiting for a rule. */
  readonly phase: Phase = 'listen';
  readonly #settings: JobSettings;
  readonly #deps: JobAdmissionsDeps;
  readonly #rules: readonly JobAdmission[];
  readonly #stopping = new AbortController();
  /** Writes whose rules read other jobs take turns. Otherwise each would invalidate the verdicts of all others. */
  readonly #writers = new FairSemaphore([Number.POSITIVE_INFINITY, 1]);

  /** @throws if a rule is malformed, or two have the same name */
  constructor(settings: JobSettings, deps: JobAdmissionsDeps) {
    this.#settings = settings;
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) };
    this.#rules = collectNamed<JobAdmission>('JobAdmission', [...deps.rules, NAMESPACE_RULE], (rule) =>
      typeof rule.admit === 'function' ? undefined : 'admit must be a function',
    );
  }

  async start(): Promise<void> {
    const rules = this.#rules.map(({ name }) => name).join(',');
    if (this.#deps.rules.length > 0) this.#deps.logger.info('admission rules are active', { rules });
  }

  async stop(): Promise<void> {
    this.#stopping.abort(regionError('NO_LEADER'));
  }

  /**
   * Runs `work` until it has all verdicts that it asks for.
   * @throws JOB_ADMISSION_CONFLICT, NO_LEADER while the server stops, and what `work` throws
   */
  async run<T>({ caller, callerSignal }: Caller, work: Work<T>): Promise<T> {
    const refusals = this.#deps.regionRules?.missing().map(describeMissingRule) ?? [];
    if (refusals.length > 0) return work((_reader, job) => ({ job, refusals, warnings: [] }));
    // Transactions apply the built-in rule themselves.
    if (this.#deps.rules.length === 0) return work(admitAll);
    const decisions = new Map<string, Decision>();
    const review: Review = (reader, job, operation) => {
      const request = requestOf(reader, job, { operation, caller });
      const key = keyOf(request);
      const decision = decisions.get(key);
      const isWrite = 'put' in reader;
      if (decision === undefined || (isWrite && !decision.reads.holdsIn(reader)))
        throw new VerdictMissing(request, { key, isWrite });
      return { ...decision.verdict, job: withSpecification(job, decision.verdict.job) };
    };
    const withCaller = <R>(step: (ended: AbortSignal) => Promise<R>): Promise<R> =>
      withSignals([this.#stopping.signal, callerSignal?.()], step);
    const attempt = async (reviews: number, isExclusive: boolean): Promise<T> => {
      try {
        return await work(review);
      } catch (error) {
        if (!(error instanceof VerdictMissing)) throw error;
        const { request, key, isWrite } = error;
        if (reviews >= MAX_REVIEWS) throw regionError('JOB_ADMISSION_CONFLICT', request.job.id);
        const decision = await withCaller((ended) => this.#decide(request, ended));
        decisions.set(key, decision);
        const scope = isWrite && !isExclusive ? decision.reads.conflictScope(request.job.namespace) : undefined;
        if (scope === undefined) return attempt(reviews + 1, isExclusive);
        return withCaller((ended) => this.#writers.run([scope], () => attempt(reviews + 1, true), ended));
      }
    };
    return attempt(0, false);
  }

  async #decide(request: AdmissionRequest<Job>, signal: AbortSignal): Promise<Decision> {
    const { state, clock, logger } = this.#deps;
    const snapshot = state.snapshot();
    const reads = new RecordingReader(snapshot);
    const deps = { settings: this.#settings, snapshot, reader: reads.reader, clock, signal };
    const verdict = await new RuleChain(request, deps).run(this.#rules);
    const { operation, job } = request;
    const fields = { operation, namespace: job.namespace, job: job.id };
    const error = objectionsOf(verdict).join('; ');
    if (verdict.failure !== undefined) logger.error('job admission failed', { ...fields, error });
    else if (error !== '') logger.info('job refused', { ...fields, error });
    else if (verdict.warnings.length > 0 && UNATTENDED.has(operation)) {
      logger.warn('job admitted with warnings', { ...fields, warnings: verdict.warnings.join('; ') });
    }
    signal.throwIfAborted();
    return { verdict, reads };
  }
}

/** Runs `work` with the admission rules, if there are any. @throws as {@link JobAdmissions.run} */
export const withReview = async <T>({ admissions }: WithAdmissions, author: Caller, work: Work<T>): Promise<T> =>
  admissions === undefined ? work(admitAll) : admissions.run(author, work);

function requestOf(
  reader: StateReader,
  given: Job,
  { operation, caller }: Pick<AdmissionRequest, 'operation' | 'caller'>,
): AdmissionRequest<Job> {
  const stored = readJob(reader, given);
  // A rule may trust the parent of a job, so a caller must not be able to claim one.
  const job = SUBMISSIONS.has(operation) ? { ...given, parentId: stored?.parentId ?? '' } : given;
  const namespace = readNamespace(reader, job.namespace) ?? { ...NAMESPACE_WIRE.empty, name: job.namespace };
  return { operation, job, stored, namespace, caller };
}

const keyOf = ({ operation, job, stored, namespace }: AdmissionRequest<Job>): string =>
  [operation, contentOf(job), stored && contentOf(stored), NAMESPACE_WIRE.write(namespace)].join('\n');

/** Leaves out what scheduling changes, and the indexes that differ between the attempts of a transaction. */
const contentOf = (job: Job): string =>
  JOB_WIRE.write({ ...job, status: '', createIndex: 0, modifyIndex: 0, jobModifyIndex: 0 });
