import { defineResource } from '../resource.js';
import { SCALING_ERRORS } from './errors.js';

export const SCALING_API = defineResource({
  name: 'scaling',
  errors: SCALING_ERRORS,
  routes: () => ({}),
});
