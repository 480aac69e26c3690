import type { ServiceCheck } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import type { IncomingMessage } from 'node:http';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isIPv6 } from 'node:net';
import type { CheckOutcome, CheckTarget } from './check-outcome.js';
import { failed, succeeded } from './check-outcome.js';

const MAX_REDIRECTS = 10;
/** Bytes of a reply that are shown. */
const MAX_OUTPUT = 3_072;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** Sends the request of a check. Every final status below 400 is a success. */
export async function runHttpCheck(check: ServiceCheck, { host, port, signal }: CheckTarget): Promise<CheckOutcome> {
  const protocol = check.protocol || 'http';
  const path = check.path.startsWith('/') ? check.path : `/${check.path}`;
  try {
    let url = new URL(`${protocol}://${isIPv6(host) ? `[${host}]` : host}:${port}${path}`);
    let method = check.method || 'GET';
    let { body } = check;
    for (let hops = 0; ; hops += 1) {
      const reply = await send(url, { method, body }, check, signal);
      const { statusCode = 0, headers } = reply;
      if (!REDIRECTS.has(statusCode) || headers.location === undefined) return await outcomeOf(reply);
      reply.destroy();
      if (hops === MAX_REDIRECTS) return failed(`nomad: stopped after ${MAX_REDIRECTS} redirects`);
      url = new URL(headers.location, url);
      if (statusCode < 307) body = '';
      if (statusCode === 303 || (method === 'POST' && statusCode < 303)) method = 'GET';
    }
  } catch (error) {
    return failed(`nomad: ${signal.aborted ? `connection to ${host}:${port} timed out` : errorMessage(error)}`);
  }
}

function send(
  url: URL,
  { method, body }: Pick<ServiceCheck, 'method' | 'body'>,
  check: ServiceCheck,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const isSecure = url.protocol === 'https:';
  // Node.js does not set `Content-Length` for GET.
  const length = body === '' ? {} : { 'Content-Length': Buffer.byteLength(body) };
  const options = {
    method,
    signal,
    // No keep-alive: it would mask connect failures.
    agent: false,
    headers: { 'User-Agent': 'Steppe', ...headersOf(check), ...length },
    ...(isSecure && { rejectUnauthorized: !check.tlsSkipVerify }),
    ...(isSecure && check.tlsServerName !== '' && { servername: check.tlsServerName }),
  };
  return new Promise((resolve, reject) => {
    const request = (isSecure ? httpsRequest : httpRequest)(url, options, resolve);
    request.on('error', reject);
    request.end(body);
  });
}

/** A header with several values is sent several times. */
const headersOf = ({ header }: ServiceCheck): Record<string, string | string[]> =>
  Object.fromEntries(
    Object.entries(header).map(([name, values]) => {
      const [first = ''] = values;
      return [name, values.length > 1 ? [...values] : first];
    }),
  );

async function outcomeOf(reply: IncomingMessage): Promise<CheckOutcome> {
  const { statusCode = 0 } = reply;
  if (statusCode === 200) {
    reply.destroy();
    return succeeded('nomad: http ok', statusCode);
  }
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of reply as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    length += chunk.length;
    if (length >= MAX_OUTPUT) break;
  }
  const output = Buffer.concat(chunks).subarray(0, MAX_OUTPUT).toString('utf8');
  return statusCode < 400 ? succeeded(output, statusCode) : failed(output, statusCode);
}
