import { templateSettings } from '@steppe/config';

/** As often as logins are retried. */
const DEFAULTS = { vault_retry: { max_backoff: '15s' } };

/**
 * The longest pause during an outage while a task has no usable secret. Delays that the operator has set take precedence.
 * @param form - `client.template` of a configuration
 */
export function maxOutagePauseMs(form: Parameters<typeof templateSettings>[0]): number {
  const { backoffMs, maxBackoffMs } = templateSettings([DEFAULTS, form].flat()).vaultRetry;
  return Math.max(backoffMs, maxBackoffMs);
}
