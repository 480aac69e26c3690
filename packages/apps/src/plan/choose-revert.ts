import type { Job } from '@steppe/api';
import { appError } from '../errors.js';
import { releaseAt, type DeployedApp } from '../record/app-state.js';
import { isSameReleaseJob } from '../record/deployed-job.js';

interface Choice {
  readonly version: Job;
  readonly remark: string;
}

const LIST = '`steppe app releases` lists them';

/** @param to - a version or a tag @throws APP_REFUSED */
export function chooseRevert(app: DeployedApp, to: number | string | undefined): Choice {
  const { job, record, versions } = app;
  const [newest, previous] = record.Releases;
  // Repeating an interrupted command must not go further back.
  if (to === undefined && newest?.Kind === 'revert' && !newest.Automatic && newest.Outcome !== 'failed') {
    const remark = `The app has already been reverted from version ${previous?.Version} to version ${newest.Origin}. For another one, name it; ${LIST}.`;
    return { version: job, remark };
  }
  const wanted = to ?? lastGoodRelease(app);
  if (wanted === undefined)
    throw appError(
      'APP_REFUSED',
      `The app has no earlier stable version that nobody has taken back. To revert to another one, name it; ${LIST}.`,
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
  const origin = releaseAt(record, version.Version)?.Origin ?? version.Version;
  const same = origin === version.Version ? '' : `, which has the code and values of version ${origin}`;
  return {
    version,
    remark: `Reverting from version ${newest?.Version ?? job.Version} to version ${version.Version}${same}.`,
  };
}

/** The newest deployed release that differs from the current one, and from which no user has gone back since. */
function lastGoodRelease({ job, record, versions }: DeployedApp): number | undefined {
  const releases = record.Releases;
  const same = [job, ...versions.filter((each) => isSameReleaseJob(each, job))];
  const unwanted = new Set(same.map(({ Version }) => releaseAt(record, Version)?.Origin));
  for (const [at, { Origin, Outcome }] of releases.entries()) {
    const next = releases[at - 1];
    if (next?.Kind === 'revert' && !next.Automatic && next.Outcome !== 'failed' && next.Origin < Origin)
      unwanted.add(Origin);
    if (Outcome === 'deployed' && !unwanted.has(Origin))
      return releases.find((each) => each.Origin === Origin && each.Revertible)?.Version;
  }
  return undefined;
}
