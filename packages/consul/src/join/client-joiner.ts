import type { ConsulSettings } from '@steppe/config/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { onAbort } from '@steppe/runtime/internal';
import { ConsulClient } from '../client/consul-client.js';
import { Notices } from '../notices.js';
import { ServerCatalog } from './server-catalog.js';

interface ClientJoinerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default: a client for the configured address. */
  readonly client?: Pick<ConsulClient, 'read' | 'closeAfter'>;
}

/** Finds the servers of a client agent's region: `consul.client_auto_join`. The node decides when to search. */
export class ClientJoiner {
  readonly #client: NonNullable<ClientJoinerDeps['client']>;
  readonly #notices: Notices;
  readonly #catalog: ServerCatalog;

  constructor(
    { settings, region }: { readonly settings: ConsulSettings; readonly region: string },
    deps: ClientJoinerDeps,
  ) {
    this.#client = deps.client ?? new ConsulClient(settings, deps);
    this.#notices = new Notices(deps.logger);
    this.#catalog = new ServerCatalog(
      { service: settings.serverServiceName, tag: 'rpc', region, hasOtherRegions: false },
      { client: this.#client, notices: this.#notices },
    );
  }

  async *find({ signal }: { readonly signal: AbortSignal }): AsyncGenerator<readonly string[]> {
    signal.throwIfAborted();
    this.#notices.beginAttempt();
    // The node stops before this part, and waits for its search.
    const unsubscribe = onAbort(signal, () => void this.stop());
    try {
      yield* this.#catalog.search({ signal });
    } finally {
      unsubscribe();
    }
  }

  stop(): Promise<void> {
    return this.#client.closeAfter(Promise.resolve());
  }
}
