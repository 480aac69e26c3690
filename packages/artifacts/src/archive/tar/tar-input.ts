export const BLOCK = 512;

/** The number of bytes that fill the last block of some data. */
export const paddingOf = (size: number): number => (BLOCK - (size % BLOCK)) % BLOCK;

export const corrupt = (reason: string): Error => new Error(`the tar archive is corrupt: ${reason}`);

/** Reads a stream in portions of given lengths. */
export class TarInput {
  readonly #chunks: AsyncIterator<Buffer>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterator<Buffer>) {
    this.#chunks = chunks;
  }

  /** @throws an `Error` if the stream ends first */
  async *stream(length: number): AsyncGenerator<Buffer> {
    for (let missing = length; missing > 0; ) {
      const data = await this.#readSome(missing);
      if (data === undefined) throw truncated();
      missing -= data.length;
      yield data;
    }
  }

  /** @throws an `Error` if the stream ends first */
  async read(length: number): Promise<Buffer> {
    const data = await this.readAtMost(length);
    if (data.length < length) throw truncated();
    return data;
  }

  /** Returns less only at the end of the stream. */
  async readAtMost(length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for (let missing = length; missing > 0; ) {
      const data = await this.#readSome(missing);
      if (data === undefined) break;
      missing -= data.length;
      parts.push(data);
    }
    return Buffer.concat(parts);
  }

  async skip(length: number): Promise<void> {
    const data = this.stream(length);
    while ((await data.next()).done !== true);
  }

  async #readSome(limit: number): Promise<Buffer | undefined> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return undefined;
      this.#rest = next.value;
    }
    const data = this.#rest.subarray(0, limit);
    this.#rest = this.#rest.subarray(data.length);
    return data;
  }
}

const truncated = (): Error => new Error('the tar archive is truncated');
