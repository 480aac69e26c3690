import { defineResource } from '../resource.js';
import { UNIMPLEMENTED_ERRORS } from './errors.js';

export const UNIMPLEMENTED_API = defineResource({
  name: 'unimplemented',
  errors: UNIMPLEMENTED_ERRORS,
  routes: () => ({}),
});
