import type { ByteSink } from '@steppe/http';

/** Sends a message to the caller of a WebSocket route. Resolves when the sink has drained. */
export async function writeMessage(sink: ByteSink, message: object): Promise<void> {
  const isReady = sink.write(Buffer.from(`${JSON.stringify(message)}\n`));
  if (!isReady) await new Promise<void>((resolve) => sink.onDrain(resolve));
}

/** The messages of the caller, which are the lines of the request's body. */
export async function* readMessages(input: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of input) {
    const lines = (rest + Buffer.from(chunk).toString('utf8')).split('\n');
    rest = lines.pop() ?? '';
    yield* lines.filter((line) => line !== '');
  }
}
