/** Reads a stream in portions of given lengths. */
export class ChunkReader {
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #truncated: () => Error;
  #rest: Buffer = Buffer.alloc(0);

  /** @param truncated - creates the error for a stream that ends too early */
  constructor(chunks: AsyncIterator<Buffer>, truncated: () => Error) {
    this.#truncated = truncated;
    this.#chunks = chunks;
  }

  /** @throws an `Error` if the stream ends first */
  async *stream(length: number): AsyncGenerator<Buffer> {
    for (let missing = length; missing > 0; ) {
      const data = await this.#readSome(missing);
      if (data === undefined) throw this.#truncated();
      missing -= data.length;
      yield data;
    }
  }

  /** @throws an `Error` if the stream ends first */
  async read(length: number): Promise<Buffer> {
    const data = await this.readAtMost(length);
    if (data.length < length) throw this.#truncated();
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

  async *streamRest(): AsyncGenerator<Buffer> {
    for (let data = await this.#readSome(Infinity); data !== undefined; data = await this.#readSome(Infinity))
      yield data;
  }

  /** Has no limit, so the input must be trusted. @returns `undefined` at the end of the stream */
  async readLine(): Promise<string | undefined> {
    const parts: Buffer[] = [];
    for await (const data of this.streamRest()) {
      const end = data.indexOf('\n');
      if (end !== -1) {
        this.unread(data.subarray(end + 1));
        return Buffer.concat([...parts, data.subarray(0, end)]).toString();
      }
      parts.push(data);
    }
    return parts.length === 0 ? undefined : Buffer.concat(parts).toString();
  }

  unread(data: Buffer): void {
    this.#rest = Buffer.concat([data, this.#rest]);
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
