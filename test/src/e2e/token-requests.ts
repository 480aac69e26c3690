import type { PlainReply, RunningAgent } from './cluster-agents.js';

export interface TokenRequest {
  /** Secret; none by default. */
  readonly token?: string;
  readonly method?: string;
  /** Sent as JSON. */
  readonly body?: object;
}

/** Sends a request with a token. */
export async function ask(
  { url }: Pick<RunningAgent, 'url'>,
  path: string,
  { token = '', method = 'GET', body }: TokenRequest = {},
): Promise<PlainReply> {
  const reply = await fetch(url + path, {
    method,
    headers: token === '' ? {} : { 'X-Nomad-Token': token },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(60_000),
  });
  return { status: reply.status, headers: reply.headers, text: await reply.text() };
}

/** Sends a request that must succeed. */
export async function must<T>(agent: Pick<RunningAgent, 'url'>, path: string, options: TokenRequest): Promise<T> {
  const { status, text } = await ask(agent, path, options);
  if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
  return (text === '' ? undefined : JSON.parse(text)) as T;
}
