import { defineResource } from '../resource.js';
import { DEPLOYMENT_ERRORS } from './errors.js';

export const DEPLOYMENTS_API = defineResource({
  name: 'deployments',
  errors: DEPLOYMENT_ERRORS,
  routes: () => ({}),
});
