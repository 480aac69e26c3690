// The part of RFC 8555 that gets a certificate for one name, with the challenge HTTP-01.
import { loadX509 } from '@steppe/certificates/internal';
import { decodeJson, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { clientTls, httpRequest, type HttpReply } from '@steppe/runtime/http/internal';
import { backoffMs, TokenBucket } from '@steppe/runtime/internal';
import { createHash, createPrivateKey, generateKeyPair, sign, X509Certificate, type KeyObject } from 'node:crypto';
import { promisify } from 'node:util';
import * as v from 'valibot';
import { LETS_ENCRYPT } from '../job/certificates.js';
import type { OpenOrder, OpenOrders } from './open-orders.js';
import type { KeyPair } from './proxy-config.js';

const REQUEST_MS = 30_000;
/** How long the client waits for the validation of a host, and again for its certificate. */
const POLL_TIMEOUT_MS = 120_000;
const POLL = { baseMs: 250, maxMs: 10_000 };
const MAX_REPLY_BYTES = 256 * 1_024;
const ATTEMPTS = { nonce: 10, transient: 6 };
/** A request is not repeated if the authority asks for a longer pause than `maxMs`. The schedule of orders obeys that. */
const RETRY = { baseMs: 1_000, maxMs: 60_000 };
/** These are half of what Let's Encrypt allows an address, which leaves room for requests that the network bunches. */
const RATES = { nonces: { burst: 5, perSecond: 10 }, others: { burst: 60, perSecond: 125 } };
/** Each order that runs needs one nonce at a time. */
const MAX_NONCES = 32;

const PROBLEM = v.object({ type: v.optional(v.string(), ''), detail: v.optional(v.string(), '') });
const DIRECTORY = v.object({ newNonce: v.string(), newAccount: v.string(), newOrder: v.string() });
const ACCOUNT = v.object({ contact: v.nullish(v.array(v.string()), []) });
const ORDER = v.object({
  status: v.string(),
  authorizations: v.nullish(v.array(v.string()), []),
  finalize: v.optional(v.string(), ''),
  certificate: v.nullish(v.string()),
  error: v.nullish(PROBLEM),
});
const CHALLENGE = v.object({
  type: v.string(),
  url: v.string(),
  status: v.string(),
  token: v.optional(v.string(), ''),
  error: v.nullish(PROBLEM),
});
const AUTHORIZATION = v.object({ status: v.string(), challenges: v.nullish(v.array(CHALLENGE), []) });

export interface AcmeSettings {
  /** The URL of the directory; empty for Let's Encrypt. */
  readonly server: string;
  /** The CA of the server in PEM; empty to trust the system's CAs. */
  readonly ca: string;
  readonly email: string;
}

/** A refusal by the authority. */
export class AcmeError extends Error {
  /** The last part of the problem's type, such as `dns` or `rateLimited`. */
  readonly type: string;
  /** The HTTP status, or 0 if the problem comes from an order or a challenge that has failed. */
  readonly status: number;
  readonly retryAfterMs: number;

  constructor({ type, detail }: v.InferOutput<typeof PROBLEM>, status = 0, retryAfterMs = 0) {
    const name = type.slice(type.lastIndexOf(':') + 1);
    super([name, detail].filter(Boolean).join(': '));
    this.type = name;
    this.status = status;
    this.retryAfterMs = retryAfterMs;
  }
}

interface Session {
  readonly directory: v.InferOutput<typeof DIRECTORY>;
  readonly key: KeyObject;
  /** The URL of the account. Until it is known, requests carry the public key instead. */
  readonly kid?: string;
}

interface AcmeDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The answers to challenges, by their tokens. */
  readonly answers: Map<string, string>;
  readonly orders: OpenOrders;
}

export class AcmeClient {
  readonly #settings: AcmeSettings;
  readonly #deps: AcmeDeps;
  #account: { readonly pem: string; readonly kid: string } | undefined;
  readonly #nonces: string[] = [];
  readonly #rates: Readonly<Record<keyof typeof RATES, TokenBucket>>;

  constructor(settings: AcmeSettings, deps: AcmeDeps) {
    this.#settings = settings;
    this.#deps = deps;
    this.#rates = {
      nonces: new TokenBucket(RATES.nonces, deps.clock),
      others: new TokenBucket(RATES.others, deps.clock),
    };
  }

  /**
   * Reads the directory, and finds or creates the account of a key.
   * @param pem - the private key of the account
   */
  async open(pem: string): Promise<Session> {
    const directory = read(DIRECTORY, await this.#send('GET', this.#settings.server || LETS_ENCRYPT));
    const session = { directory, key: createPrivateKey(pem) };
    if (this.#account?.pem !== pem) this.#account = { pem, kid: await this.#register(session) };
    return { ...session, kid: this.#account.kid };
  }

  /**
   * Continues the open order of a host, or else places one, and waits until its certificate is issued. The order stays
   * open until the caller has stored that certificate, and calls {@link AcmeClient.close}.
   */
  async order(session: Session, host: string): Promise<KeyPair> {
    const { orders, clock } = this.#deps;
    const { kid = '', directory } = session;
    const open = orders.find(host);
    const isResumed = open?.kid === kid && (await this.#canResume(session, open));
    const place = async (): Promise<OpenOrder> => {
      const created = await this.#post(session, directory.newOrder, { identifiers: [{ type: 'dns', value: host }] });
      return { host, kid, url: locationOf(created), atMs: clock.now() };
    };
    const order = isResumed ? open : await place();
    orders.set(host, order);
    return this.#complete(session, order).catch((error: unknown) => {
      // A refusal ends an order, so that the next attempt starts anew. What is not found gets one more attempt.
      if (error instanceof AcmeError && !isTransient(error) && (isResumed || error.status !== 404)) this.close(host);
      throw error;
    });
  }

  close(host: string): void {
    this.#deps.orders.set(host);
  }

  /** Rejects if the authority does not tell, because the order may have a certificate. */
  async #canResume(session: Session, { url, key }: OpenOrder): Promise<boolean> {
    try {
      const { status } = read(ORDER, await this.#post(session, url));
      return key === undefined ? ['pending', 'ready'].includes(status) : status !== 'invalid';
    } catch (error) {
      if (isTransient(error)) throw error;
      return false;
    }
  }

  async #complete(session: Session, order: OpenOrder): Promise<KeyPair> {
    const { host, url } = order;
    const { status: first, authorizations, finalize } = read(ORDER, await this.#post(session, url));
    if (first === 'pending') for (const each of authorizations) await this.#authorize(session, each);
    const { status: second } = await this.#poll(session, url, ORDER, ['pending']);
    const privateKey = order.key
      ? createPrivateKey(order.key)
      : (await promisify(generateKeyPair)('rsa', { modulusLength: 2_048 })).privateKey;
    const key = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
    if (second === 'ready') {
      this.#deps.orders.set(host, { ...order, key });
      const request = await (await loadX509()).signRequest(privateKey, host);
      const csr = Buffer.from(request.replaceAll(/-----[A-Z ]{1,40}-----/g, ''), 'base64').toString('base64url');
      await this.#post(session, finalize, { csr }).catch((error: unknown) => {
        // An earlier request has finalized the order, although its reply was lost or a replica did not show that yet.
        if (!(error instanceof AcmeError) || error.type !== 'orderNotReady') throw error;
      });
    }
    // The authority may read from a replica that still has an earlier status.
    const { status, certificate, error } = await this.#poll(session, url, ORDER, ['pending', 'ready', 'processing']);
    if (!certificate) throw new AcmeError(error ?? { type: '', detail: `the order is ${status}` });
    const chain = String((await this.#post(session, certificate)).body);
    const leaf = new X509Certificate(chain);
    if (!leaf.checkPrivateKey(privateKey) || leaf.checkHost(host, { subject: 'never' }) === undefined)
      throw new AcmeError({ type: '', detail: 'the authority has sent a certificate for another key or name' });
    return { chain, key };
  }

  /**
   * Returns the URL of the account. If the authority refuses the email address, it registers without one, because
   * certificates matter more.
   */
  async #register(session: Session): Promise<string> {
    const { email } = this.#settings;
    const contact = email === '' ? [] : [`mailto:${email}`];
    const create = (fields: object): Promise<HttpReply> =>
      this.#post(session, session.directory.newAccount, { termsOfServiceAgreed: true, ...fields });
    const warn = (error: unknown): void =>
      this.#deps.logger.warn('the authority has not taken the email address', { error });
    const reply = await create(email === '' ? {} : { contact }).catch((error: unknown) => {
      if (email === '' || !(error instanceof AcmeError) || !/Contact$|^invalidEmail$/.test(error.type)) throw error;
      warn(error);
      return create({});
    });
    const kid = locationOf(reply);
    // The status 200 means that the account existed already, so it may have another email address.
    if (reply.status === 200 && tryDecodeJson(ACCOUNT, String(reply.body))?.contact.join() !== contact.join())
      await this.#post({ ...session, kid }, kid, { contact }).catch(warn);
    this.#deps.logger.info('using an ACME account', { url: kid });
    return kid;
  }

  async #authorize(session: Session, url: string): Promise<void> {
    const { status, challenges } = read(AUTHORIZATION, await this.#post(session, url));
    if (status === 'valid') return;
    const challenge = challenges.find(({ type }) => type === 'http-01');
    if (challenge === undefined) throw new Error('the authority offers no challenge over HTTP');
    const { answers } = this.#deps;
    const thumbprint = createHash('sha256')
      .update(JSON.stringify(jwkOf(session.key)))
      .digest('base64url');
    answers.set(challenge.token, `${challenge.token}.${thumbprint}`);
    try {
      if (challenge.status === 'pending') await this.#post(session, challenge.url, {});
      const result = await this.#poll(session, url, AUTHORIZATION, ['pending']);
      const error = result.challenges.find((each) => each.error)?.error;
      if (result.status !== 'valid')
        throw new AcmeError(error ?? { type: '', detail: `the authorization is ${result.status}` });
    } finally {
      answers.delete(challenge.token);
    }
  }

  /** Reads a resource until it has none of `transientStatuses`. */
  async #poll<T extends { readonly status: string }>(
    session: Session,
    url: string,
    schema: v.GenericSchema<unknown, T>,
    transientStatuses: readonly string[],
  ): Promise<T> {
    const { clock } = this.#deps;
    const endMs = clock.monotonic() + POLL_TIMEOUT_MS;
    for (let polls = 1; ; polls += 1) {
      const reply = await this.#post(session, url);
      const value = read(schema, reply);
      if (!transientStatuses.includes(value.status)) return value;
      if (clock.monotonic() >= endMs)
        throw new Error(`the order is still ${value.status} after ${POLL_TIMEOUT_MS / 1_000} seconds`);
      await sleep(clock, Math.min(POLL.maxMs, Math.max(backoffMs(POLL, polls), this.#retryAfterMs(reply))));
    }
  }

  /** Sends a signed request. Without a payload it is a read, which RFC 8555 calls POST-as-GET. */
  async #post(session: Session, url: string, payload?: object): Promise<HttpReply> {
    const failures = { nonce: 0, transient: 0 };
    for (;;) {
      try {
        return await this.#send('POST', url, await this.#sign(session, url, payload));
      } catch (error) {
        const { type = '', status = 0, retryAfterMs = 0 } = error instanceof AcmeError ? error : {};
        if (type === 'accountDoesNotExist') this.#account = undefined;
        if (type === 'badNonce' && (failures.nonce += 1) < ATTEMPTS.nonce) continue;
        // A second new order would count towards the limits, so it follows only if the authority was too busy for the
        // first. Any other request does no harm twice, and may meet a replica that lacks its resource.
        const isRepeatable = url === session.directory.newOrder ? status === 503 : isTransient(error) || status === 404;
        if (!isRepeatable || (failures.transient += 1) >= ATTEMPTS.transient || retryAfterMs > RETRY.maxMs) throw error;
        await sleep(this.#deps.clock, Math.max(retryAfterMs, backoffMs(RETRY, failures.transient)));
      }
    }
  }

  async #sign({ directory, key, kid }: Session, url: string, payload: object | undefined): Promise<string> {
    const nonce = this.#nonces.pop() ?? (await this.#send('HEAD', directory.newNonce)).headers['replay-nonce'];
    const alg = key.asymmetricKeyType === 'rsa' ? 'RS256' : 'ES256';
    const header = encode({ alg, nonce, url, ...(kid === undefined ? { jwk: jwkOf(key) } : { kid }) });
    const content = payload === undefined ? '' : encode(payload);
    const signature = sign('sha256', Buffer.from(`${header}.${content}`), { key, dsaEncoding: 'ieee-p1363' });
    return JSON.stringify({ protected: header, payload: content, signature: signature.toString('base64url') });
  }

  async #send(method: string, target: string, body?: string): Promise<HttpReply> {
    const { ca } = this.#settings;
    const url = new URL(target);
    if (url.protocol !== 'https:') throw new Error(`the authority has named ${target}, which is not HTTPS`);
    const rate = this.#rates[method === 'HEAD' ? 'nonces' : 'others'];
    while (!rate.tryTake()) await sleep(this.#deps.clock, Math.ceil(rate.delayMs()));
    const headers = { 'user-agent': 'steppe-ingress', ...(body && { 'content-type': 'application/jose+json' }) };
    const reply = await httpRequest(
      { url, method, headers, body, tls: clientTls({ ca: ca || undefined }) },
      {
        clock: this.#deps.clock,
        timeoutMs: REQUEST_MS,
        maxBytes: MAX_REPLY_BYTES,
        reason: () => new Error(`${url.host} has not answered in time`),
      },
    );
    const nonce = method === 'POST' ? reply.headers['replay-nonce']?.toString() : undefined;
    if (nonce !== undefined && this.#nonces.push(nonce) > MAX_NONCES) this.#nonces.shift();
    if (reply.status < 300) return reply;
    const { type = '', detail = '' } = tryDecodeJson(PROBLEM, String(reply.body)) ?? {};
    throw new AcmeError(
      { type, detail: detail || `${url.host} answers with the status ${reply.status}` },
      reply.status,
      this.#retryAfterMs(reply),
    );
  }

  #retryAfterMs({ headers: { 'retry-after': text = '' } }: HttpReply): number {
    return (/^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - this.#deps.clock.now()) || 0;
  }
}

/** Whether an error says nothing about the order: the authority was not reached, is busy, or has failed itself. */
const isTransient = (error: unknown): boolean =>
  !(error instanceof AcmeError) || error.status >= 500 || error.status === 429 || error.type === 'badNonce';

const read = <T>(schema: v.GenericSchema<unknown, T>, { body }: HttpReply): T =>
  decodeJson(schema, String(body), { subject: 'the reply of the authority' });

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

function locationOf({ headers: { location } }: HttpReply): string {
  if (location === undefined) throw new Error('the reply of the authority has no location');
  return location;
}

/** The public members of a key, in the order that a thumbprint requires (RFC 7638). */
function jwkOf(key: KeyObject): object {
  const { crv, e, kty, n, x, y } = key.export({ format: 'jwk' });
  return { crv, e, kty, n, x, y };
}
