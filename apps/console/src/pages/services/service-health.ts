import { counted } from '../../data/units.js';
import type { Tone } from '../../parts/label.js';

/** `unknown` if the node of the instance does not answer. */
export type InstanceHealth = 'healthy' | 'unhealthy' | 'pending' | 'unknown' | 'no checks';

export interface ServiceHealth {
  readonly status: string;
  readonly tone: Tone;
  readonly reason: string;
}

/**
 * The health of a service, which is green only if all its instances pass their checks.
 * @param isPartial - whether the service has further instances
 */
export function serviceHealthOf(instances: readonly InstanceHealth[], isPartial: boolean): ServiceHealth {
  const total = instances.length;
  const count = (wanted: InstanceHealth): number => instances.filter((health) => health === wanted).length;
  const share = (health: InstanceHealth): string =>
    `${count(health)} of ${counted(total, isPartial ? 'sampled instance' : 'instance')}`;
  if (total === 0) return { status: 'no instances', tone: 'neutral', reason: '' };
  if (count('unhealthy') > 0) {
    const reason = `${share('unhealthy')} unhealthy`;
    return count('unhealthy') === total
      ? { status: 'failing', tone: 'danger', reason }
      : { status: 'degraded', tone: 'warning', reason };
  }
  if (count('unknown') > 0) return { status: 'unknown', tone: 'warning', reason: `${share('unknown')} unreachable` };
  if (count('pending') > 0) return { status: 'pending', tone: 'info', reason: `${share('pending')} not checked yet` };
  if (count('no checks') === total) return { status: 'no checks', tone: 'neutral', reason: '' };
  const reason = `${share('healthy')} healthy`;
  if (isPartial || count('no checks') > 0) return { status: 'partly checked', tone: 'neutral', reason };
  return { status: 'healthy', tone: 'success', reason };
}
