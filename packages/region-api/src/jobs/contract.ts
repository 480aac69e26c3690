import { defineResource } from '../resource.js';
import { JOB_ERRORS } from './errors.js';

export const JOBS_API = defineResource({
  name: 'jobs',
  errors: JOB_ERRORS,
  routes: () => ({}),
});
