import { NAMESPACE_WIRE, type Job, type Namespace } from '@steppe/domain';
import {
  hostNetworkProblems,
  DEFAULT_NAMESPACE,
  DEFAULT_NODE_POOL,
  jobContextProblems,
  problemText,
} from '@steppe/domain/internal';
import type { AdmissionRequest } from '@steppe/extension';
import type { StateReader, StateTransaction } from '@steppe/state';
import { NAMESPACES, SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state/internal';
import { requireDomains } from '../domains/domain-admission.js';
import { regionError } from '../errors.js';
import { putJobVersion } from '../scheduling/job-rows.js';
import { requireUploads } from '../uploads/upload-rows.js';
import { NAMESPACE_RULE } from './admission/namespace-rule.js';
import { hasNodePool } from './node-pools.js';

/** The caller on whose behalf a job is stored. */
export interface JobAuthor {
  /** Whether the caller may register jobs while registration is disabled. */
  readonly isManagement: boolean;
  /** Throws if the caller may not run a job, for example because of its host volumes. Runs inside the transaction. */
  readonly authorize?: ((job: Job) => void) | undefined;
  /** The caller as admission rules see it; `undefined` for the server itself. */
  readonly caller?: AdmissionRequest['caller'];
  /** Aborts when the caller disconnects or loses its permission. A function, because watching for that has a cost. */
  readonly callerSignal?: () => AbortSignal;
}

/** The author of periodic launches and automatic reverts, which repeat a version that a caller was allowed to store. */
export const SERVER_AUTHOR: JobAuthor = { isManagement: true };

type VersionOptions = Parameters<typeof putJobVersion>[2];

/**
 * Writes a version of a job that may run. Every such write goes through here, so that none can skip a check.
 * @throws as {@link checkJobWrite}
 */
export function storeJob(tx: StateTransaction, job: Job, author: JobAuthor, options: VersionOptions): void {
  checkJobWrite(tx, job, author);
  putJobVersion(tx, job, options);
}

/** Writes the stopped version of a job. Stopping skips the checks, because it must always succeed. */
export function storeStoppedJob(tx: StateTransaction, job: Job, options: VersionOptions): void {
  putJobVersion(tx, { ...job, stop: true }, options);
}

/** @throws JOB_REGISTRATION_REJECTED, JOB_INVALID, APP_CONFLICT, and what the author's `authorize` throws */
export function checkJobWrite(reader: StateReader, job: Job, author: JobAuthor): void {
  requireRegistration(reader, author);
  author.authorize?.(job);
  const refusal = rejectionReason(reader, job);
  if (refusal !== undefined) throw regionError('JOB_INVALID', refusal);
  requireUploads(reader, job);
  if (author === SERVER_AUTHOR) return;
  requireDomains(reader, job);
}

/** @throws JOB_REGISTRATION_REJECTED */
export function requireRegistration(reader: StateReader, { isManagement }: JobAuthor): void {
  if (isManagement) return;
  const settings = reader.get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY);
  if (settings?.rejectJobRegistration === true) throw regionError('JOB_REGISTRATION_REJECTED');
}

/** Why the job's namespace or node pool now rejects it; `undefined` if the job may run. */
export function rejectionReason(reader: StateReader, job: Job): string | undefined {
  // An empty name stands for the default pool.
  const placed = job.nodePool === '' ? { ...job, nodePool: DEFAULT_NODE_POOL } : job;
  const namespace = readNamespace(reader, job.namespace);
  const hasPool = hasNodePool(reader, placed.nodePool);
  const problems =
    namespace !== undefined && hasPool
      ? [...NAMESPACE_RULE.admit({ job: placed, namespace }).refusals, ...hostNetworkProblems(job, namespace)]
      : jobContextProblems(placed, { namespace, hasNodePool: hasPool });
  return problems.length === 0 ? undefined : problemText(problems);
}

/** The default namespace exists without a row. */
export const readNamespace = (reader: StateReader, name: string): Namespace | undefined =>
  reader.get(NAMESPACES, name) ?? (name === DEFAULT_NAMESPACE ? { ...NAMESPACE_WIRE.empty, name } : undefined);
