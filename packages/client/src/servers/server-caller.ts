import { sleep, type Clock, type Random, type Timer } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { clientError } from '../errors.js';
import { isHeldBack, isNodeNotFound, isNoLeader, isRefusal, isUnsent } from './server-failure.js';
import type { ServerList } from './server-list.js';

export interface ServerCallerDeps {
  readonly servers: ServerList;
  readonly clock: Clock;
  readonly random: Random;
}

type Query<Reply> = (server: string, options: { readonly signal: AbortSignal }) => Promise<Reply>;

/** A retry waits up to the hold timeout divided by this. */
const JITTER_FRACTION = 16;
/** A blocking query follows the node to another server after this time, so that brief switches do not restart it. */
const FOLLOW_DELAY_MS = 5_000;

/** Calls the current server and switches to others on failure. */
export class ServerCaller {
  readonly #holdTimeoutMs: number;
  readonly #deps: ServerCallerDeps;

  /** @param options - `holdTimeoutMs`: how long a call is retried while the region has no leader */
  constructor({ holdTimeoutMs }: { readonly holdTimeoutMs: number }, deps: ServerCallerDeps) {
    this.#holdTimeoutMs = holdTimeoutMs;
    this.#deps = deps;
  }

  /**
   * Performs a call on the first server. A server that fails moves to the end of the list. If the request was never
   * sent, each of the other servers is tried once. On `No cluster leader` the call is retried, because nothing was
   * written. After a broken connection it is not retried, because a write may have happened.
   * @throws CLIENT_SERVERS_UNKNOWN, and the error of the last call, unless that was unsent and another server has refused
   */
  async call<Reply>(
    perform: (server: string) => Promise<Reply>,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<Reply> {
    const { servers, clock, random } = this.#deps;
    const deadline = clock.monotonic() + this.#holdTimeoutMs;
    const unreachable = new Set<string>();
    let refusal: unknown;
    for (;;) {
      const server = servers.first;
      if (server === undefined) throw clientError({ code: 'CLIENT_SERVERS_UNKNOWN' }, 'no servers');
      try {
        return await perform(server);
      } catch (error) {
        signal.throwIfAborted();
        // The server works, it just does not accept the node.
        if (isNodeNotFound(error) || isHeldBack(error)) throw error;
        servers.failed(server);
        if (isUnsent(error)) {
          unreachable.add(server);
          if (isRefusal(error)) refusal = error;
          if (servers.first !== undefined && !unreachable.has(servers.first)) continue;
          // The servers keep their order, so one that has moved would hide the reason in every call.
          throw refusal ?? error;
        }
        if (!isNoLeader(error) || clock.monotonic() >= deadline) throw error;
      }
      await sleep(clock, (random.next() * this.#holdTimeoutMs) / JITTER_FRACTION, { signal });
    }
  }

  /** Performs a blocking query like {@link call}, and repeats it on the new server if the node switches meanwhile. */
  async poll<Reply>(perform: Query<Reply>, { signal }: { readonly signal: AbortSignal }): Promise<Reply> {
    for (;;) {
      const answer = await this.call((server) => this.#callWhileCurrent(server, perform, signal), { signal });
      if (answer !== undefined) return answer.reply;
    }
  }

  /** @returns `undefined` if the query was given up because the node uses another server */
  async #callWhileCurrent<Reply>(
    server: string,
    perform: Query<Reply>,
    signal: AbortSignal,
  ): Promise<{ readonly reply: Reply } | undefined> {
    const { servers, clock } = this.#deps;
    signal.throwIfAborted();
    const query = new AbortScope({ signals: [signal] });
    let timer: Timer | undefined;
    const unlisten = servers.onDidSwitch(() => {
      timer ??= clock.setTimer(FOLLOW_DELAY_MS, () => {
        timer = undefined;
        if (servers.first !== server) query.abort(new Error('the node has switched to another server'));
      });
    });
    try {
      return { reply: await perform(server, { signal: query.signal }) };
    } catch (error) {
      if (query.signal.aborted && !signal.aborted) return undefined;
      throw error;
    } finally {
      unlisten();
      timer?.cancel();
      query.release();
    }
  }
}
