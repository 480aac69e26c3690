import { defineResource } from '../resource.js';
import { EVENT_ERRORS } from './errors.js';

export const EVENTS_API = defineResource({
  name: 'events',
  errors: EVENT_ERRORS,
  routes: () => ({}),
});
