/** Cancels a watch. Idempotent. */
type Stop = () => void;

/**
 * Creates a signal for work on behalf of a caller. It aborts when the caller disconnects or loses permission.
 * @param call - aborts when the request ends for any reason
 * @param watch - calls back when the caller loses permission
 */
export function callerSignal(call: AbortSignal, watch: (onEnded: (reason: unknown) => void) => Stop): AbortSignal {
  const controller = new AbortController();
  if (call.aborted) {
    controller.abort(call.reason);
    return controller.signal;
  }
  const stop = watch((reason) => controller.abort(reason));
  call.addEventListener(
    'abort',
    () => {
      stop();
      controller.abort(call.reason);
    },
    { once: true },
  );
  return controller.signal;
}
