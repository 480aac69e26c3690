const ignore = (): void => undefined;

/** Runs asynchronous work one at a time, in the order of the calls. */
export class SerialQueue {
  #last: Promise<void> = Promise.resolve();
  #pending = 0;

  get isBusy(): boolean {
    return this.#pending > 0;
  }

  /** Resolves when the work that is queued so far has settled. */
  async waitUntilDrained(): Promise<void> {
    await this.#last;
  }

  run<T>(work: () => Promise<T>): Promise<T> {
    this.#pending += 1;
    const done = this.#last.then(work).finally(() => {
      this.#pending -= 1;
    });
    this.#last = done.then(ignore, ignore);
    return done;
  }
}
