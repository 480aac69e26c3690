/** Prefixes a message with its length, as DNS over TCP does. */
export function framed(message: Buffer): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.length);
  return Buffer.concat([length, message]);
}

/** The messages of a TCP stream. Reads only as fast as they are taken. @throws an `Error` for one that is too long */
export async function* readMessages(stream: AsyncIterable<Buffer>, maxBytes: number): AsyncGenerator<Buffer> {
  let pending = Buffer.alloc(0);
  for await (const chunk of stream) {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 2) {
      const end = 2 + pending.readUInt16BE(0);
      if (end - 2 > maxBytes) throw new Error('the DNS message is too long');
      if (pending.length < end) break;
      yield pending.subarray(2, end);
      pending = pending.subarray(end);
    }
  }
}
