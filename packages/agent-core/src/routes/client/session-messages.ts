import type { ByteSink } from '@steppe/http';
import { LineSplitter } from '@steppe/runtime/internal';

/** That of a WebSocket message. A plain request with the header `Upgrade` has no limit of its own. */
const MAX_MESSAGE_LENGTH = 1_024 * 1_024;

/** Sends a message to the caller of a WebSocket route. Resolves when the sink has drained. */
export async function writeMessage(sink: ByteSink, message: object): Promise<void> {
  const isReady = sink.write(Buffer.from(`${JSON.stringify(message)}\n`));
  if (!isReady) await new Promise<void>((resolve) => sink.onDrain(resolve));
}

/** The messages of the caller, which are the lines of the request's body. */
export async function* readMessages(input: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const splitter = new LineSplitter();
  for await (const chunk of input) {
    const lines = splitter.push(chunk);
    if ((lines[0] ?? splitter.rest).length > MAX_MESSAGE_LENGTH) throw new Error('a message is larger than 1 MiB');
    yield* lines.filter((line) => line !== '');
  }
}
