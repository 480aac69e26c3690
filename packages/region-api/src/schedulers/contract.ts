import { defineResource } from '../resource.js';
import { SCHEDULER_ERRORS } from './errors.js';

export const SCHEDULERS_API = defineResource({
  name: 'schedulers',
  errors: SCHEDULER_ERRORS,
  routes: () => ({}),
});
