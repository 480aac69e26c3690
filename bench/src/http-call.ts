import { request, type Agent } from 'node:http';

export interface CallOptions {
  readonly token?: string;
  /** Sent as JSON. */
  readonly body?: object | undefined;
  /** Default: `PUT` with a body, otherwise `GET`. */
  readonly method?: string | undefined;
  /** `false` opens a new connection. Default: the global agent, which keeps connections. */
  readonly agent?: Agent | false;
  readonly localAddress?: string;
  /** The caller then closes its connection. Default: it waits for ever. */
  readonly withinMs?: number;
  /** What happens to the body of a successful reply: `drop` reads it without keeping it, and `peek` leaves after its first piece. */
  readonly reading?: 'keep' | 'drop' | 'peek';
}

export interface Outcome {
  /** 0 without a whole reply. */
  readonly status: number;
  /** Without a whole reply, `timeout` or the code of the error. */
  readonly text: string;
  readonly ms: number;
}

/** Sends a request, and never rejects. Costs less than `fetch`, which matters because benchmarks share the cores with the servers. */
export function call(url: string, options: CallOptions = {}): Promise<Outcome> {
  const { token, body, method = body === undefined ? 'GET' : 'PUT', withinMs, reading = 'keep', ...route } = options;
  const headers = token === undefined ? {} : { 'X-Nomad-Token': token };
  const begunMs = performance.now();
  return new Promise((resolve) => {
    const end = (status: number, text: string): void => {
      clearTimeout(timer);
      resolve({ status, text, ms: performance.now() - begunMs });
    };
    const leave = (status: number, text: string): void => {
      end(status, text);
      sent.destroy();
    };
    const fail = ({ code, message }: NodeJS.ErrnoException): void => end(0, code ?? message);
    const timer = withinMs === undefined ? undefined : setTimeout(leave, withinMs, 0, 'timeout');
    const sent = request(url, { ...route, method, headers }, (reply) => {
      const { statusCode = 0 } = reply;
      let text = '';
      reply.on('error', fail).on('end', () => end(statusCode, text));
      if (statusCode !== 200 || reading === 'keep')
        reply.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      else if (reading === 'peek') reply.once('data', () => leave(statusCode, ''));
      else reply.resume();
    });
    sent.on('error', fail).end(body && JSON.stringify(body));
  });
}
