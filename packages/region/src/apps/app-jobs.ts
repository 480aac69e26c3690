// What the servers read from the jobs of an app. They never derive a job.
import {
  canonicalJob,
  sameSpecification,
  type Allocation,
  type Job,
  type JobKey,
  type TaskGroup,
} from '@steppe/domain';
import { jsonMap, tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';

export const MAX_CRON_TASKS = 100;

const CRON_NAME = /^[\w.-]{1,128}$/;
const CRON_META = jsonMap(v.unknown());

export const isAppService = (job: Job | undefined): boolean =>
  job?.meta['steppe_deploy'] === 'true' && job.type === 'service' && !job.id.includes('/');

/** The app to which a job would belong by its ID. */
export const appKeyOf = ({ namespace, id }: JobKey): JobKey => ({ namespace, id: id.split('/', 1)[0] ?? '' });

export const partKey = ({ namespace, id }: JobKey, part: string): JobKey => ({ namespace, id: `${id}/${part}` });

export const cronKey = (app: JobKey, name: string): JobKey => partKey(app, `cron-${name}`);

export const isAppPart = (job: Job): boolean => job.meta['steppe_deploy_app'] === appKeyOf(job).id;

/** `undefined` unless the job is a cron job of an app. */
export function cronNameOf(job: Job): string | undefined {
  if (job.periodic === undefined || !isAppPart(job)) return undefined;
  const { id: prefix } = cronKey(appKeyOf(job), '');
  const name = job.id.slice(prefix.length);
  return job.id.startsWith(prefix) && CRON_NAME.test(name) ? name : undefined;
}

export const declaredCronNames = ({ meta }: Job): readonly string[] =>
  Object.keys(tryDecodeJson(CRON_META, meta['steppe_deploy_cron'] ?? '{}') ?? {})
    .filter((name) => CRON_NAME.test(name))
    .slice(0, MAX_CRON_TASKS);

function sameWith(change: (group: TaskGroup) => TaskGroup): (a: Job | undefined, b: Job) => boolean {
  // The time of a restart replaces the instances, but makes no release.
  const changed = (job: Job): Job => ({
    ...job,
    meta: { ...job.meta, steppe_deploy_restarted: '' },
    taskGroups: job.taskGroups.map(change),
  });
  return (a, b) => a !== undefined && sameSpecification(changed(canonicalJob(a, a)), changed(canonicalJob(b, b)));
}

export const isSameJob = sameWith((group) => group);

export const isSameRelease = sameWith((group) => ({ ...group, count: 0 }));

export const isSameCode = sameWith((group) => ({
  ...group,
  count: 0,
  tasks: group.tasks.map((task) => ({ ...task, env: {}, secrets: [] })),
}));

export const needsRollout = ({ taskGroups }: Job): boolean =>
  taskGroups.some(({ count, update }) => count !== 0 && (update?.maxParallel ?? 0) > 0);

/** The digest of a pre-deploy step, if this allocation of it has succeeded. One that was stopped is complete too. */
export function succeededStep(job: Job | undefined, { clientStatus, taskStates }: Allocation): string | undefined {
  if (job === undefined || !isAppPart(job) || job.id !== partKey(appKeyOf(job), 'release').id) return undefined;
  const events = new Set(taskStates['app']?.events.map(({ type }) => type));
  const hasSucceeded = clientStatus === 'complete' && events.has('Started') && !events.has('Killing');
  return hasSucceeded ? job.meta['steppe_deploy_release']?.slice(0, 128) : undefined;
}
