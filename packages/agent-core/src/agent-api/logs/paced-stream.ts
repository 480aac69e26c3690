import { stream, type ByteSink, type Reply, type StreamWriter } from '@steppe/http';
import { SystemClock, type Clock, type Timer } from '@steppe/runtime';

/** Writes that follow each other sooner are sent together, unless they reach `MAX_HELD_BYTES`. */
const PACE_MS = 40;
const MAX_HELD_BYTES = 64 * 1_024;

/**
 * Streams a log in few large writes. Each write costs a TLS record, a flush of the compressor, a message to the
 * forwarding agent and a wake-up of the reader, which for a line or a frame is more than producing it.
 * @param clock - real by default even in a simulated agent, because the cost is real
 */
export const pacedStream = (type: string, run: StreamWriter, clock: Clock = new SystemClock()): Reply =>
  stream(type, async (sink, options) => {
    const paced = new PacedSink(sink, clock);
    try {
      await run(paced, options);
    } finally {
      paced.end();
    }
  });

class PacedSink implements ByteSink {
  readonly #sink: ByteSink;
  readonly #clock: Clock;
  #held: Uint8Array[] = [];
  #heldBytes = 0;
  /** Runs from each write to the sink. */
  #pause: Timer | undefined;
  #isBlocked = false;
  #onDrain: (() => void) | undefined;

  constructor(sink: ByteSink, clock: Clock) {
    this.#sink = sink;
    this.#clock = clock;
  }

  write(bytes: Uint8Array): boolean {
    this.#held.push(bytes);
    this.#heldBytes += bytes.length;
    if (this.#pause === undefined || this.#heldBytes >= MAX_HELD_BYTES) this.#flush();
    return !this.#isBlocked;
  }

  onDrain(callback: () => void): void {
    if (this.#isBlocked) this.#onDrain = callback;
    else callback();
  }

  end(): void {
    this.#flush();
    this.#pause?.cancel();
  }

  #flush(): void {
    this.#pause?.cancel();
    this.#pause = undefined;
    if (this.#held.length === 0) return;
    this.#pause = this.#clock.setTimer(PACE_MS, () => this.#flush());
    const bytes = Buffer.concat(this.#held);
    [this.#held, this.#heldBytes] = [[], 0];
    if (this.#sink.write(bytes) || this.#isBlocked) return;
    this.#isBlocked = true;
    this.#sink.onDrain(() => {
      const callback = this.#onDrain;
      [this.#isBlocked, this.#onDrain] = [false, undefined];
      callback?.();
    });
  }
}
