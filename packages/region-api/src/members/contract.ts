import { defineResource } from '../resource.js';
import { MEMBER_ERRORS } from './errors.js';

export const MEMBERS_API = defineResource({
  name: 'members',
  errors: MEMBER_ERRORS,
  routes: () => ({}),
});
