import { defineResource } from '../resource.js';
import { NAMESPACE_ERRORS } from './errors.js';

export const NAMESPACES_API = defineResource({
  name: 'namespaces',
  errors: NAMESPACE_ERRORS,
  routes: () => ({}),
});
