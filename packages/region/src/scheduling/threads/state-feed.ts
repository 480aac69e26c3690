import type { Clock } from '@steppe/runtime';
import { sleep } from '@steppe/runtime';
import type { StateSnapshot } from '@steppe/state';
import { imagePieces } from '@steppe/state';
import { SCHEDULING_TABLES } from './scheduling-tables.js';
import type { ToThread } from './thread-messages.js';

export interface StateFeedDeps {
  readonly send: (message: ToThread) => void;
  readonly clock: Clock;
}

/** Rows prepared at once, which takes a few milliseconds. */
const ROWS_PER_PIECE = 200;
/** Maximum number of buffered messages. */
const MAX_BUFFERED = 100;

/**
 * Sends messages to one thread in order. A complete state is sent in pieces, each in its own event loop turn; later
 * messages are held back until it is complete.
 */
export class StateFeed {
  readonly #deps: StateFeedDeps;
  /** Messages held back while a state is being sent. */
  #held: ToThread[] | undefined;
  /** Messages buffered until the next `post`. */
  #buffered: ToThread[] = [];

  constructor(deps: StateFeedDeps) {
    this.#deps = deps;
  }

  post(message: ToThread): void {
    for (const each of [...this.#buffered.splice(0), message]) {
      if (this.#held === undefined) this.#deps.send(each);
      else this.#held.push(each);
    }
  }

  /** Buffers a message until the next `post`, so that an idle thread does not wake up for each. */
  postWithNext(message: ToThread): void {
    if (this.#buffered.length < MAX_BUFFERED) this.#buffered.push(message);
    else this.post(message);
  }

  /**
   * Sends a complete state. Replaces a state that is still being sent, and the commits after it, because this one is
   * newer.
   */
  async load(snapshot: StateSnapshot): Promise<void> {
    const { send, clock } = this.#deps;
    this.#buffered = this.#buffered.filter(({ kind }) => kind !== 'commit');
    const held = this.#held?.filter(({ kind }) => kind !== 'commit') ?? [];
    this.#held = held;
    send({ kind: 'load' });
    for (const piece of imagePieces(snapshot, { tables: SCHEDULING_TABLES, rows: ROWS_PER_PIECE })) {
      send({ kind: 'piece', piece });
      await sleep(clock, 0);
      if (this.#held !== held) return;
    }
    send({ kind: 'loaded', index: snapshot.index });
    this.#held = undefined;
    for (const message of held) send(message);
  }

  /** Stops sending, because the thread has ended. */
  end(): void {
    this.#held = [];
  }
}
