// Sends messages and pings. An address is a secret, so errors name only its host.
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { openHttpRequest, readBody } from '@steppe/runtime/http/internal';
import { backoffMs, withDeadline } from '@steppe/runtime/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { STATUS_CODES, type IncomingMessage } from 'node:http';
import * as v from 'valibot';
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
/** Discord and ntfy ban an address that keeps sending what they refuse. The first pauses end before the next poll. */
const REFUSAL_PAUSE = { baseMs: 2_500, maxMs: 600_000 };
/** A refusal in the body of a response is short, and comes with its headers. */
const BODY = { maxBytes: 1_024, timeoutMs: 2_000 };
/** healthchecks.io sends these texts with the status 200, for a ping that it has ignored. */
const IGNORED_PINGS: ReadonlyMap<string, string> = new Map([
  ['OK (not found)', 'it does not know this check; check the address'],
  ['OK (rate limited)', 'it has ignored the request, because the check gets too many'],
]);
/** Slack's API, Rocket.Chat and Uptime Kuma can report a failure in this way, whatever the status. */
const REFUSAL = v.union([v.object({ ok: v.literal(false) }), v.object({ success: v.literal(false) })]);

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
  #refusals = 0;

  constructor(address: string, clock: Clock) {
    this.url = new URL(address);
    this.#clock = clock;
  }

  /** Posts a payload, or sends a `GET` without one. */
  async request(payload: Payload | undefined, caller: AbortSignal | undefined): Promise<void> {
    const clock = this.#clock;
    const seconds = Math.ceil((this.#pausedUntil - clock.monotonic()) / 1_000);
    if (seconds > 0)
      throw new Error(`it has asked for a pause or refused the last request, so the next waits ${seconds} s more`);
    const url = new URL(this.url);
    for (const [name, value] of Object.entries(payload?.query ?? {})) url.searchParams.set(name, value);
    const headers = { 'User-Agent': 'Steppe', ...payload?.headers };
    const { response, text } = await withDeadline(
      { clock, timeoutMs: TIMEOUT_MS, signals: [caller] },
      async (signal) => {
        const opened = await openHttpRequest({
          url,
          method: payload ? 'POST' : 'GET',
          headers,
          body: payload?.body,
          signal,
        });
        return { response: opened, text: await this.#readStart(opened) };
      },
    );
    const status = response.statusCode ?? 0;
    this.#refusals = status >= 400 && status < 500 ? this.#refusals + 1 : 0;
    const ownPauseMs = this.#refusals > 1 ? backoffMs(REFUSAL_PAUSE, this.#refusals) : 0;
    this.#pausedUntil = clock.monotonic() + (this.#requestedPauseMs(response) || ownPauseMs);
    // No error quotes the body, because that can quote the address.
    if (status < 200 || status >= 300)
      throw new Error(`it answers ${status} ${STATUS_CODES[status] ?? ''}`.trimEnd() + adviceFor(status));
    if (IGNORED_PINGS.has(text)) throw new Error(IGNORED_PINGS.get(text));
    if (tryDecodeJson(REFUSAL, text)) throw new Error(`it answers ${status}, but reports a failure; check the address`);
  }

  /** Reads the start of a body. The result is empty if the body stalls or breaks off, so that the status decides. */
  async #readStart(response: IncomingMessage): Promise<string> {
    const timer = this.#clock.setTimer(BODY.timeoutMs, () => response.destroy());
    const body = await readBody(response, BODY.maxBytes, { truncate: true }).catch(() => '');
    timer.cancel();
    return String(body).trim();
  }

  /**
   * Discord's own header tells when the sender's quota is renewed, also before that causes a refusal. It comes first
   * for that quota, because earlier versions of its API have milliseconds in `Retry-After`. It says nothing about the
   * shared and the global limits.
   */
  #requestedPauseMs({ statusCode, headers }: IncomingMessage): number {
    const isLimited = statusCode === 429 || statusCode === 503;
    const isOwnQuota = (headers['x-ratelimit-scope'] ?? 'user') === 'user';
    const isUsedUp = isLimited ? isOwnQuota : headers['x-ratelimit-remaining'] === '0';
    const text = String(
      (isUsedUp && headers['x-ratelimit-reset-after']) || (isLimited && headers['retry-after']) || '',
    );
    const ms = /^[\d.]+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - this.#clock.now();
    return Math.min(ms || 0, MAX_PAUSE_MS);
  }
}

function adviceFor(status: number): string {
  if (status < 400) return '; check the address, because redirects are not followed';
  if (status === 400) return '; check the address and -format';
  return [401, 403, 404, 410].includes(status) ? '; check the address and its credentials' : '';
}
