/** Collects fatal errors of a running agent. The process decides what follows: the apps stop and exit with 1. */
export class FatalErrors {
  readonly #listeners = new Set<(error: Error) => void>();

  report(error: Error): void {
    for (const listener of this.#listeners) listener(error);
  }

  /** Calls back for every later report. Returns a function that removes the listener. */
  onReport(listener: (error: Error) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
