import type { Clock, LogLevel, Timer } from '@steppe/runtime';
import { onAbort } from '@steppe/runtime/internal';
import type { LogHub } from '../hub/log-hub.js';
import type { ByteSink } from './byte-sink.js';
import { FrameWriter } from './frame-writer.js';
import { streamTo, type GatedSink } from './gated-sink.js';

const REPORT_DROPPED_MS = 3_000;

export interface MonitorOptions {
  /** Threshold of this stream, independent of the agent's. */
  readonly level: LogLevel;
  /** JSON lines; default false. */
  readonly json?: boolean;
  /** Prints each caller's file and line; default false. */
  readonly location?: boolean;
  /** Sends raw lines instead of frames, and no heartbeats; default false. */
  readonly plain?: boolean;
  /** See {@link SubscribeOptions.maxRecords}. */
  readonly maxRecords?: number;
  /** See {@link SubscribeOptions.maxBytes}. */
  readonly maxBytes?: number;
}

export interface MonitorDeps {
  readonly hub: LogHub;
  readonly clock: Clock;
}

/**
 * Streams new log records to one reader. Its buffer for a slow reader is limited; records that exceed it are counted and
 * reported in the stream every three seconds.
 */
export class MonitorStream {
  readonly #options: MonitorOptions;
  readonly #deps: MonitorDeps;

  constructor(options: MonitorOptions, deps: MonitorDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Streams until the signal aborts, then frees all resources and resolves. The subscription exists when the call returns.
   * Rejects with errors of the sink.
   */
  run(sink: ByteSink, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return streamTo(sink, signal, (out) => pumpLines(this.#options, this.#deps, out));
  }
}

/** Moves lines from a subscription through the frame writer to the sink, until the stream is over. */
function pumpLines(
  { plain = false, ...options }: MonitorOptions,
  { hub, clock }: MonitorDeps,
  out: GatedSink,
): Promise<void> {
  /** A line that the reader accepted only in part, and the position reached. */
  let rest: { readonly line: Uint8Array; readonly at: number } | undefined;
  let scheduled: Timer | undefined;
  let isDraining = false;
  const drain = (): void => {
    if (isDraining) return;
    isDraining = true;
    while (out.gate.isOpen) {
      const { line, at } = rest ?? { line: subscription.take(), at: 0 };
      if (line === undefined) break;
      const reached = frames.add(line, at, 0);
      rest = reached < line.length ? { line, at: reached } : undefined;
    }
    isDraining = false;
  };
  const subscription = hub.subscribe({
    ...options,
    // Deferred, because a log call must not depend on the state of a socket.
    onReadable: () => {
      scheduled ??= clock.setTimer(0, () => {
        scheduled = undefined;
        drain();
      });
    },
    // Synchronous, because records would be lost otherwise: a long burst arrives within one turn of the event loop.
    onFull: drain,
  });
  const frames = new FrameWriter({ plain, fileEvent: 'log', wholeCharacters: true }, { clock, out });
  const reporter = clock.setTicker(REPORT_DROPPED_MS, () => subscription.reportDropped());
  out.onDrain = drain;
  return new Promise((resolve) => {
    onAbort(out.over, () => {
      subscription.close();
      frames.close();
      reporter.cancel();
      scheduled?.cancel();
      resolve();
    });
  });
}
