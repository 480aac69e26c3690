// The part of RFC 8555 that gets a certificate for one name, with the challenge HTTP-01.
import { loadX509 } from '@steppe/certificates/internal';
import { decodeJson, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { clientTls, httpRequest, type HttpReply } from '@steppe/runtime/http/internal';
import { backoffMs } from '@steppe/runtime/internal';
import { createHash, createPrivateKey, generateKeyPair, sign, X509Certificate, type KeyObject } from 'node:crypto';
import { promisify } from 'node:util';
import * as v from 'valibot';
import { LETS_ENCRYPT } from '../job/certificates.js';
import type { KeyPair } from './proxy-config.js';

const REQUEST_MS = 30_000;
/** How long the client waits for the validation of a host, and again for its certificate. */
const POLL_TIMEOUT_MS = 120_000;
const POLL = { baseMs: 250, maxMs: 10_000 };
const MAX_REPLY_BYTES = 256 * 1_024;
const ATTEMPTS = { nonce: 10, read: 3 };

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
  readonly retryAfterMs: number;

  constructor({ type, detail }: v.InferOutput<typeof PROBLEM>, retryAfterMs = 0) {
    const name = type.slice(type.lastIndexOf(':') + 1);
    super([name, detail].filter(Boolean).join(': '));
    this.type = name;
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
}

export class AcmeClient {
  readonly #settings: AcmeSettings;
  readonly #deps: AcmeDeps;
  #account: { readonly pem: string; readonly kid: string } | undefined;
  #nonce: string | undefined;

  constructor(settings: AcmeSettings, deps: AcmeDeps) {
    this.#settings = settings;
    this.#deps = deps;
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

  /** Orders a certificate for a host, with a new key, and waits until it is issued. */
  async order(session: Session, host: string): Promise<KeyPair> {
    const created = await this.#post(session, session.directory.newOrder, {
      identifiers: [{ type: 'dns', value: host }],
    });
    const url = locationOf(created);
    const { authorizations, finalize } = read(ORDER, created);
    for (const each of authorizations) await this.#authorize(session, each);
    await this.#poll(session, url, ORDER, 'pending');
    const { privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: 2_048 });
    const request = await (await loadX509()).signRequest(privateKey, host);
    const csr = Buffer.from(request.replaceAll(/-----[A-Z ]{1,40}-----/g, ''), 'base64').toString('base64url');
    await this.#post(session, finalize, { csr });
    const { status, certificate, error } = await this.#poll(session, url, ORDER, 'processing');
    if (!certificate) throw new AcmeError(error ?? { type: '', detail: `the order is ${status}` });
    const chain = String((await this.#post(session, certificate)).body);
    const leaf = new X509Certificate(chain);
    if (!leaf.checkPrivateKey(privateKey) || leaf.checkHost(host, { subject: 'never' }) === undefined)
      throw new Error('the authority has sent a certificate for another key or name');
    return { chain, key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })) };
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
      const result = await this.#poll(session, url, AUTHORIZATION, 'pending');
      const error = result.challenges.find((each) => each.error)?.error;
      if (result.status !== 'valid')
        throw new AcmeError(error ?? { type: '', detail: `the authorization is ${result.status}` });
    } finally {
      answers.delete(challenge.token);
    }
  }

  /** Reads a resource until it no longer has `transientStatus`. */
  async #poll<T extends { readonly status: string }>(
    session: Session,
    url: string,
    schema: v.GenericSchema<unknown, T>,
    transientStatus: string,
  ): Promise<T> {
    const { clock } = this.#deps;
    const endMs = clock.monotonic() + POLL_TIMEOUT_MS;
    for (let polls = 1; clock.monotonic() < endMs; polls += 1) {
      const reply = await this.#post(session, url);
      const value = read(schema, reply);
      if (value.status !== transientStatus) return value;
      await sleep(clock, Math.min(POLL.maxMs, Math.max(backoffMs(POLL, polls), this.#retryAfterMs(reply))));
    }
    throw new Error(`the order is still ${transientStatus} after ${POLL_TIMEOUT_MS / 1_000} seconds`);
  }

  /** Sends a signed request. Without a payload it is a read, which RFC 8555 calls POST-as-GET. */
  async #post({ directory, key, kid }: Session, url: string, payload?: object): Promise<HttpReply> {
    for (let attempt = 1; ; attempt += 1) {
      const nonce = this.#takeNonce() ?? (await this.#send('HEAD', directory.newNonce)).headers['replay-nonce'];
      const alg = key.asymmetricKeyType === 'rsa' ? 'RS256' : 'ES256';
      const header = encode({ alg, nonce, url, ...(kid === undefined ? { jwk: jwkOf(key) } : { kid }) });
      const content = payload === undefined ? '' : encode(payload);
      const signature = sign('sha256', Buffer.from(`${header}.${content}`), { key, dsaEncoding: 'ieee-p1363' });
      const body = { protected: header, payload: content, signature: signature.toString('base64url') };
      try {
        return await this.#send('POST', url, JSON.stringify(body));
      } catch (error) {
        const type = error instanceof AcmeError ? error.type : '';
        if (type === 'accountDoesNotExist') this.#account = undefined;
        if (type === 'badNonce' && attempt < ATTEMPTS.nonce) continue;
        // Only reads are repeated. Giving up on one could lose a certificate that already counts towards the rate
        // limits.
        if (payload !== undefined || !['', 'serverInternal'].includes(type) || attempt >= ATTEMPTS.read) throw error;
        await sleep(this.#deps.clock, attempt * 1_000);
      }
    }
  }

  #takeNonce(): string | undefined {
    const nonce = this.#nonce;
    this.#nonce = undefined;
    return nonce;
  }

  async #send(method: string, target: string, body?: string): Promise<HttpReply> {
    const { ca } = this.#settings;
    const url = new URL(target);
    if (url.protocol !== 'https:') throw new Error(`the authority has named ${target}, which is not HTTPS`);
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
    if (method === 'POST') this.#nonce = reply.headers['replay-nonce']?.toString();
    if (reply.status < 300) return reply;
    const { type = '', detail = '' } = tryDecodeJson(PROBLEM, String(reply.body)) ?? {};
    throw new AcmeError(
      { type, detail: detail || `${url.host} answers with the status ${reply.status}` },
      this.#retryAfterMs(reply),
    );
  }

  #retryAfterMs({ headers: { 'retry-after': text = '' } }: HttpReply): number {
    return (/^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - this.#deps.clock.now()) || 0;
  }
}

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
