import type { Clock, LogLevel, Timer } from '@steppe/runtime';
import type { LogHub } from '../hub/log-hub.js';
import type { LogSubscription } from '../hub/subscription.js';
import type { ByteSink } from './byte-sink.js';
import { FrameWriter } from './frame-writer.js';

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
    return new Promise((resolve, reject) => {
      const pump = new MonitorPump(this.#options, { ...this.#deps, sink }, (error) => {
        signal.removeEventListener('abort', onAbort);
        if (error === undefined) resolve();
        else reject(error.reason);
      });
      const onAbort = (): void => pump.close();
      signal.addEventListener('abort', onAbort, { once: true });
    });
  }
}

type OnClosed = (error?: { readonly reason: unknown }) => void;

/** Moves lines from the subscription through the frame writer to the sink. */
class MonitorPump {
  readonly #clock: Clock;
  readonly #subscription: LogSubscription;
  readonly #frames: FrameWriter;
  readonly #reporter: Timer;
  readonly #onClosed: OnClosed;
  /** A line that the reader accepted only in part, and the position reached. */
  #rest: { readonly line: Uint8Array; readonly at: number } | undefined;
  #scheduled: Timer | undefined;
  #draining = false;
  #closed = false;

  constructor(
    options: MonitorOptions,
    { hub, clock, sink }: MonitorDeps & { readonly sink: ByteSink },
    onClosed: OnClosed,
  ) {
    const { plain = false, ...subscribe } = options;
    this.#clock = clock;
    this.#onClosed = onClosed;
    this.#subscription = hub.subscribe({
      ...subscribe,
      // Deferred, because a log call must not depend on the state of a socket.
      onReadable: () => this.#schedule(),
      // Synchronous, because records would be lost otherwise: a long burst arrives within one turn of the event loop.
      onFull: () => this.#drain(),
    });
    this.#frames = new FrameWriter(
      { plain, fileEvent: 'log', wholeCharacters: true },
      { clock, sink: this.guardSink(sink), onUnblocked: () => this.#drain() },
    );
    this.#reporter = clock.setTicker(REPORT_DROPPED_MS, () => this.#subscription.reportDropped());
  }

  close(error?: { readonly reason: unknown }): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#subscription.close();
    this.#frames.close();
    this.#reporter.cancel();
    this.#scheduled?.cancel();
    this.#rest = undefined;
    this.#onClosed(error);
  }

  /** An error of the sink must end the stream, not fail the log call or timer that triggered the write. */
  guardSink(sink: ByteSink): ByteSink {
    return {
      write: (bytes) => {
        try {
          return sink.write(bytes);
        } catch (reason) {
          this.close({ reason });
          return true;
        }
      },
      onDrain: (callback) => sink.onDrain(callback),
    };
  }

  #schedule(): void {
    this.#scheduled ??= this.#clock.setTimer(0, () => {
      this.#scheduled = undefined;
      this.#drain();
    });
  }

  #drain(): void {
    if (this.#draining) return;
    this.#draining = true;
    try {
      while (!this.#frames.blocked && !this.#closed) {
        const { line, at } = this.#rest ?? { line: this.#subscription.take(), at: 0 };
        if (line === undefined) return;
        const reached = this.#frames.add(line, at, 0);
        this.#rest = reached < line.length ? { line, at: reached } : undefined;
      }
    } finally {
      this.#draining = false;
    }
  }
}
