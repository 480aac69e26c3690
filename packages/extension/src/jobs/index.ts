export type { AdmittedGroup, AdmittedJob, AdmittedTask } from './admitted-job.js';
export { JobReader } from './job-reader.js';
