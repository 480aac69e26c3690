import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { ReplyHeaders } from './reply.js';

/** Adds elements to a header that is a list, unless it has them. */
export function addToList(res: ServerResponse, name: string, elements: string): void {
  const before = res.getHeader(name)?.toString();
  if (before === undefined) return void res.setHeader(name, elements);
  const present = listOf(before.toLowerCase());
  const added = listOf(elements).filter((each) => !present.includes(each.toLowerCase()));
  res.setHeader(name, [before, ...added].join(', '));
}

const listOf = (text: string): readonly string[] => text.split(',').map((each) => each.trim());

/** The headers that middleware has set before a request reached the API. */
export class MiddlewareHeaders {
  readonly #res: ServerResponse;
  readonly #headers: OutgoingHttpHeaders;

  /** `undefined` if there are none. */
  static of(res: ServerResponse): MiddlewareHeaders | undefined {
    return res.getHeaderNames().length === 0 ? undefined : new MiddlewareHeaders(res);
  }

  private constructor(res: ServerResponse) {
    this.#res = res;
    this.#headers = res.getHeaders();
  }

  /** Whether middleware has decided which origins may read the reply. One that refuses an origin may leave only `Vary`. */
  get decidesCors(): boolean {
    return (
      Object.keys(this.#headers).some((name) => name.startsWith('access-control-allow-')) ||
      listOf(String(this.#headers.vary).toLowerCase()).includes('origin')
    );
  }

  /** Combines headers with those of the middleware. @returns the others, which replace them, as those of any route do */
  merge(headers: ReplyHeaders): ReplyHeaders {
    const others: Record<string, string> = {};
    for (const [name, value] of Object.entries(headers)) {
      const key = name.toLowerCase();
      const before = this.#headers[key]?.toString();
      if (before === undefined) others[name] = value;
      else if (key === 'vary') addToList(this.#res, name, value);
      else if (key === 'set-cookie') this.#res.appendHeader(name, value);
      else if (key !== 'cache-control' || mayReplace(value, before)) others[name] = value;
    }
    return others;
  }

  /** Sets those again that were discarded with a failed reply. */
  restore(): void {
    for (const [name, value = ''] of Object.entries(this.#headers))
      if (!this.#res.hasHeader(name)) this.#res.setHeader(name, value);
  }
}

/** A route cannot allow more caching than middleware has forbidden. */
const mayReplace = (own: string, before: string): boolean =>
  strictness(before) < 0 || strictness(own) > strictness(before);

const strictness = (cacheControl: string): number =>
  ['private', 'no-cache', 'no-store'].findLastIndex((directive) => cacheControl.toLowerCase().includes(directive));
