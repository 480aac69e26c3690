import type { JobKey } from '@steppe/domain';
import { DEFAULT_NAMESPACE } from '@steppe/domain/internal';
import { isAppService } from '@steppe/domain/apps/internal';
import type { StateReader } from '@steppe/state';
import { APPS, jobKey, NAMESPACES } from '@steppe/state/internal';
import { readJob } from '../scheduling/job-rows.js';
import { appKeyOf, cronNameOf } from './app-jobs.js';

/** Whether garbage collection must leave a job, because its app can be started again. */
export function isKeptForApp(reader: StateReader, key: JobKey): boolean {
  const [job, app] = [readJob(reader, key), appKeyOf(key)];
  if (job === undefined || !isAppService(readJob(reader, app))) return false;
  if (key.namespace !== DEFAULT_NAMESPACE && reader.get(NAMESPACES, key.namespace) === undefined) return false;
  const name = cronNameOf(job);
  if (name === undefined) return key.id === app.id;
  return (
    reader.get(APPS, jobKey(app))?.cronTasks.some((task) => task.name === name && task.state !== 'removed') ?? true
  );
}
