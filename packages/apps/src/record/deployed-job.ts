import type { ApiClient, Job, Task } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { JOB_WIRE } from '@steppe/domain';
import { isAppService, marksOf } from '@steppe/domain/apps/internal';
import { isSameRelease } from '@steppe/domain/internal';
import type { AppSpec, Process } from './app-spec.js';

export const isAppJob = (job: Parameters<typeof marksOf>[0]): boolean => isAppService(marksOf(job));

/** The only group of an app that has nothing but cron tasks. It never runs. */
export const IDLE_GROUP = 'idle';

export const runningProcesses = ({ processes }: AppSpec): readonly Process[] =>
  processes.every(({ name, count }) => name === IDLE_GROUP && count === 0) ? [] : processes;

export const taskOf = (job: Job | undefined): Task | undefined => job?.TaskGroups?.[0]?.Tasks?.[0];

/** Whether two versions of the service differ in nothing but their counts and restarts. */
export const isSameReleaseJob = (a: Job, b: Job): boolean =>
  isSameRelease(JOB_WIRE.decode(a, 'Job'), JOB_WIRE.decode(b, 'Job'));

export const readJob = (client: ApiClient, id: string): Promise<Job | undefined> =>
  unlessMissing(client.get('/v1/job/{id}', { id }));
