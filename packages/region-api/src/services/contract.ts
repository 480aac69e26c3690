import { defineResource } from '../resource.js';
import { SERVICE_ERRORS } from './errors.js';

export const SERVICES_API = defineResource({
  name: 'services',
  errors: SERVICE_ERRORS,
  routes: () => ({}),
});
