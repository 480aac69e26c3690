import { defineResource } from '../resource.js';
import { ACL_ERRORS } from './errors.js';

export const ACL_API = defineResource({
  name: 'acl',
  errors: ACL_ERRORS,
  routes: () => ({}),
});
