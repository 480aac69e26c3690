import { ConnectionFailed, UnexpectedResponse, type ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Connection } from './connections.js';

interface Options {
  readonly signal: AbortSignal;
}

export type NomadAccess = 'management' | 'limited' | 'no ACLs';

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

  /** @returns `undefined` if Nomad lacks the object or the route. @throws UnreadableObject if other requests may succeed */
  find<T>(request: (client: ApiClient, options: Options) => Promise<T>): Promise<T | undefined> {
    return withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, async (signal) => {
      try {
        return await request(this.#client, { signal });
      } catch (error) {
        if (isNotFound(error)) return undefined;
        if (isPathCleaned(error) || isOtherRoute(error))
          throw new UnreadableObject('Nomad’s API cannot return an object with this name');
        const reason = signal.aborted ? `no answer within ${TIMEOUT_MS / 1_000} seconds` : errorMessage(error);
        const message = `Error reading from Nomad at ${this.address}: ${reason}`;
        const advice = signal.aborted ? CONNECTION_ADVICE : adviceFor(error);
        throw advice === undefined
          ? new UnreadableObject(message, { cause: error })
          : new Error(`${message}\n${advice}`, { cause: error });
      }
    });
  }

  /**
   * Reads a whole list in one request; empty if this version of Nomad lacks the route. Nomad's pages repeat or skip items,
   * because it compares page tokens as text: `shop-dev.a` is before `shop.a`, and the index 100 before 99.
   */
  async list<T>(request: (client: ApiClient, options: Options) => Promise<readonly T[] | null>): Promise<readonly T[]> {
    const items = (await this.find(request)) ?? [];
    if (Array.isArray(items)) return items;
    throw new Error(`${this.address} does not answer like Nomad: a list was expected`);
  }

  /**
   * Whether the token sees everything. Nomad filters lists by the token's permissions without saying so.
   * @throws if the address is not that of a Nomad agent
   */
  async access(): Promise<NomadAccess> {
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
    if (access === undefined)
      throw new Error(`${this.address} is not a Nomad agent. Check -nomad-address or NOMAD_ADDR.`);
    if (access === 'limited') return access;
    if ((await this.find((api, options) => api.get('/v1/operator/import/held', {}, options))) === undefined)
      return access;
    throw new Error(`${this.address} is a Steppe agent. Set NOMAD_ADDR or -nomad-address to the address of Nomad.`);
  }
}

/** Up to 1.5, Nomad takes the `pools` of `/v1/node/pools` as the ID of a node. */
const isNotFound = (error: unknown): boolean =>
  error instanceof UnexpectedResponse &&
  (error.status === 404 || error.body.includes('node lookup failed: index error'));

/** Old versions of Nomad redirect a name such as `a//b` to `a/b`, which is another object. */
const isPathCleaned = (error: unknown): boolean =>
  error instanceof UnexpectedResponse && error.status === 301 && error.message.includes('redirect to /v1/');

/** Nomad takes a request for the job `a/submission` as one for the source of `a`. */
const isOtherRoute = (error: unknown): boolean =>
  error instanceof UnexpectedResponse && error.body.includes('Unable to parse job submission version');

/** `undefined` for an error that concerns only the requested object. */
function adviceFor(error: unknown): string | undefined {
  if (error instanceof ConnectionFailed) return CONNECTION_ADVICE;
  if (!(error instanceof UnexpectedResponse)) return undefined;
  if (error.status === 403 || /ACL token|Permission denied/.test(error.body))
    return 'Check NOMAD_TOKEN or -nomad-token.';
  if (/No cluster leader|No path to region/.test(error.body)) return 'Check Nomad’s servers, and -nomad-region.';
  return error.status === 500 || error.status === 405 ? undefined : CONNECTION_ADVICE;
}
