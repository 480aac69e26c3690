import { SharedSteps, type Steps } from '@steppe/runtime/internal';
import { encodeJson } from '@steppe/values';
import type { StateEvent } from './state-event.js';

/** A line of an event stream, in chunks that its readers share. */
export type Line = readonly Uint8Array[];

/** Large enough for few system calls, and small enough to be compressed within a slice. */
const CHUNK_LENGTH = 128 * 1_024;

/** The lines that are kept for partial selections have, together, at most this many times the events of the commit. */
const MAX_COPIES = 4;

/** The lines for one commit. Each event is encoded once, and the first selections of events are assembled once. */
export class CommitLines {
  readonly events: readonly StateEvent<string>[];
  readonly #index: number;
  readonly #onGrown: (bytes: number) => void;
  readonly #texts = new Map<number, string>();
  readonly #lines = new Map<string, SharedSteps<Line>>();
  #copiedEvents = 0;

  /** @param onGrown - reports the memory that has been added */
  constructor(index: number, events: readonly StateEvent<string>[], onGrown: (bytes: number) => void) {
    this.#index = index;
    this.events = events;
    this.#onGrown = onGrown;
  }

  /**
   * The line may be the caller's own, so another call may start anew.
   * @param selection - ascending positions in {@link events}; at least one
   */
  encodeLine(selection: readonly number[]): SharedSteps<Line> {
    const key = selection.length === this.events.length ? 'all' : selection.join();
    const known = this.#lines.get(key);
    if (known !== undefined) return known;
    const copiedEvents = this.#copiedEvents + (key === 'all' ? 0 : selection.length);
    const isKept = copiedEvents <= MAX_COPIES * this.events.length;
    const line = new SharedSteps(this.#assemble(selection, { isKept }));
    if (isKept) {
      this.#lines.set(key, line);
      this.#copiedEvents = copiedEvents;
    }
    return line;
  }

  *#assemble(selection: readonly number[], { isKept }: { readonly isKept: boolean }): Steps<Line> {
    const chunks: Uint8Array[] = [];
    const addChunk = (text: string): void => {
      chunks.push(Buffer.from(text));
      if (isKept) this.#onGrown(text.length);
    };
    let text = '{"Events":[';
    for (const position of selection) {
      if (position !== selection[0]) text += ',';
      if (text.length >= CHUNK_LENGTH) {
        addChunk(text);
        text = '';
      }
      text += this.#encodeEvent(position);
      yield;
    }
    addChunk(`${text}],"Index":${this.#index}}\n`);
    return chunks;
  }

  #encodeEvent(position: number): string {
    const known = this.#texts.get(position);
    if (known !== undefined) return known;
    // The copy reads the payload only once.
    const text = encodeJson({ ...this.events[position] });
    this.#texts.set(position, text);
    // Measuring also joins the hundreds of pieces of the text, each of which garbage collection would have to mark.
    this.#onGrown(Buffer.byteLength(text));
    return text;
  }
}
