import type { ServiceCheck } from '@steppe/domain/internal';
import { formatDurationMs } from '@steppe/values/internal';
import { createHash } from 'node:crypto';

/** Prefix of the ids of checks that nodes register. */
export const CHECK_ID_PREFIX = '_nomad-check-';

/** Derives the id of a check in Consul as Nomad does, so that a changed check gets a new id. */
export function consulCheckId(serviceId: string, check: ServiceCheck): string {
  const headers = Object.entries(check.header)
    .map(([name, values]) => `${name}${values.join('')}`)
    .toSorted();
  const count = (name: string, value: number): string => (value === 0 ? '' : `${name}:${value}`);
  const hash = createHash('sha256');
  for (const text of [
    serviceId,
    check.name,
    check.type,
    check.command,
    ...check.args,
    check.path,
    check.protocol,
    check.portLabel,
    formatDurationMs(check.intervalMs),
    formatDurationMs(check.timeoutMs),
    check.method,
    check.body,
    check.onUpdate || 'require_healthy',
    check.notes,
    check.tlsSkipVerify ? 'true' : '',
    check.tlsServerName,
    ...headers,
    check.addressMode,
    check.grpcService,
    check.grpcUseTls ? 'true' : '',
    count('success', check.successBeforePassing),
    count('failures', check.failuresBeforeCritical),
    count('failures-before-warning', check.failuresBeforeWarning),
  ]) {
    hash.update(text);
  }
  return `${CHECK_ID_PREFIX}${hash.digest('hex')}`;
}
