import { integer, JOB_SUBMISSION_WIRE, type Job, type JobSubmission } from '@steppe/domain';
import { decodeNomadJob, wireSchema } from '@steppe/domain/internal';
import { jobKey } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { hash } from 'node:crypto';
import { regionError } from '../errors.js';

/** A job of the source with its history. */
export interface SourceJob {
  readonly key: string;
  readonly current: Job;
  /** Settings of the current version that cannot be stored. */
  readonly omissions: readonly string[];
  /** The oldest first. */
  readonly earlier: readonly Job[];
  /** Setting the stability of an earlier version makes it Nomad's current one. */
  readonly later: readonly Job[];
  readonly sources: ReadonlyMap<number, JobSubmission>;
  /** Whether it is stopped, or has finished its work. */
  readonly hasEnded: boolean;
  /** Changes with everything that an import copies. */
  readonly revision: string;
}

const VERSION_WIRE = wireSchema({ version: integer('Version') });

function listIn(json: unknown, name: string): readonly unknown[] {
  const value: unknown = Reflect.get(Object(json), name) ?? [];
  if (Array.isArray(value)) return value;
  throw regionError('JOB_INVALID', `${name} must be a list`);
}

/**
 * @param json - `Versions` as Nomad returns them, with the job's `Status`; their `Submissions`; and the current
 * `Version`, by default the newest
 * @throws FIELD_INVALID, JOB_INVALID
 */
export function decodeSourceJob(json: unknown): SourceJob {
  const decoded = listIn(json, 'Versions').map(decodeNomadJob);
  const versions = decoded.map(({ job }) => job).toSorted((a, b) => a.version - b.version);
  const named: unknown = Reflect.get(Object(json), 'Version');
  const current = versions.findLast(({ version }) => named === undefined || version === named);
  if (current === undefined) throw regionError('JOB_INVALID', 'a job needs at least one version, the current one');
  const key = jobKey(current);
  if (versions.some((each, at) => jobKey(each) !== key || each.version <= (versions[at - 1]?.version ?? -1))) {
    throw regionError('JOB_INVALID', `the versions of job ${goQuote(key)} must have its ID, and distinct numbers`);
  }
  const sources = new Map(
    listIn(json, 'Submissions').map((each) => [
      VERSION_WIRE.decode(each, 'Submission').version,
      JOB_SUBMISSION_WIRE.decode(each, 'Submission'),
    ]),
  );
  // A service that is dead without a stop has lost its allocations, or has a count of 0, and may run again.
  const hasEnded = current.stop || (current.status === 'dead' && ['batch', 'sysbatch'].includes(current.type));
  const marks = versions.map(({ version, submitTimeMs, stable, versionTag }) => [
    version,
    submitTimeMs,
    stable,
    versionTag,
    sources.has(version),
  ]);
  const revision = hash('sha256', JSON.stringify([current.version, current.jobModifyIndex, hasEnded, marks]), 'base64');
  return {
    key,
    current,
    omissions: decoded.flatMap(({ job, omissions }) => (job === current ? omissions : [])),
    earlier: versions.filter(({ version }) => version < current.version),
    later: versions.filter(({ version }) => version > current.version),
    sources,
    hasEnded,
    revision,
  };
}
