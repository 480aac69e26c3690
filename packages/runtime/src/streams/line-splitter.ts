import { StringDecoder } from 'node:string_decoder';

/** Splits a stream of UTF-8 at its line feeds. It searches only the new bytes, so the size of the chunks does not matter. */
export class LineSplitter {
  readonly #decoder = new StringDecoder('utf8');
  #rest = '';

  /** The text after the last line feed. The caller limits its length. */
  get rest(): string {
    return this.#rest;
  }

  /** @returns the lines that these bytes complete, as one text with their line feeds */
  complete(bytes: Uint8Array): string {
    const text = this.#decoder.write(bytes);
    const end = text.lastIndexOf('\n') + 1;
    const lines = end === 0 ? '' : this.#rest + text.slice(0, end);
    this.#rest = end === 0 ? this.#rest + text : text.slice(end);
    return lines;
  }

  /** @returns the lines that these bytes complete, without their line feeds */
  push(bytes: Uint8Array): readonly string[] {
    return this.complete(bytes).split('\n').slice(0, -1);
  }

  /** Removes the unfinished line. An unfinished character stays for the next bytes, unless the stream has ended. */
  takeRest({ isEnd }: { readonly isEnd: boolean }): string {
    const rest = isEnd ? this.#rest + this.#decoder.end() : this.#rest;
    this.#rest = '';
    return rest;
  }
}
