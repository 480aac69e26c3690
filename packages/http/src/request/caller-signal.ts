import { AbortScope, onAbort } from '@steppe/runtime/internal';

/** Cancels a watch. Idempotent. */
type Stop = () => void;

/**
 * Creates a signal for work on behalf of a caller. It aborts when the caller disconnects or loses permission.
 * @param call - aborts when the request ends for any reason
 * @param watch - calls back when the caller loses permission
 */
export function callerSignal(call: AbortSignal, watch: (onEnded: (reason: unknown) => void) => Stop): AbortSignal {
  if (call.aborted) return call;
  const scope = new AbortScope({ signals: [call] });
  onAbort(
    scope.signal,
    watch((reason) => scope.abort(reason)),
  );
  return scope.signal;
}
