import { budget } from './shared-budget.js';

/** The claim of one query to a connection. */
export class QueryConnection {
  readonly #end: AbortSignal;
  #claim: AbortController | undefined;
  #turn: AbortSignal | undefined;

  constructor(end: AbortSignal) {
    this.#end = end;
    end.addEventListener('abort', () => this.setWanted(false));
  }

  /** Aborts when the connection is taken away; `undefined` without one. */
  get turn(): AbortSignal | undefined {
    return this.#turn?.aborted === false ? this.#turn : undefined;
  }

  setWanted(isWanted: boolean): void {
    if (!isWanted || this.#end.aborted) {
      this.#claim?.abort();
      this.#claim = undefined;
    } else if (this.#claim === undefined) {
      this.#claim = new AbortController();
      budget.claim('query', (turn) => (this.#turn = turn), this.#claim.signal);
    }
  }
}
