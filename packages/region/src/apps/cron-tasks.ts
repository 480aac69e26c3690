// What becomes of the cron tasks of an app, as pure functions.
import type { Job } from '@steppe/domain';
import { isSameJob } from '@steppe/domain/internal';
import type { AppRecord, StoredCronTask } from '@steppe/state/internal';
import { servingRelease } from './releases.js';

export const NONE = -1;

export const cronTaskOf = ({ cronTasks }: AppRecord, name: string): StoredCronTask =>
  cronTasks.find((each) => each.name === name) ?? {
    name,
    state: 'removed',
    jobVersion: NONE,
    release: NONE,
    followed: NONE,
    problem: '',
  };

export const withCronTask = (app: AppRecord, task: StoredCronTask): AppRecord => ({
  ...app,
  cronTasks: [...app.cronTasks.filter(({ name }) => name !== task.name), task].toSorted((a, b) =>
    a.name < b.name ? -1 : 1,
  ),
});

/** Whether only earlier releases have the task. */
function isDropped({ releases }: AppRecord, name: string): boolean {
  const [newest] = releases;
  const having = releases.filter(({ cronNames }) => cronNames.includes(name));
  const serving = newest?.isHandedIn === true ? servingRelease(releases) : undefined;
  return having.length > 0 && !having.some((each) => each === newest || each === serving);
}

/**
 * The state of a cron task after a caller has stopped or purged its job. The task is paused, unless the app no longer
 * has it.
 */
export const afterStop = (app: AppRecord, task: StoredCronTask): StoredCronTask => ({
  ...task,
  state: task.state !== 'paused' && isDropped(app, task.name) ? 'removed' : 'paused',
});

export interface CronSituation {
  readonly app: AppRecord;
  readonly isAppStopped: boolean;
  readonly task: StoredCronTask;
  readonly existing: Job | undefined;
  /** Its job in the release that serves. */
  readonly wanted: Job | undefined;
}

/**
 * A caller registers a cron job that is not stopped.
 * @param isEarlier - whether it repeats one of its versions
 * @returns also whether the job belongs to the newest release, whose command line registers its cron jobs itself
 */
export function afterRegistration(
  { app, isAppStopped, task, existing, wanted }: CronSituation,
  job: Job,
  isEarlier: boolean,
): { readonly task: StoredCronTask; readonly isOfNewest: boolean } {
  const [newest] = app.releases;
  const serving = servingRelease(app.releases)?.version ?? NONE;
  const active = { ...task, state: isAppStopped ? 'held' : 'scheduled', problem: '' } as const;
  const isSame = isSameJob(existing, job);
  const isPaused = task.state === 'paused';
  // Starting a job can bring back the last version that ran, whose code is old.
  if (isPaused && isEarlier)
    return { task: isSame ? active : { ...active, release: NONE, followed: NONE }, isOfNewest: false };
  if (newest?.isHandedIn === false && task.followed < newest.version && !isDropped(app, task.name))
    return {
      task: { ...(isPaused ? task : active), release: newest.version, followed: newest.version },
      isOfNewest: true,
    };
  const edited = {
    ...active,
    release: isSameJob(wanted, job) ? serving : NONE,
    followed: Math.max(task.followed, serving),
  };
  return { task: isSame ? active : edited, isOfNewest: false };
}

/** The task and its job as the leader should leave them. */
export function planCronTask({ app, isAppStopped, task, existing, wanted }: CronSituation): {
  readonly task: StoredCronTask;
  readonly job: Job | undefined;
} {
  const serving = servingRelease(app.releases);
  const isDue = serving !== undefined && task.followed < serving.version;
  const isPaused = task.state === 'paused';
  // A purged job stays away, or destroying an app would never end.
  const takesWanted =
    wanted !== undefined && (existing === undefined ? !isPaused && (isDue || task.state === 'held') : isDue);
  const isLacking =
    isDue &&
    wanted === undefined &&
    !serving.cronNames.includes(task.name) &&
    (serving.isHandedIn || serving.kind === 'revert');
  const job = takesWanted ? wanted : existing;
  const isOutdated =
    serving?.isHandedIn === true && wanted === undefined && task.release !== NONE && task.release <= serving.version;
  const staysAway =
    task.state === 'removed' || (task.state === 'held' && !isAppStopped && (isOutdated || isDropped(app, task.name)));
  const isRemoved = job === undefined || isLacking || (staysAway && !takesWanted);
  const state = isPaused ? 'paused' : isRemoved ? 'removed' : isAppStopped ? 'held' : 'scheduled';
  const version = serving?.version ?? NONE;
  return {
    task: {
      ...task,
      state,
      problem: '',
      ...((takesWanted || isLacking) && { followed: version }),
      ...(takesWanted && { release: version }),
    },
    job: job && { ...job, stop: state !== 'scheduled' },
  };
}
