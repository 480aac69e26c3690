import { defineResource } from '../resource.js';
import { NODE_ERRORS } from './errors.js';

export const NODES_API = defineResource({
  name: 'nodes',
  errors: NODE_ERRORS,
  routes: () => ({}),
});
