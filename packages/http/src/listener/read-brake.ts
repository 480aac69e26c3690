import type { Clock } from '@steppe/runtime';
import type { Readable } from 'node:stream';

/**
 * Reading stops once it has taken this long in one turn of the event loop, and concerned this many connections. With
 * less time, the callers of a flood would open new connections while their old ones are not read.
 */
const LONG_READING = { ms: 100, reads: 32 };
const RESUMED_PER_TURN = 256;

export interface ReadBrakeDeps {
  readonly clock: Pick<Clock, 'monotonic'>;
  /** The connections that wait for a request. Others may be paused by the reader of a body. */
  readonly idleSockets: () => Iterable<Readable>;
}

/**
 * Spreads a burst on thousands of connections over turns of the event loop. Node.js reads all of them before it runs a
 * timer, which takes seconds and would cost a server its lease.
 */
export class ReadBrake {
  readonly #deps: ReadBrakeDeps;
  /** In the order in which they are resumed. */
  readonly #paused = new Set<Readable>();
  #reading: { readonly sinceMs: number; reads: number; hasBraked: boolean } | undefined;
  #awaitsTurnEnd = false;

  constructor(deps: ReadBrakeDeps) {
    this.#deps = deps;
  }

  /** Must be called for each request, and for the end of each connection. */
  readonly noteRead = (): void => {
    const { clock, idleSockets } = this.#deps;
    const reading = (this.#reading ??= { sinceMs: clock.monotonic(), reads: 0, hasBraked: false });
    this.#awaitTurnEnd();
    reading.reads += 1;
    if (reading.hasBraked || reading.reads < LONG_READING.reads) return;
    if (clock.monotonic() - reading.sinceMs < LONG_READING.ms) return;
    reading.hasBraked = true;
    for (const socket of idleSockets()) this.#paused.add(socket.pause());
  };

  #awaitTurnEnd(): void {
    if (!this.#awaitsTurnEnd) setImmediate(this.#endTurn);
    this.#awaitsTurnEnd = true;
  }

  readonly #endTurn = (): void => {
    [this.#reading, this.#awaitsTurnEnd] = [undefined, false];
    let left = RESUMED_PER_TURN;
    for (const socket of this.#paused) {
      if (left-- === 0) break;
      this.#paused.delete(socket.resume());
    }
    if (this.#paused.size > 0) this.#awaitTurnEnd();
  };
}
