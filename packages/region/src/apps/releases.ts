// The history of an app, as pure functions. In every list of releases, the newest comes first.
import type { Deployment, Job } from '@steppe/domain';
import { isSameCode, isSameJob, isSameRelease, parseRollback } from '@steppe/domain/internal';
import type { StoredRelease } from '@steppe/state/internal';
import { declaredCronNames, needsRollout } from './app-jobs.js';

type Releases = readonly StoredRelease[];

/** The number of deployed releases, and of the newest ones, that stay revertible. */
const REVERTIBLE = 10;
/** Older releases are forgotten together with their job versions. */
const LISTED = 30;
const MAX_LISTED = 100;
export const MAX_DESCRIPTION_LENGTH = 1_000;

export const servingRelease = (releases: Releases): StoredRelease | undefined =>
  releases.find(({ outcome }) => outcome === 'deployed');

export const releaseOfVersion = (releases: Releases, version: number): StoredRelease | undefined =>
  releases.find((each) => each.version <= version && version <= each.lastVersion);

interface NewVersion {
  readonly job: Job;
  readonly previous: Job | undefined;
  /** What is known about the release, if the version begins one. */
  readonly details: Partial<StoredRelease>;
}

/** Adds a version of the service job, which continues the newest release or begins another. */
export function withVersion(releases: Releases, { job, previous, details }: NewVersion): Releases {
  const [newest, ...older] = releases;
  const { version } = job;
  if (newest !== undefined && isSameRelease(previous, job)) {
    const hasFailed = newest.outcome === 'failed';
    const isRetry = details.kind === 'code' || (!job.stop && previous?.stop === false && isSameJob(previous, job));
    const continued = { ...newest, lastVersion: version };
    if (!hasFailed) return [continued, ...older];
    if (!isRetry)
      return [
        job.stop || !needsRollout(job) ? continued : { ...continued, outcome: 'pending', description: '' },
        ...older,
      ];
    const { kind, commit } = newest;
    const origin = (details.kind ?? kind) === 'revert' ? newest.origin : version;
    return [{ ...newRelease(job), ...contentOf(newest), kind, commit, origin, ...details }, ...releases];
  }
  return [
    { ...newRelease(job), kind: isSameCode(previous, job) ? 'values' : 'code', ...details },
    ...releases.map((each): StoredRelease => (each.outcome === 'pending' ? { ...each, outcome: 'cancelled' } : each)),
  ];
}

const newRelease = (job: Job): StoredRelease => ({
  version: job.version,
  lastVersion: job.version,
  timeMs: job.submitTimeMs,
  author: '',
  commit: '',
  kind: 'code',
  origin: job.version,
  isAutomatic: false,
  outcome: 'pending',
  description: '',
  content: job.version,
  isHandedIn: false,
  cronNames: declaredCronNames(job),
});

/** What a release shares with one that repeats it. */
export const contentOf = ({ content, isHandedIn, cronNames, submitter }: StoredRelease): Partial<StoredRelease> => ({
  content,
  isHandedIn,
  cronNames,
  ...(submitter && { submitter }),
});

export const revertTo = ({ origin, commit }: StoredRelease): Partial<StoredRelease> => ({
  kind: 'revert',
  origin,
  commit,
});

export type Rollout = Pick<Deployment, 'status' | 'statusDescription'>;

/** Ends the newest release, if its last job version or the rollout of that decides it. */
export function withOutcome(releases: Releases, job: Job, rollout?: Rollout): Releases {
  const [newest, ...older] = releases;
  if (newest?.outcome !== 'pending' || job.stop) return releases;
  if (rollout?.status === 'successful' || !needsRollout(job)) return [{ ...newest, outcome: 'deployed' }, ...older];
  if (rollout?.status !== 'failed') return releases;
  const cause = parseRollback(rollout.statusDescription)?.cause ?? rollout.statusDescription;
  return [{ ...newest, outcome: 'failed', description: cause.slice(0, MAX_DESCRIPTION_LENGTH) }, ...older];
}

/** The job versions that must stay. Reverts count as the release that they repeat, so that failures displace none. */
export function pinnedVersions(releases: Releases): ReadonlySet<number> {
  const byOrigin = new Map<number, number>();
  for (const { outcome, origin, version } of releases)
    if (outcome === 'deployed' && byOrigin.size < REVERTIBLE && !byOrigin.has(origin)) byOrigin.set(origin, version);
  return new Set([...[...byOrigin].flat(), ...releases.slice(0, REVERTIBLE).map(({ version }) => version)]);
}

/**
 * @param versions - the versions that the service job has
 * @returns the releases that stay in the record, and the contents that a revert or the leader can still need
 */
export function pruned(
  releases: Releases,
  versions: readonly number[],
): { readonly releases: Releases; readonly contents: ReadonlySet<number> } {
  const pinned = pinnedVersions(releases);
  const owners = new Set(versions.map((version) => releaseOfVersion(releases, version)));
  const needed = new Set(
    releases.filter((each, age) => pinned.has(each.version) || (age < MAX_LISTED && owners.has(each))),
  );
  return {
    releases: releases.filter((each, age) => age < LISTED || needed.has(each)),
    contents: new Set(Array.from(needed, ({ content }) => content)),
  };
}
