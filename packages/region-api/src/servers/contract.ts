import { defineResource } from '../resource.js';
import { SERVER_ERRORS } from './errors.js';

export const SERVERS_API = defineResource({
  name: 'servers',
  errors: SERVER_ERRORS,
  routes: () => ({}),
});
