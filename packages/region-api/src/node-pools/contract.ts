import { defineResource } from '../resource.js';
import { NODE_POOL_ERRORS } from './errors.js';

export const NODE_POOLS_API = defineResource({
  name: 'node-pools',
  errors: NODE_POOL_ERRORS,
  routes: () => ({}),
});
