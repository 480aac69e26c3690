import { decodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { redactValues, type Environment } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type * as v from 'valibot';
import { proxyAgent } from '../proxy/proxy-agent.js';

export interface CloudContext {
  readonly environment: Environment;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Default: real requests. */
  readonly send?: typeof httpRequest;
}

export interface CloudRequest {
  readonly url: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** For a metadata service, which answers at once, and which a proxy would ask about the wrong machine. */
  readonly isLocal?: boolean;
}

const TIMEOUT_MS = 15_000;
const LOCAL_TIMEOUT_MS = 5_000;
const MAX_BYTES = 8 * 2 ** 20;
const MAX_PAGES = 100;
/** Where the clouds explain an error, in XML or JSON. The rest has request ids, which would make each error look new. */
const EXPLANATION = /<(?:Code|Message)>([^<]+)|"(?:__type|[mM]essage|error|error_description)": ?"([^"]+)/g;

export const FORM = { 'content-type': 'application/x-www-form-urlencoded' };

/** The requests of one lookup in a cloud. They follow no redirects. */
export class CloudSession {
  readonly environment: Environment;
  readonly clock: Clock;
  readonly #signal: AbortSignal;
  readonly #send: typeof httpRequest;
  readonly #secrets: string[] = [];

  constructor({ environment, clock, signal, send = httpRequest }: CloudContext) {
    this.environment = environment;
    this.clock = clock;
    this.#signal = signal;
    this.#send = send;
  }

  /** Keeps a credential out of errors, in which services quote requests. @returns it */
  conceal(secret: string): string {
    this.#secrets.push(secret);
    return secret;
  }

  async fetchText({ url: href, isLocal = false, ...request }: CloudRequest): Promise<string> {
    const [url, signal] = [new URL(href), this.#signal];
    const agent = !isLocal && url.protocol === 'https:' && (proxyAgent(url, signal) ?? false);
    const timeoutMs = isLocal ? LOCAL_TIMEOUT_MS : TIMEOUT_MS;
    const limits = { clock: this.clock, timeoutMs, signals: [signal], maxBytes: MAX_BYTES };
    const fail = (problem: string): never => {
      throw new Error(redactValues(`${url.origin}${url.pathname}: ${problem}`, this.#secrets));
    };
    const { status, body } = await this.#send({ ...request, url, agent }, limits).catch((error: unknown) =>
      fail(errorMessage(error)),
    );
    if (status === 200) return body.toString();
    const reasons = [...body.toString().matchAll(EXPLANATION)].map(([, ofXml, ofJson]) => ofXml ?? ofJson);
    return fail([`status ${status}`, ...new Set(reasons)].join(': '));
  }

  async fetchJson<T>(schema: v.GenericSchema<unknown, T>, request: CloudRequest): Promise<T> {
    return decodeJson(schema, await this.fetchText(request), {
      subject: `the reply of ${new URL(request.url).origin}`,
    });
  }
}

/** Collects the pages of a listing. @param read - gets no token for the first page */
export async function readPages(
  read: (token: string | undefined) => Promise<readonly [items: readonly string[], next: string | null | undefined]>,
): Promise<readonly string[]> {
  const pages: (readonly string[])[] = [];
  for (let token: string | undefined; pages.length < MAX_PAGES; ) {
    const [items, next] = await read(token);
    pages.push(items);
    if (!next) return pages.flat();
    token = next;
  }
  throw new Error(`the listing has more than ${MAX_PAGES} pages`);
}

/** A handler for `catch` that says why the failed step was needed. */
export const explain =
  (context: string) =>
  (error: unknown): never => {
    throw new Error(`${context}: ${errorMessage(error)}`);
  };
