// What the servers read from the jobs of an app. They never derive a job.
import type { Allocation, Job, JobKey } from '@steppe/domain';
import { APP_META, cronId, isAppPart, splitJobId, stepId } from '@steppe/domain/apps/internal';
import { jsonMap, tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';

export const MAX_CRON_TASKS = 100;

const CRON_NAME = /^[\w.-]{1,128}$/;
const CRON_META = jsonMap(v.unknown());

/** The app to which a job would belong by its ID. */
export const appKeyOf = ({ namespace, id }: JobKey): JobKey => ({ namespace, id: splitJobId(id).app });

export const stepKey = ({ namespace, id }: JobKey): JobKey => ({ namespace, id: stepId(id) });

export const cronKey = ({ namespace, id }: JobKey, name: string): JobKey => ({ namespace, id: cronId(id, name) });

/** `undefined` unless the job is a cron job of an app. */
export function cronNameOf(job: Job): string | undefined {
  if (job.periodic === undefined || !isAppPart(job)) return undefined;
  const { id: prefix } = cronKey(appKeyOf(job), '');
  const name = job.id.slice(prefix.length);
  return job.id.startsWith(prefix) && CRON_NAME.test(name) ? name : undefined;
}

export const declaredCronNames = ({ meta }: Job): readonly string[] =>
  Object.keys(tryDecodeJson(CRON_META, meta[APP_META.cron] ?? '{}') ?? {})
    .filter((name) => CRON_NAME.test(name))
    .slice(0, MAX_CRON_TASKS);

export const needsRollout = ({ taskGroups }: Job): boolean =>
  taskGroups.some(({ count, update }) => count !== 0 && (update?.maxParallel ?? 0) > 0);

/** The digest of a pre-deploy step, if this allocation of it has succeeded. One that was stopped is complete too. */
export function succeededStep(job: Job | undefined, { clientStatus, taskStates }: Allocation): string | undefined {
  if (job === undefined || !isAppPart(job) || job.id !== stepKey(appKeyOf(job)).id) return undefined;
  const events = new Set(taskStates['app']?.events.map(({ type }) => type));
  const hasSucceeded = clientStatus === 'complete' && events.has('Started') && !events.has('Killing');
  return hasSucceeded ? job.meta[APP_META.step]?.slice(0, 128) : undefined;
}
