import { client } from '../../data/client.js';
import { deadlineSignal } from '../../data/deadline.js';
import { shortened } from '../../data/message-text.js';
import { CHECKS_TIMEOUT_MS, healthOf } from '../../data/use-checks.js';
import type { InstanceHealth } from './service-health.js';

export interface Checked {
  readonly health: InstanceHealth;
  /** What a failing check says; empty if none fails. */
  readonly cause: string;
}

const MAX_CAUSE = 200;

/** Asks the node of an allocation for the results of a service's checks. */
export async function readChecks(id: string, service: string, leave: AbortSignal): Promise<Checked> {
  const signal = deadlineSignal(CHECKS_TIMEOUT_MS, leave);
  const results = await client.get('/v1/client/allocation/{id}/checks', { id }, { signal }).catch(() => undefined);
  if (results === undefined) return { health: 'unknown', cause: '' };
  const own = Object.values(results).filter(({ Service }) => Service === service);
  const health = (healthOf(own) ?? 'no checks') as InstanceHealth;
  const failing = own.find(({ Status }) => Status === 'failure');
  const { StatusCode = 0, Output = '' } = failing ?? {};
  const words = [StatusCode > 0 ? `HTTP ${StatusCode}` : '', Output.replace(/^nomad: /, '').trim()];
  return { health, cause: shortened(words.filter(Boolean).join(': '), MAX_CAUSE) };
}
