import { defineResource } from '../resource.js';
import { EVALUATION_ERRORS } from './errors.js';

export const EVALUATIONS_API = defineResource({
  name: 'evaluations',
  errors: EVALUATION_ERRORS,
  routes: () => ({}),
});
