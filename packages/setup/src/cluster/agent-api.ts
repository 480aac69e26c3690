import { SystemClock } from '@steppe/runtime';
import { clientTls, openHttpRequest, readBody, type HttpRequest } from '@steppe/runtime/http/internal';
import { withDeadline } from '@steppe/runtime/internal';
import { BUILT_IN_HEADER, formatDurationMs } from '@steppe/values/internal';
import type { X509Certificate } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { Readable } from 'node:stream';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import type { Endpoint } from '../plan/endpoint.js';

/** An agent's API. */
export interface AgentApi extends Endpoint {
  /** The only CA to trust, and the name to require. Without it nothing is verified, so nothing secret may be sent. */
  readonly trust?: { readonly ca: string; readonly name: string };
}

export interface AgentReply {
  readonly status: number;
  readonly body: string;
  readonly certificate: X509Certificate | undefined;
  readonly headers?: IncomingHttpHeaders;
}

const TIMEOUT_MS = 30_000;
const MAX_LINE = 500;
const MAX_REPLY_BYTES = 262_144;

/** Sends a `GET`, or a `POST` with a body. Uses no proxy and follows no redirect, as the agents themselves. */
export async function callAgent(
  { host, port, trust, localAddress }: AgentApi & { readonly localAddress?: string },
  path: string,
  {
    body,
    token,
    timeoutMs = TIMEOUT_MS,
  }: { readonly body?: object; readonly token?: string; readonly timeoutMs?: number } = {},
): Promise<AgentReply> {
  const request: HttpRequest = {
    host,
    port,
    localAddress,
    path,
    method: body === undefined ? 'GET' : 'POST',
    headers: { [BUILT_IN_HEADER]: '1', ...(token !== undefined && { 'X-Nomad-Token': token }) },
    body: body === undefined || body instanceof Uint8Array || body instanceof Readable ? body : JSON.stringify(body),
    agent: false,
    tls:
      trust === undefined
        ? clientTls({ verify: false })
        : { ...clientTls({ ca: trust.ca }), checkServerIdentity: (_, peer) => nameError(peer, trust.name) },
  };
  const reason = (): Error =>
    Object.assign(new Error(`no response within ${formatDurationMs(timeoutMs)}`), { code: 'ABORT_ERR' });
  return withDeadline({ clock: new SystemClock(), timeoutMs, reason }, async (signal) => {
    const response = await openHttpRequest({ ...request, signal });
    const certificate = (response.socket as TLSSocket).getPeerX509Certificate();
    const received = await readBody(response, MAX_REPLY_BYTES);
    return { status: response.statusCode ?? 0, body: received.toString(), certificate, headers: response.headers };
  });
}

/** Neither wildcards nor the common name count, so that no other certificate of the CA passes for a role. */
const nameError = ({ subjectaltname = '' }: PeerCertificate, name: string): Error | undefined =>
  subjectaltname.split(', ').includes(`DNS:${name}`) ? undefined : new Error(`its certificate is not for ${name}`);

/** A text from another machine, as one short line that cannot control a terminal. */
export const printable = (text: string): string =>
  text
    .replaceAll(/[\p{Cc}\p{Cf}]+/gu, ' ')
    .trim()
    .slice(0, MAX_LINE);
