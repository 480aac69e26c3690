import { defineResource } from '../resource.js';
import { ALLOCATION_ERRORS } from './errors.js';

export const ALLOCATIONS_API = defineResource({
  name: 'allocations',
  errors: ALLOCATION_ERRORS,
  routes: () => ({}),
});
