/**
 * A signal that aborts with any of `signals`, or with a `TimeoutError` after `timeoutMs`, which may be `Infinity`.
 * The console cannot import the agents' `withDeadline`. Its signals go to `fetch`, and must also end the response body.
 */
export function deadlineSignal(timeoutMs: number, ...signals: readonly (AbortSignal | undefined)[]): AbortSignal {
  const timeout = Number.isFinite(timeoutMs) ? AbortSignal.timeout(timeoutMs) : undefined;
  if (timeout !== undefined && signals.length === 0) return timeout;
  return AbortSignal.any([timeout, ...signals].filter((signal) => signal !== undefined));
}
