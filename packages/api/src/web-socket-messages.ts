/** Node's libraries can also stop receiving, so that the agent waits as well. */
type PausableSocket = Pick<WebSocket, 'addEventListener'> & { pause?(): void; resume?(): void };

interface Messages {
  /** Resolves when the connection is open. */
  readonly opened: Promise<void>;
  /** See `MessageSocket.messages`. */
  readonly read: () => AsyncGenerator;
}

const NORMAL = 1_000;

/** Buffers the JSON messages of a WebSocket until they are read. */
export function readMessages(socket: PausableSocket): Messages {
  const waiting: unknown[] = [];
  let end: { readonly problem: Error | undefined } | undefined;
  let wake: (() => void) | undefined;
  socket.addEventListener('message', ({ data }) => {
    waiting.push(JSON.parse(data as string));
    socket.pause?.();
    wake?.();
  });
  socket.addEventListener('close', ({ code, reason }) => {
    const text = reason === '' ? 'the connection to the agent was lost' : reason;
    end = { problem: code === NORMAL ? undefined : new Error(text) };
    wake?.();
  });
  const opened = new Promise<void>((resolve, reject) => {
    socket.addEventListener('open', () => resolve());
    // Every error is followed by a close event, which reports it.
    socket.addEventListener('error', (event) => {
      const { error } = event as { readonly error?: unknown };
      reject(error instanceof Error ? error : new Error('the connection failed'));
    });
  });
  async function* read(): AsyncGenerator {
    for (;;) {
      while (waiting.length > 0) yield waiting.shift();
      if (end !== undefined) {
        if (end.problem !== undefined) throw end.problem;
        return;
      }
      const arrival = new Promise<void>((resolve) => (wake = resolve));
      socket.resume?.();
      await arrival;
    }
  }
  return { opened, read };
}
