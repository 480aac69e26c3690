import type { Job } from '@steppe/api';

/** Whether a job has no allocations of its own, but launches others. */
export const isLauncher = (job: Job): boolean => isParameterized(job) || job.Periodic !== null;

export const isParameterized = ({ ParameterizedJob, Dispatched }: Job): boolean =>
  ParameterizedJob !== null && !Dispatched;

export const isOnEveryNode = ({ Type }: Job): boolean => Type === 'system' || Type === 'sysbatch';

export const hasDeployments = ({ Type }: Job): boolean => Type !== 'batch' && Type !== 'sysbatch';
