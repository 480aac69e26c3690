import type { Job, JobKey } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { domainsOfJob } from '@steppe/domain/internal';
import { JOB_VERSIONS, type StateReader } from '@steppe/state';
import { APPS, jobKey, jobVersionKey } from '@steppe/state/internal';
import { servingRelease } from '../apps/releases.js';
import { findJob } from './find-job.js';

/** An app and the domains that it asks for. Whether it gets them is up to `DomainOwners`. */
export interface Claim {
  readonly job: Job;
  /** The domains of the release that serves. */
  readonly serving: ReadonlySet<string>;
  /**
   * The domains of the serving release and of a newer one. A rollout thus gives up none that its rollback would need.
   */
  readonly domains: ReadonlySet<string>;
}

export const domainsOf = (job: Job | undefined): readonly string[] => (job === undefined ? [] : domainsOfJob(job));

/** The version of an app whose release serves. */
export function findServing(reader: StateReader, job: Job): Job | undefined {
  const release = servingRelease(reader.get(APPS, jobKey(job))?.releases ?? []);
  // A stopped app gives up a domain without a rollout.
  return job.stop ? job : release && reader.get(JOB_VERSIONS, jobVersionKey(job, release.version));
}

const claims = new WeakMap<Job, Claim & { readonly served: Job | undefined }>();

/**
 * The claim of an app; `undefined` for any other job. An unchanged claim is the same object, so caches can compare
 * claims by identity.
 */
export function readClaim(reader: StateReader, key: JobKey): Claim | undefined {
  const job = findJob(reader, key);
  if (job === undefined || !isAppService(job) || reader.get(APPS, jobKey(key)) === undefined) return undefined;
  const served = findServing(reader, job);
  const known = claims.get(job);
  if (known !== undefined && known.served === served) return known;
  const serving = new Set(domainsOf(served));
  const claim = { job, served, serving, domains: new Set([...domainsOf(job), ...serving]) };
  claims.set(job, claim);
  return claim;
}

export const readClaims = (reader: StateReader, namespace: string): readonly Claim[] =>
  [...reader.range(APPS, { prefix: `${namespace}/` })].flatMap((app) => readClaim(reader, app) ?? []);
