// Sends messages and pings. An address is a secret, so errors name only its host.
import type { Clock } from '@steppe/runtime';
import { openHttpRequest } from '@steppe/runtime/http/internal';
import { withDeadline } from '@steppe/runtime/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { STATUS_CODES, type IncomingHttpHeaders } from 'node:http';
import { FORMATS, formatOf, type Format, type Payload } from './formats.js';
import type { Message } from './notification-text.js';

/** The addresses that get notifications and pings. An unused address is `undefined` or empty. */
export interface Receiver {
  readonly webhook?: string | undefined;
  /** By default, the host of the webhook determines the format. */
  readonly format?: Format | undefined;
  readonly ping?: string | undefined;
}

/** Each call makes one attempt. */
export interface Delivery {
  readonly send: ((message: Message, signal?: AbortSignal) => Promise<void>) | undefined;
  readonly ping: ((signal?: AbortSignal) => Promise<void>) | undefined;
}

const TIMEOUT_MS = 10_000;
const MAX_PAUSE_MS = 3_600_000;

export const hostOf = (address: string | undefined): string => (address ? new URL(address).host : '');

export function createDelivery({ webhook, format, ping }: Receiver, clock: Clock): Delivery {
  return {
    send: webhook ? createSender(new Endpoint(webhook, clock), format) : undefined,
    ping: ping ? createPinger(new Endpoint(ping, clock)) : undefined,
  };
}

function createSender(endpoint: Endpoint, format: Format = formatOf(endpoint.url)): Delivery['send'] {
  const prefix = `cannot deliver to ${endpoint.url.host}: `;
  return (message, signal) => withErrorPrefix(prefix, () => endpoint.request(FORMATS[format](message), signal));
}

function createPinger(endpoint: Endpoint): Delivery['ping'] {
  return (signal) => withErrorPrefix(`cannot ping ${endpoint.url.host}: `, () => endpoint.request(undefined, signal));
}

/** An address that gets requests, and that can ask for a pause with `Retry-After`. */
class Endpoint {
  readonly url: URL;
  readonly #clock: Clock;
  #pausedUntil = 0;

  constructor(address: string, clock: Clock) {
    this.url = new URL(address);
    this.#clock = clock;
  }

  /** Posts a payload, or sends a `GET` without one. */
  async request(payload: Payload | undefined, caller: AbortSignal | undefined): Promise<void> {
    const clock = this.#clock;
    const seconds = Math.ceil((this.#pausedUntil - clock.monotonic()) / 1_000);
    if (seconds > 0) throw new Error(`it has asked for a pause, which lasts ${seconds} s more`);
    const url = new URL(this.url);
    for (const [name, value] of Object.entries(payload?.query ?? {})) url.searchParams.set(name, value);
    const headers = { 'User-Agent': 'Steppe', ...payload?.headers };
    // The body of the response stays unread, because it can be long, and can quote the address.
    const response = await withDeadline({ clock, timeoutMs: TIMEOUT_MS, signals: [caller] }, async (signal) =>
      (
        await openHttpRequest({ url, method: payload ? 'POST' : 'GET', headers, body: payload?.body, signal })
      ).destroy(),
    );
    const status = response.statusCode ?? 0;
    if (status >= 200 && status < 300) return;
    this.#pausedUntil = clock.monotonic() + (status === 429 || status === 503 ? this.#pauseMs(response.headers) : 0);
    throw new Error(`it answers ${status} ${STATUS_CODES[status] ?? ''}`.trimEnd() + adviceFor(status));
  }

  /** Earlier versions of Discord's API have milliseconds in `Retry-After`, but seconds in their own header. */
  #pauseMs(headers: IncomingHttpHeaders): number {
    const text = String(headers['x-ratelimit-reset-after'] ?? headers['retry-after'] ?? '');
    const ms = /^[\d.]+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - this.#clock.now();
    return Math.min(ms || 0, MAX_PAUSE_MS);
  }
}

function adviceFor(status: number): string {
  if (status < 400) return '; check the address, because redirects are not followed';
  if (status === 400) return '; check the address and -format';
  return [401, 403, 404, 410].includes(status) ? '; check the address and its credentials' : '';
}
