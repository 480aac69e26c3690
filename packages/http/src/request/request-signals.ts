import type { ServerResponse } from 'node:http';

/** Shared, because creating an error takes longer than everything else that happens when a request ends. */
const CALLER_GONE = new Error('the caller disconnected');
export const AGENT_STOPPING = new Error('the agent is stopping');

/**
 * Provides an abort signal per response, created on first use. It aborts when the caller disconnects or the agent
 * stops.
 */
export class RequestSignals {
  /** Kept after the end of a response, because its handler may check later whether the caller has disconnected. */
  readonly #controllers = new WeakMap<ServerResponse, AbortController>();
  readonly #open = new Set<AbortController>();
  #stopped = false;

  of(res: ServerResponse): AbortSignal {
    const existing = this.#controllers.get(res);
    if (existing !== undefined) return existing.signal;
    const controller = new AbortController();
    this.#controllers.set(res, controller);
    this.#open.add(controller);
    if (this.#stopped) controller.abort(AGENT_STOPPING);
    const { socket } = res;
    const onGone = (): void => {
      this.#open.delete(controller);
      socket?.off('end', onGone);
      controller.abort(CALLER_GONE);
    };
    res.once('close', onGone);
    // If the caller disconnects without reading the pending reply, the response does not close.
    socket?.once('end', onGone);
    // The first use may come after these events.
    if (res.destroyed || socket?.readableEnded === true) onGone();
    return controller.signal;
  }

  stop(): void {
    this.#stopped = true;
    for (const controller of this.#open) controller.abort(AGENT_STOPPING);
  }
}
