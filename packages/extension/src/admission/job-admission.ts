import type { ResolvedCaller } from '@steppe/acl';
import type { Job, Namespace } from '@steppe/domain';
import { token } from '@steppe/runtime/di';
import type { RowIndexes, Table } from '@steppe/state';
import type { AdmittedJob } from '../jobs/admitted-job.js';

/**
 * Why a job is checked. `register` includes starting a stopped job; `launch` is a periodic launch, scheduled or forced;
 * `auto-revert` is the rollback of a failed deployment.
 */
export type AdmissionOperation =
  | 'register'
  | 'plan'
  | 'validate'
  | 'revert'
  | 'auto-revert'
  | 'scale'
  | 'dispatch'
  | 'launch';

/** What a rule decides on. The jobs and the namespace are frozen. */
export interface AdmissionRequest<Checked extends Job = AdmittedJob> {
  readonly operation: AdmissionOperation;
  /** A valid job with all defaults, and with the changes of earlier rules. For `dispatch` and `launch`, the child. */
  readonly job: Checked;
  /** The newest stored version of the job; `undefined` for a new job. */
  readonly stored: Checked | undefined;
  readonly namespace: Namespace;
  /** `undefined` if the leader acts on its own: for a scheduled launch, or when it fails a deployment. */
  readonly caller: Pick<ResolvedCaller, 'accessorId' | 'name' | 'acl' | 'workload'> | undefined;
}

/** Reads one snapshot of the region. Every read is checked again at the write; if it has changed, the rules decide again. */
export interface AdmissionReader {
  /**
   * The newest version of each job in a namespace, or in all with `*`; also of stopped and dead ones. A change of the
   * status between `pending` and `running` is not checked again.
   */
  jobs(namespace: string): readonly AdmittedJob[];
  /** One job, as in {@link jobs}. */
  job(namespace: string, id: string): AdmittedJob | undefined;
  get<Row extends RowIndexes>(table: Table<Row>, key: string): Row | undefined;
  /** All rows of a table, by key. */
  rows<Row extends RowIndexes>(table: Table<Row>): readonly Row[];
}

/** The second argument of a rule. */
export interface AdmissionContext {
  /** Aborts when the time limit is reached, or the caller is gone. */
  readonly signal: AbortSignal;
  readonly reader: AdmissionReader;
}

/** The decision of a rule. An empty result admits the job as it is. */
export interface AdmissionResult {
  /** Reasons to refuse the job, for its author. */
  readonly refusals?: readonly string[] | undefined;
  readonly warnings?: readonly string[] | undefined;
  /**
   * A changed copy of the job, with the same id, namespace and type. The rule is called again with the result, and must
   * not change it any further.
   */
  readonly job?: Job | undefined;
}

/** Contribution point: a rule that refuses, changes or warns about jobs. It runs on the leader. */
export interface JobAdmission {
  /** Unique; shown to users with the rule's refusals and warnings. */
  readonly name: string;
  /** Lower values run first; equal ones in the order of their bindings. Default: 0. */
  readonly order?: number;
  /** Time limit of one call in milliseconds. Default: 10,000. */
  readonly timeoutMs?: number;
  /**
   * Decides on a job. May be called several times for one request, so it must have no side effects. If it throws or
   * times out, the job is not admitted.
   */
  admit(
    request: AdmissionRequest,
    context: AdmissionContext,
  ): AdmissionResult | undefined | Promise<AdmissionResult | undefined>;
}
export const JobAdmission = token<JobAdmission>('@steppe/extension/JobAdmission');
