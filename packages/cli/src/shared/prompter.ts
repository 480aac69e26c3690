import type { CliIo } from './cli-io.js';

/** Reads answers to prompts from standard input, one per line. */
export class Prompter {
  readonly #input: () => AsyncIterable<Uint8Array>;
  #chunks: AsyncIterator<Uint8Array> | undefined;
  /** Buffered input after the last answer. */
  #rest = '';

  constructor({ input }: Pick<CliIo, 'input'>) {
    this.#input = input;
  }

  /** The next line without surrounding white space; `undefined` at the end of the input. */
  async next(): Promise<string | undefined> {
    this.#chunks ??= this.#input()[Symbol.asyncIterator]();
    while (!this.#rest.includes('\n')) {
      const { done = false, value } = await this.#chunks.next();
      if (done) {
        const last = this.#rest;
        this.#rest = '';
        return last === '' ? undefined : last.trim();
      }
      this.#rest += Buffer.from(value as Uint8Array).toString('utf8');
    }
    const end = this.#rest.indexOf('\n');
    const line = this.#rest.slice(0, end);
    this.#rest = this.#rest.slice(end + 1);
    return line.trim();
  }

  /** Stops reading, so that the process can exit. */
  close(): void {
    void this.#chunks?.return?.();
  }
}
