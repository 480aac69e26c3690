import { openHttpRequest } from '@steppe/runtime/http/internal';
import { text as readText } from 'node:stream/consumers';

export interface PlainReply {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
}

/** The time limit for replies is generous, and still lets `eventually` repeat a request that hangs. */
const REPLY_WITHIN_MS = 60_000;

export interface RequestSettings {
  readonly method?: string;
  /** Sent as JSON. */
  readonly body?: object | undefined;
  /** The secret of an ACL token. */
  readonly token?: string;
  readonly withinMs?: number;
  /** The certificate of the CA to trust, as PEM. */
  readonly ca?: string | undefined;
}

/**
 * Sends a request. Always settles in time: `fetch` alone can wait forever for the body of a reply whose server was
 * killed, even with a signal that times out.
 */
export async function request(
  url: string,
  { method = 'GET', body, token = '', withinMs = REPLY_WITHIN_MS, ca }: RequestSettings = {},
): Promise<PlainReply> {
  const abort = new AbortController();
  const headers = token === '' ? {} : { 'X-Nomad-Token': token };
  const settings = {
    method,
    headers,
    signal: abort.signal,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  };
  const send = async (): Promise<PlainReply> => {
    if (ca === undefined) {
      const response = await fetch(url, settings);
      return { status: response.status, headers: response.headers, text: await response.text() };
    }
    // `fetch` takes no CA.
    const response = await openHttpRequest({ ...settings, url: new URL(url), tls: { ca } });
    const received = new Headers(Object.entries(response.headers).map(([name, value]) => [name, String(value)]));
    return { status: response.statusCode ?? 0, headers: received, text: await readText(response) };
  };
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      const error = new Error(`${url} did not reply within ${withinMs} ms`);
      reject(error);
      abort.abort(error);
    }, withinMs);
  });
  try {
    return await Promise.race([send(), late]);
  } finally {
    clearTimeout(timer);
  }
}

export const get = (url: string): Promise<PlainReply> => request(url);

/** @throws an `Error` for any status other than 200 */
export async function getJson<T>(url: string): Promise<T> {
  const { status, text } = await get(url);
  if (status !== 200) throw new Error(`${url}: ${status} ${text}`);
  return JSON.parse(text) as T;
}
