import { token } from '@steppe/runtime/di';
import type { AdmittedJob } from './admitted-job.js';

/** Reads jobs from this server's copy of the state. They are frozen. Bound by the server role. */
export interface JobReader {
  /** The newest version of each job in a namespace, or in all with `*`; also of stopped and dead ones. */
  jobs(namespace: string): readonly AdmittedJob[];
  /** One job, as in {@link jobs}. */
  job(namespace: string, id: string): AdmittedJob | undefined;
}
export const JobReader = token<JobReader>('@steppe/extension/JobReader');
