import { vaultUrl, type VaultSettings } from '@steppe/config/internal';
import { decodeValue, JSON_OBJECT, lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { openHttpRequest, readBody } from '@steppe/runtime/http/internal';
import { AbortScope, FairSemaphore, REDACTION_MARK, redactValues } from '@steppe/runtime/internal';
import { readClientTls } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import * as v from 'valibot';
import { RateLimitShare } from './rate-limit-share.js';
import { RESPONSE_TEXTS, VaultRefusal, type JsonObject, type VaultApi, type VaultRequest } from './vault-api.js';

const TIMEOUT_MS = 60_000;
const MAX_RESPONSE_BYTES = 8 * 2 ** 20;
const MAX_REDIRECTS = 2;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 307, 308]);
/** Concurrent requests: in total, in one lane, and with one token or without any. */
const MAX_REQUESTS = [Number.POSITIVE_INFINITY, 32, 16];
/** Exists only in the root namespace. */
export const SEAL_STATUS = 'sys/seal-status';

const MAX_LENGTH = 4_096;

const MAX_ERRORS = 5;
const MAX_ERROR_LENGTH = 500;
/** Longer errors are dropped: cutting one before it is redacted could leave the start of a secret. */
const MAX_SEARCHED_LENGTH = 65_536;
/** Tokens of Vault, and JWTs. */
const TOKEN = /\bhv[sbr]\.[\w.-]{20,}|\beyJ[\w.-]{20,}/g;

const ERRORS = lenient.list(v.pipe(v.string(), v.maxLength(MAX_SEARCHED_LENGTH)));

/** Where a request goes. */
interface Target {
  readonly url: URL;
  readonly socketPath?: string;
}

interface ErrorResponse {
  /** Without credentials. */
  readonly url: string;
  readonly status: number;
  readonly errors: unknown;
}

/** Sends requests to the Vault of the configuration. */
export class VaultClient implements VaultApi {
  readonly #settings: VaultSettings;
  readonly #address: URL;
  readonly #clock: Clock;
  readonly #turns = new FairSemaphore(MAX_REQUESTS);
  readonly #rateLimit: RateLimitShare;

  constructor(settings: VaultSettings, { clock }: { readonly clock: Clock }) {
    const address = vaultUrl(settings);
    if (address === undefined) throw new Error('the address of Vault is not valid');
    this.#settings = settings;
    this.#address = address;
    this.#clock = clock;
    this.#rateLimit = new RateLimitShare(clock);
  }

  async send(request: VaultRequest): Promise<JsonObject> {
    const { lane = 'read', token = '', signal } = request;
    const target = this.#targetOf(request);
    const send = (): Promise<JsonObject> => this.#rateLimit.run(request, () => this.#sendInTime(target, request));
    return this.#turns.run([lane, token], send, signal);
  }

  #targetOf({ path, query }: VaultRequest): Target {
    const { protocol, pathname } = this.#address;
    const isSocket = protocol === 'unix:';
    const url = new URL(isSocket ? 'http://localhost' : this.#address);
    url.pathname = `${url.pathname.replace(/(?<!\/)\/+$/, '')}${apiPath(path)}`;
    url.search = new URLSearchParams(query).toString();
    return isSocket ? { url, socketPath: pathname } : { url };
  }

  async #sendInTime(target: Target, request: VaultRequest): Promise<JsonObject> {
    const { signal, timeoutMs = TIMEOUT_MS } = request;
    signal?.throwIfAborted();
    const scope = new AbortScope({ clock: this.#clock, timeoutMs, signals: [signal] });
    try {
      return await this.#follow(target, request, scope.signal);
    } catch (error) {
      signal?.throwIfAborted();
      if (error instanceof VaultRefusal) throw error;
      const limit = formatDurationMs(Math.round(timeoutMs));
      const reason = scope.isExpired ? `it took longer than ${limit}` : oneLine(errorMessage(error)).slice(0, 500);
      const place = target.socketPath ?? target.url.origin;
      throw new Error(`no valid response from Vault at ${place}: ${reason}`, { cause: error });
    } finally {
      scope.release();
    }
  }

  /** A standby server redirects to the active one. */
  async #follow(first: Target, request: VaultRequest, signal: AbortSignal): Promise<JsonObject> {
    let target = first;
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
      const response = await this.#open(target, request, signal);
      if (!REDIRECTS.has(response.statusCode ?? 0)) return readContent(response, target.url, request);
      response.destroy();
      target = redirected(target, response.headers.location);
    }
    throw new Error('it redirects too often');
  }

  async #open({ url, ...socket }: Target, request: VaultRequest, signal: AbortSignal): Promise<IncomingMessage> {
    const { method, path, body, token } = request;
    const { namespace } = this.#settings;
    const content = body === undefined ? undefined : JSON.stringify(body);
    const headers = {
      // Vault's own proxy can be set to require it.
      'X-Vault-Request': 'true',
      ...(token !== undefined && { 'X-Vault-Token': token }),
      ...(namespace !== '' && path !== SEAL_STATUS && { 'X-Vault-Namespace': namespace }),
      ...(content !== undefined && { 'Content-Type': 'application/json' }),
    };
    const tls =
      url.protocol === 'https:'
        ? await readClientTls('vault', { ...this.#settings, verify: !this.#settings.tlsSkipVerify })
        : undefined;
    // Requests are minutes apart, so no connection is kept.
    return openHttpRequest({ url, ...socket, method, headers, body: content, tls, signal, agent: false });
  }
}

function redirected(from: Target, location: string | undefined): Target {
  const url = location !== undefined && URL.canParse(location, from.url.href) ? new URL(location, from.url) : undefined;
  if (url?.protocol !== 'https:' && url?.protocol !== 'http:') throw new Error('it redirects to an invalid address');
  if (from.url.protocol === 'https:' && url.protocol === 'http:') {
    throw new Error(`it redirects to ${url.origin}, which would send secrets without TLS`);
  }
  return url.origin === from.url.origin ? { ...from, url } : { url };
}

async function readContent(response: IncomingMessage, url: URL, request: VaultRequest): Promise<JsonObject> {
  const status = response.statusCode ?? 0;
  const text = (await readBody(response, MAX_RESPONSE_BYTES)).toString();
  const content = status === 204 ? {} : tryDecodeJson(JSON_OBJECT, text);
  if (content === undefined) {
    // Not a refusal: a proxy may respond with 403 or 404 while Vault is down. Its page may repeat the request.
    const hint = text.includes('HTTP request to an HTTPS server') ? '; vault.address needs https' : '';
    throw new Error(`it has status ${status} and is not a JSON object${hint}`);
  }
  if (status !== 204) RESPONSE_TEXTS.set(content, text);
  if (status < 300) return content;
  if (status < 400) throw new Error(`it has status ${status}`);
  throw refusalOf(request, { url: `${url.origin}${url.pathname}${url.search}`, status, errors: content['errors'] });
}

/**
 * Encodes a path from a job, so that it stays below `/v1/` and adds no query.
 * @throws VaultRefusal, because no retry can help
 */
function apiPath(path: string): string {
  if (path.length > MAX_LENGTH) throw invalid(path, `it is longer than ${MAX_LENGTH} characters`);
  if (/[\p{Cc}\p{Cs}]/u.test(path)) throw invalid(path, 'it contains a control character');
  const segments = path.split('/').filter((segment) => segment !== '');
  if (segments.length === 0) throw invalid(path, 'it is empty');
  if (segments.some((segment) => segment === '.' || segment === '..')) throw invalid(path, 'it contains "." or ".."');
  return `/v1/${segments.map(encodeURIComponent).join('/')}${path.endsWith('/') ? '/' : ''}`;
}

const invalid = (path: string, reason: string): VaultRefusal =>
  new VaultRefusal(400, `invalid Vault path ${JSON.stringify(path.slice(0, 200))}: ${reason}`);

/** The error for a response with an error status, with the message that Vault's own client gives. */
function refusalOf(request: VaultRequest, { url, status, errors }: ErrorResponse): VaultRefusal {
  const reasons = decodeValue(ERRORS, errors)
    .slice(0, MAX_ERRORS)
    .map((error) => oneLine(withoutSecrets(error, request)).slice(0, MAX_ERROR_LENGTH));
  const list = reasons.map((reason) => `* ${reason}`).join('\n');
  const message = `Error making API request.\n\nURL: ${request.method} ${url}\nCode: ${status}. Errors:\n\n${list}`;
  const summary = `Vault responded with status ${status}${reasons.length === 0 ? '' : `: ${reasons.join('; ')}`}`;
  return new VaultRefusal(status, message.trimEnd(), summary);
}

const oneLine = (text: string): string => text.replace(/[\s\p{Cc}]+/gu, ' ').trim();

function withoutSecrets(text: string, { token = '', body = {}, publicKeys = [] }: VaultRequest): string {
  const values = Object.entries(body).flatMap(([key, value]) => (publicKeys.includes(key) ? [] : textsIn(value)));
  // Vault quotes values in some of its errors.
  return redactValues(text, [token, ...values]).replaceAll(TOKEN, REDACTION_MARK);
}

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
