import { messagesTo, type Session } from '../progress.js';

/** Proxies close idle connections. */
const HEARTBEAT_MS = 10_000;
const MAX_MESSAGES = 2_000;

/** Runs a command in a task. Yields its standard output, and throws unless it succeeds. */
export async function* execIn(
  { client, report, signal }: Session,
  { id, task, words }: { readonly id: string; readonly task: string; readonly words: readonly string[] },
  input: AsyncIterable<Uint8Array> | readonly never[] = [],
): AsyncGenerator<Uint8Array> {
  const command = JSON.stringify(words);
  const socket = await client.socket('/v1/client/allocation/{id}/exec', { id, task, command, tty: false });
  const close = (): void => socket.close();
  const heartbeat = setInterval(() => void socket.send({}), HEARTBEAT_MS);
  signal?.addEventListener('abort', close);
  let inputError: unknown;
  let isOver = false;
  const send = async (): Promise<void> => {
    for await (const chunk of input) {
      if (isOver) return;
      await socket.send({ stdin: { data: Buffer.from(chunk).toString('base64') } });
    }
  };
  let messages = '';
  try {
    signal?.throwIfAborted();
    // After an error, the command finds its input cut, and cleans up.
    send()
      .catch((error: unknown) => void (inputError = error))
      .then(() => socket.send({ stdin: { close: true } }))
      .catch(close);
    for await (const { stdout, stderr, exited, result } of socket.messages()) {
      if (stdout?.data !== undefined) yield Buffer.from(stdout.data, 'base64');
      messages = `${messages}${Buffer.from(stderr?.data ?? '', 'base64').toString()}`.slice(-MAX_MESSAGES);
      if (exited !== true) continue;
      const code = result?.exit_code ?? 0;
      if (code !== 0) throw inputError ?? new Error(messages.trim() || `The transfer has ended with the code ${code}.`);
      return messages.split('\n').filter(Boolean).forEach(messagesTo(report, 'warning'));
    }
    throw new Error('The connection closed before the transfer had ended.');
  } finally {
    isOver = true;
    signal?.removeEventListener('abort', close);
    clearInterval(heartbeat);
    close();
  }
}
