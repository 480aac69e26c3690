/** Prefixes a message with its length, as DNS over TCP does. */
export function framed(message: Buffer): Buffer {
  const frame = Buffer.allocUnsafe(2 + message.length);
  frame.set(message, frame.writeUInt16BE(message.length));
  return frame;
}

/** Splits the chunks of a TCP stream into messages. */
export class MessageReader {
  readonly #maxBytes: number;
  #pending: Buffer | undefined;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get isEmpty(): boolean {
    return this.#pending === undefined;
  }

  add(chunk: Buffer): void {
    this.#pending = this.#pending === undefined ? chunk : Buffer.concat([this.#pending, chunk]);
  }

  /** @returns `undefined` until a message is complete. @throws an `Error` for one that is too long */
  take(): Buffer | undefined {
    const pending = this.#pending;
    if (pending === undefined || pending.length < 2) return undefined;
    const end = 2 + pending.readUInt16BE(0);
    if (end - 2 > this.#maxBytes) throw new Error('the DNS message is too long');
    if (pending.length < end) return undefined;
    this.#pending = pending.length === end ? undefined : pending.subarray(end);
    return pending.subarray(2, end);
  }
}

/** The messages of a TCP stream. Reads only as fast as they are taken. @throws an `Error` for one that is too long */
export async function* readMessages(stream: AsyncIterable<Buffer>, maxBytes: number): AsyncGenerator<Buffer> {
  const reader = new MessageReader(maxBytes);
  for await (const chunk of stream) {
    reader.add(chunk);
    for (let message = reader.take(); message !== undefined; message = reader.take()) yield message;
  }
}
