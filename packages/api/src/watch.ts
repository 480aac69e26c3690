import { ConnectionFailed, UnexpectedResponse } from './errors.js';
import type { Page } from './page.js';
import { pause } from './pause.js';
import type { RequestParameters } from './request-path.js';

export interface WatchOptions {
  readonly signal?: AbortSignal | undefined;
  /** Additional parameters for the blocking queries. With `wait`, an unchanged value is yielded again after that time. */
  readonly whileWaiting?: RequestParameters | undefined;
  /** Delays before consecutive retries, in milliseconds. One more failure ends the watch. Default: five of one second. */
  readonly retryPausesMs?: readonly number[] | undefined;
}

/** Minimum interval between unchanged reads: agents do not always block, especially during shutdown. */
const PAUSE_MS = 1_000;
/** Long enough for the servers to elect a leader. */
const RETRY_PAUSES_MS: readonly number[] = [1_000, 1_000, 1_000, 1_000, 1_000];

/** Yields a value now and after each change. @param read - reads it, as a blocking query if given an index */
export async function* watchValue<T>(
  read: (more: RequestParameters) => Promise<Page<T>>,
  { signal, whileWaiting = {}, retryPausesMs = RETRY_PAUSES_MS }: WatchOptions,
): AsyncGenerator<T, never, undefined> {
  /** Index of the last value. It is 0 as long as there was no change at all; agents do not wait for the first one. */
  let index: number | undefined;
  let hasAnswered = false;
  let failures = 0;
  for (;;) {
    let page: Page<T>;
    const startMs = performance.now();
    try {
      page = await read(index === undefined || index === 0 ? {} : { ...whileWaiting, index });
      hasAnswered = true;
      failures = 0;
    } catch (error) {
      const pauseMs = retryPausesMs[failures];
      failures += 1;
      if (pauseMs === undefined || !isPassing(error, hasAnswered) || signal?.aborted === true) throw error;
      await pause(pauseMs, signal);
      continue;
    }
    const isUnchanged = page.index !== undefined && page.index === index;
    if (!isUnchanged || whileWaiting['wait'] !== undefined) yield page.value;
    if (isUnchanged || page.index === undefined) await pause(PAUSE_MS - (performance.now() - startMs), signal);
    // A lower index belongs to a different state, for example one restored from a snapshot.
    index = page.index !== undefined && page.index < (index ?? 0) ? undefined : page.index;
  }
}

/** Whether the same read may succeed later. An agent that has responded before may be restarting. */
const isPassing = (error: unknown, hasAnswered: boolean): boolean =>
  error instanceof UnexpectedResponse ? error.status >= 500 : error instanceof ConnectionFailed && hasAnswered;
