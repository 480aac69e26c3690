import { defineResource } from '../resource.js';
import { SNAPSHOT_ERRORS } from './errors.js';

export const SNAPSHOTS_API = defineResource({
  name: 'snapshots',
  errors: SNAPSHOT_ERRORS,
  routes: () => ({}),
});
