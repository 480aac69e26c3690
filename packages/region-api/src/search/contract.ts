import { defineResource } from '../resource.js';
import { SEARCH_ERRORS } from './errors.js';

export const SEARCH_API = defineResource({
  name: 'search',
  errors: SEARCH_ERRORS,
  routes: () => ({}),
});
