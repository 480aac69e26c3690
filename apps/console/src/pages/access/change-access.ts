import type { Need } from '../../data/use-allowed.js';

/** Only management tokens change ACL objects, so one check is enough for all of them. */
export const CHANGE_ACCESS: Need = 'PUT /v1/acl/token';
