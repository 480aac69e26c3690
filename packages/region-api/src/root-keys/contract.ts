import { defineResource } from '../resource.js';
import { ROOT_KEY_ERRORS } from './errors.js';

export const ROOT_KEYS_API = defineResource({
  name: 'root-keys',
  errors: ROOT_KEY_ERRORS,
  routes: () => ({}),
});
