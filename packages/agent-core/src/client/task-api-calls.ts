import type { TokenResolver } from '@steppe/acl';
import { signedTokenInvalid } from '@steppe/acl/internal';
import type { ClientRuntime, TaskApi, TaskApiReply } from '@steppe/client';
import { isTokenError, presentedToken, type MountedRoutes } from '@steppe/http/internal';
import { PublishedKeys } from '@steppe/region-client/internal';
import type { Clock, Random } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage, type Secret } from '@steppe/values';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { RelayedRequestHandler } from '../relay/relayed-request-handler.js';

interface TaskApiCallsDeps {
  readonly relayHandler: RelayedRequestHandler;
  readonly mounted: MountedRoutes;
  /** `undefined` without ACLs, because the resolver then accepts any string. */
  readonly resolver: () => TokenResolver | undefined;
  /** Whether an allocation is on this node and has not ended. */
  readonly isLive: (allocationId: string) => boolean;
  readonly regionName: string;
  readonly region: () => ClientRuntime['region'];
  readonly clock: Clock;
  readonly random: Random;
}

const KEYS_TIMEOUT_MS = 5_000;

/** Serves the API requests of tasks in process. The agent forwards them like those of any API client. */
export class TaskApiCalls implements TaskApi {
  readonly #deps: TaskApiCallsDeps;
  readonly #keys: PublishedKeys;

  constructor(deps: TaskApiCallsDeps) {
    this.#deps = deps;
    this.#keys = new PublishedKeys({ fetchKeys: () => this.#fetchKeys(), clock: deps.clock });
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    const { handler } = this.#deps.mounted;
    const token = presentedToken(request.headers);
    if (handler === undefined) return respondWithError(response, 503, 'the agent is starting');
    if (token === undefined) return respondWithError(response, 401, 'Unauthorized');
    void this.#authenticate(token).then(
      () => handler(request, response),
      (error: unknown) => {
        if (isTokenError(error)) respondWithError(response, 403, 'Permission denied');
        else respondWithError(response, 503, `the token cannot be verified: ${errorMessage(error)}`);
      },
    );
  }

  async get(
    url: string,
    { signal, token }: { readonly token: string | undefined; readonly signal: AbortSignal },
  ): Promise<TaskApiReply> {
    const request = {
      id: this.#deps.random.uuid(),
      method: 'GET',
      url: this.#fenced(url),
      authToken: token ?? null,
      hops: 0,
    };
    const { body, headers, status } = await this.#deps.relayHandler.dispatch(request, { signal });
    const chunks: Uint8Array[] = [];
    for await (const chunk of body) chunks.push(chunk);
    const index = Number(headers['X-Nomad-Index'] ?? 0);
    const isFiltered = headers['X-Steppe-Filtered'] === 'true';
    return { status, index, body: Buffer.concat(chunks).toString('utf8'), ...(isFiltered && { isFiltered }) };
  }

  onDidRestore(listener: () => void): () => void {
    return this.#deps.region().onDidRestore(listener);
  }

  /** Fences a read with the node's epoch, because empty or rolled-back servers would report that there is no data. */
  #fenced(url: string): string {
    const { mismatch, epoch, position } = this.#deps.region();
    if (mismatch !== undefined) throw new Error(mismatch);
    const [path, query = ''] = url.split('?', 2);
    const parameters = new URLSearchParams(query);
    if (epoch === '' || (parameters.get('region') ?? this.#deps.regionName) !== this.#deps.regionName) return url;
    return `${path}?${query}&epoch=${encodeURIComponent(epoch)}${position && `&epoch_position=${encodeURIComponent(position)}`}`;
  }

  /** Requires a valid token, also for routes that are open to everyone. Without ACLs, only tasks have tokens. */
  async #authenticate(token: Secret): Promise<void> {
    const resolver = this.#deps.resolver();
    if (resolver !== undefined) await resolver.resolve(token);
    else if (!this.#deps.isLive(await this.#keys.verify(token))) throw signedTokenInvalid('allocation is terminal');
  }

  #fetchKeys(): Promise<string> {
    const reason = (): Error => new Error('no server responded in time');
    return withDeadline({ clock: this.#deps.clock, timeoutMs: KEYS_TIMEOUT_MS, reason }, async (signal) => {
      const { status, body } = await this.get('/.well-known/jwks.json', { token: undefined, signal });
      if (status !== 200) throw new Error(body);
      return body;
    });
  }
}

function respondWithError(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(text);
}
