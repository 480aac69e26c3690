import { defineResource } from '../resource.js';
import { VOLUME_ERRORS } from './errors.js';

export const VOLUMES_API = defineResource({
  name: 'volumes',
  errors: VOLUME_ERRORS,
  routes: () => ({}),
});
