import type { ServiceCheck } from '@steppe/domain';
import { onAbort } from '@steppe/runtime/internal';
import { clientTls, withTrustProblems } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import type { Socket } from 'node:net';
import { connect, isIP } from 'node:net';
import { checkServerIdentity, connect as connectTls } from 'node:tls';
import type { CheckOutcome, CheckTarget } from './check-outcome.js';
import { failed, succeeded } from './check-outcome.js';
import type { HttpReply } from './http-reply.js';
import { HttpReplyReader } from './http-reply.js';
import type { HttpRequest } from './http-request.js';
import { headerOf, redirected, requestText } from './http-request.js';

const MAX_REDIRECTS = 10;

/** Sends the request of a check. Every final status below 400 is a success. */
export async function runHttpCheck(check: ServiceCheck, { host, port, signal }: CheckTarget): Promise<CheckOutcome> {
  const protocol = check.protocol || 'http';
  const path = check.path.startsWith('/') ? check.path : `/${check.path}`;
  try {
    let request: HttpRequest = {
      url: new URL(`${protocol}://${joinHostPort(host, port)}${path}`),
      method: check.method.toUpperCase() || 'GET',
      headers: Object.entries(check.header).flatMap(([name, values]) => values.map((value) => [name, value] as const)),
      body: check.body,
    };
    for (let hops = 0; hops <= MAX_REDIRECTS; hops += 1) {
      const { status, location, output } = await exchange(request, check, signal);
      if (status === 200) return succeeded('nomad: http ok', status);
      if (location === undefined) return status < 400 ? succeeded(output, status) : failed(output, status);
      request = redirected(request, status, location);
    }
    return failed(`nomad: stopped after ${MAX_REDIRECTS} redirects`);
  } catch (error) {
    return failed(
      `nomad: ${signal.aborted ? `connection to ${joinHostPort(host, port)} timed out` : errorMessage(error)}`,
    );
  }
}

async function exchange(request: HttpRequest, check: ServiceCheck, signal: AbortSignal): Promise<HttpReply> {
  signal.throwIfAborted();
  const text = requestText(request);
  const reader = new HttpReplyReader(request.method);
  const socket = open(request, check);
  const unsubscribe = onAbort(signal, () => socket.destroy(new Error('the response timed out')));
  try {
    return await new Promise<HttpReply>((resolve, reject) => {
      const read = (next: () => HttpReply | undefined): void => {
        try {
          const reply = next();
          if (reply !== undefined) resolve(reply);
        } catch (error) {
          reject(error);
        }
      };
      socket.on('data', (bytes: Buffer) => read(() => reader.push(bytes)));
      socket.on('end', () => read(() => reader.end()));
      socket.on('error', (error) => read(() => reader.end(withTrustProblems(error))));
      // Not `end`: some servers take a half-closed connection as a cancelled request.
      socket.write(text);
    });
  } finally {
    unsubscribe();
    socket.destroy();
  }
}

function open(request: HttpRequest, { tlsServerName, tlsSkipVerify }: ServiceCheck): Socket {
  const { hostname, port, protocol } = request.url;
  const host = bareHost(hostname);
  if (protocol === 'http:') return connect({ host, port: Number(port || 80) });
  // Without `tls_server_name`, the certificate may be for the `Host` header or for the address.
  const name = tlsServerName || bareHost(headerOf(request, 'host') ?? hostname);
  return connectTls({
    host,
    port: Number(port || 443),
    ...clientTls({ verify: !tlsSkipVerify }),
    ...(isIP(name) === 0 && { servername: name }),
    checkServerIdentity: (_, certificate) => {
      const error = checkServerIdentity(name, certificate);
      return tlsServerName === '' && checkServerIdentity(host, certificate) === undefined ? undefined : error;
    },
  });
}

/** Without port and brackets. */
const bareHost = (authority: string): string => authority.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
