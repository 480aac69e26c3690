import { reservedName } from '@steppe/values/internal';
import { HEALTHY, type HealthCheck } from './health-check.js';

/** A role is healthy only while it makes progress. */
export const progressCheck = (
  role: HealthCheck['role'],
  findStall: () => { readonly code: string; readonly message: string } | undefined,
): HealthCheck => ({
  name: reservedName(`${role}-progress`),
  role,
  check: () => {
    const stall = findStall();
    return stall === undefined ? HEALTHY : { ok: false, ...stall };
  },
  // A stall is the cause of other failures, such as a lost leader.
  order: -1,
});
