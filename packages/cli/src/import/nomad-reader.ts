import { ConnectionFailed, UnexpectedResponse, type ApiClient, type Page } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Connection } from './connections.js';

interface Options {
  readonly signal: AbortSignal;
}

interface PageQuery {
  readonly per_page: number;
  readonly next_token?: string;
}

const PAGE_SIZE = 500;
const TIMEOUT_MS = 60_000;
const CONNECTION_ADVICE = 'Check NOMAD_ADDR or -nomad-address, and for TLS, NOMAD_CACERT and NOMAD_CLIENT_CERT.';

/** An error of one object. Others may still be readable. */
export class UnreadableObject extends Error {}

/** Sends GET requests to Nomad, each with a timeout. Errors name Nomad, because the command has two peers. */
export class NomadReader {
  readonly address: string;
  readonly #client: ApiClient;

  constructor({ address, client }: Connection) {
    this.address = address;
    this.#client = client;
  }

  /** @returns `undefined` for the status 404. @throws UnreadableObject if other requests may succeed */
  find<T>(request: (client: ApiClient, options: Options) => Promise<T>): Promise<T | undefined> {
    return withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, async (signal) => {
      try {
        return await request(this.#client, { signal });
      } catch (error) {
        if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
        const reason = signal.aborted ? `no answer within ${TIMEOUT_MS / 1_000} seconds` : errorMessage(error);
        const message = `Error reading from Nomad at ${this.address}: ${reason}`;
        const advice = signal.aborted ? CONNECTION_ADVICE : adviceFor(error);
        throw advice === undefined
          ? new UnreadableObject(message, { cause: error })
          : new Error(`${message}\n${advice}`, { cause: error });
      }
    });
  }

  /** Yields the items of a list, page by page; none if this version of Nomad lacks the route. */
  async *each<T>(
    request: (client: ApiClient, query: PageQuery, options: Options) => Promise<Page<readonly T[] | null>>,
  ): AsyncGenerator<T, undefined> {
    for (let query: PageQuery = { per_page: PAGE_SIZE }; ; ) {
      const asked = query;
      const page = await this.find((client, options) => request(client, asked, options));
      const items = page?.value ?? [];
      if (!Array.isArray(items)) throw new Error(`${this.address} does not answer like Nomad: a list was expected`);
      yield* page?.value ?? [];
      if (page?.nextToken === undefined) return;
      if (page.nextToken === query.next_token) throw new Error(`Nomad at ${this.address} repeats a page of a list`);
      query = { per_page: PAGE_SIZE, next_token: page.nextToken };
    }
  }

  /**
   * Whether the token sees everything. Nomad filters lists by the token's permissions without saying so.
   * @throws if the address is not that of a Nomad agent
   */
  async access(): Promise<'management' | 'limited' | 'no ACLs'> {
    const access = await this.find(async (client, options) => {
      try {
        await client.get('/v1/acl/tokens', { per_page: 1 }, options);
        return 'management';
      } catch (error) {
        if (!(error instanceof UnexpectedResponse)) throw error;
        if (error.body.includes('ACL support disabled')) return 'no ACLs';
        if (error.status === 403) return 'limited';
        throw error;
      }
    });
    if (access !== undefined) return access;
    throw new Error(`${this.address} is not a Nomad agent. Check -nomad-address or NOMAD_ADDR.`);
  }
}

/** `undefined` for an error that concerns only the requested object. */
function adviceFor(error: unknown): string | undefined {
  if (error instanceof ConnectionFailed) return CONNECTION_ADVICE;
  if (!(error instanceof UnexpectedResponse)) return undefined;
  if (error.status === 403 || /ACL token|Permission denied/.test(error.body))
    return 'Check NOMAD_TOKEN or -nomad-token.';
  if (/No cluster leader|No path to region/.test(error.body)) return 'Check Nomad’s servers, and -nomad-region.';
  return error.status === 500 || error.status === 405 ? undefined : CONNECTION_ADVICE;
}
