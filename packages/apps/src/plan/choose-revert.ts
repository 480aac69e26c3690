import type { AppRelease, Job } from '@steppe/api';
import { changedValues } from '@steppe/domain/apps/internal';
import { withoutHelper } from '../earlier/helper-version.js';
import { appError } from '../errors.js';
import { withValues } from '../jobs/service-job.js';
import { releaseAt, type DeployedApp } from '../record/app-state.js';
import { isSameReleaseJob } from '../record/deployed-job.js';
import { rightsOf } from '../record/job-rights.js';

interface Choice {
  readonly version: Job;
  readonly remark: string;
}

const LIST = '`steppe app releases` lists them';

/**
 * Chooses the job version to revert to.
 * @param to - a version or a tag
 * @throws APP_REFUSED
 */
export function chooseRevert(app: DeployedApp, to: number | string | undefined, keepsValues: boolean): Choice {
  const { job, record, versions } = app;
  const [newest, previous] = record.Releases;
  // Repeating an interrupted command must not go further back.
  if (to === undefined && isUsersRevert(newest)) {
    const target = targetText(newest.Origin, hasKeptValues(app, newest));
    const remark = `The app has already been reverted from version ${previous?.Version} to ${target}. For another one, name it; ${LIST}.`;
    return { version: job, remark };
  }
  const wanted = to ?? lastGoodRelease(app, keepsValues);
  if (wanted === undefined)
    throw appError(
      'APP_REFUSED',
      `The app has no earlier stable version${keepsValues ? ' with other code' : ''} that nobody has taken back. To revert to another one, name it; ${LIST}.`,
    );
  const isNumber = /^\d+$/.test(`${wanted}`);
  const version = versions.find(({ Version, VersionTag }) =>
    isNumber ? Version === Number(wanted) : VersionTag?.Name === wanted,
  );
  if (version === undefined)
    throw appError(
      'APP_REFUSED',
      `The app keeps no version ${isNumber ? wanted : `with the tag "${wanted}"`}. Name one that is revertible; ${LIST}.`,
    );
  if (version.Version === job.Version) throw appError('APP_REFUSED', `Version ${job.Version} is the current version.`);
  if (keepsValues && isSameReleaseJob(withoutValues(version), withoutValues(job)))
    return {
      version,
      remark: `The app already has the code of version ${version.Version}, and its values stay as they are.`,
    };
  const release = releaseAt(record, version.Version);
  const origin = release === undefined ? version.Version : firstWithSame(app, release);
  const same = origin === version.Version || keepsValues ? '' : `, which has the code and values of version ${origin}`;
  return {
    version,
    remark: `Reverting from version ${newest?.Version ?? job.Version} to ${targetText(version.Version, keepsValues)}${same}.`,
  };
}

const targetText = (version: number, keepsValues: boolean): string =>
  `${keepsValues ? 'the code of ' : ''}version ${version}`;

const isUsersRevert = (release: AppRelease | undefined): release is AppRelease & { Kind: 'revert' } =>
  release?.Kind === 'revert' && !release.Automatic && release.Outcome !== 'failed';

const jobAt = ({ versions }: DeployedApp, version: number): Job | undefined =>
  versions.find(({ Version }) => Version === version);

/**
 * Finds the first version that had both the code and the values of a release. `Origin` tracks only the code, so the
 * values are compared here.
 */
function firstWithSame(app: DeployedApp, { Version, Origin }: AppRelease): number {
  const own = jobAt(app, Version);
  const hasSameValues = (other: Job | undefined): boolean =>
    own === undefined ||
    other === undefined ||
    changedValues(rightsOf(own).storedKeys, rightsOf(other).storedKeys).length === 0;
  const repeats = app.record.Releases.filter((each) => each.Origin === Origin).map((each) => each.Version);
  return [...repeats, Origin].findLast((each) => hasSameValues(jobAt(app, each))) ?? Version;
}

const hasKeptValues = (app: DeployedApp, release: AppRelease): boolean =>
  firstWithSame(app, release) !== release.Origin;

const withoutValues = (job: Job): Job => ({ ...job, ...withValues(job, {}) }) as Job;

/** Finds the newest deployed release that differs from the current one, and that no user has reverted since. */
function lastGoodRelease(app: DeployedApp, keepsValues: boolean): number | undefined {
  const { job, record, versions } = app;
  const releases = record.Releases;
  const unwanted = new Set<number>();
  const exclude = (model: Job, ignoresValues: boolean): void => {
    const compared = (each: Job): Job => withoutHelper(ignoresValues ? withoutValues(each) : each);
    for (const each of [model, ...versions]) {
      const release = releaseAt(record, each.Version);
      if (release !== undefined && isSameReleaseJob(compared(each), compared(model)))
        unwanted.add(firstWithSame(app, release));
    }
  };
  exclude(job, keepsValues);
  for (const [at, release] of releases.entries()) {
    const [next, first] = [releases[at - 1], firstWithSame(app, release)];
    if (isUsersRevert(next) && next.Origin < first) {
      unwanted.add(first);
      // A user who keeps the values, in that revert or in this one, rejects the code. So all versions with it are
      // excluded.
      const abandoned = jobAt(app, release.Version);
      const target = jobAt(app, next.Version);
      const hasChangedCode = abandoned && target && !isSameReleaseJob(withoutValues(abandoned), withoutValues(target));
      if (hasChangedCode === true && (keepsValues || hasKeptValues(app, next))) exclude(abandoned, true);
    }
    if (release.Outcome === 'deployed' && !unwanted.has(first))
      return releases.find((each) => each.Revertible && firstWithSame(app, each) === first)?.Version;
  }
  return undefined;
}
