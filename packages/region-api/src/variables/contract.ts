import { defineResource } from '../resource.js';
import { VARIABLE_ERRORS } from './errors.js';

export const VARIABLES_API = defineResource({
  name: 'variables',
  errors: VARIABLE_ERRORS,
  routes: () => ({}),
});
