import type { Clock } from '@steppe/runtime';
import type { Readable } from 'node:stream';

/** Reading stops once a turn of the event loop has both taken this long and read from this many connections. */
const LONG_TURN = { ms: 50, reads: 32 };
const RESUMED_PER_TURN = 64;

interface Turn {
  readonly sinceMs: number;
  reads: number;
  hasBraked: boolean;
}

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
  #turn: Turn | undefined;

  constructor(deps: ReadBrakeDeps) {
    this.#deps = deps;
  }

  /** Must be called for each request, and for the end of each connection. */
  readonly noteRead = (): void => {
    const { clock, idleSockets } = this.#deps;
    const turn = this.#turn ?? this.#beginTurn();
    turn.reads += 1;
    if (turn.hasBraked || turn.reads < LONG_TURN.reads || clock.monotonic() - turn.sinceMs < LONG_TURN.ms) return;
    turn.hasBraked = true;
    for (const socket of idleSockets()) {
      socket.pause();
      this.#paused.add(socket);
    }
  };

  #beginTurn(): Turn {
    setImmediate(this.#endTurn);
    return (this.#turn = { sinceMs: this.#deps.clock.monotonic(), reads: 0, hasBraked: false });
  }

  readonly #endTurn = (): void => {
    this.#turn = undefined;
    let left = RESUMED_PER_TURN;
    for (const socket of this.#paused) {
      if (left-- === 0) return void this.#beginTurn();
      this.#paused.delete(socket);
      socket.resume();
    }
  };
}
