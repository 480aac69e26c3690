import type { Logger } from '@steppe/runtime';
import { HEALTHY, type HealthCheck } from './health-check.js';

/** Warns about the parts of the agent that cannot do their work. The role itself works without them. */
export const faultsCheck = (role: HealthCheck['role'], { faults }: Logger): HealthCheck => ({
  name: `${role}-faults`,
  role,
  check: () => {
    const messages = faults?.messages ?? [];
    return messages.length === 0 ? HEALTHY : { ok: true, message: messages.join('; ') };
  },
  // Other warnings, such as an overdue heartbeat, are more likely to name the cause.
  order: 1_000,
});
