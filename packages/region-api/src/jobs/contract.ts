import { defineResource } from '../resource.js';
import { CHECK_ROUTES } from './check-contract.js';
import { COLLECTION_ROUTES } from './collection-contract.js';
import { DEPLOYMENT_ROUTES } from './deployment-contract.js';
import { JOB_ERRORS } from './errors.js';
import { HEALTH_ROUTES } from './health-contract.js';
import { JOB_ROUTES } from './job-contract.js';
import { LAUNCH_ROUTES } from './launch-contract.js';
import { STATUS_ROUTES } from './status-contract.js';
import { VERSION_ROUTES } from './version-contract.js';

/** `/v1/jobs`, `/v1/job/…` and `/v1/validate/job`. */
export const JOBS_API = defineResource({
  name: 'jobs',
  errors: JOB_ERRORS,
  routes: () => ({
    ...COLLECTION_ROUTES,
    ...JOB_ROUTES,
    ...VERSION_ROUTES,
    ...DEPLOYMENT_ROUTES,
    ...LAUNCH_ROUTES,
    ...STATUS_ROUTES,
    ...HEALTH_ROUTES,
    ...CHECK_ROUTES,
  }),
});
