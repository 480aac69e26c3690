import type { ClientRuntime } from '@steppe/client';
import { apiError, empty, json, type ApiRequest, type Reply } from '@steppe/http';
import type { HandlersOf } from '../resource.js';
import type { SERVERS_API } from './contract.js';

export class ServerListHandlers implements HandlersOf<typeof SERVERS_API> {
  readonly #client: ClientRuntime | undefined;

  /** @param client - `undefined` without the client role, for which the contracts refuse these routes */
  constructor(client: ClientRuntime | undefined) {
    this.#client = client;
  }

  list(): Reply {
    return json(this.#requireClient().servers().toSorted());
  }

  async replace({ parameters }: ApiRequest<{ readonly addresses: readonly string[] }>): Promise<Reply> {
    await this.#requireClient().setServers(parameters.addresses);
    return empty();
  }

  #requireClient(): ClientRuntime {
    if (this.#client === undefined) throw apiError('ROLE_MISSING');
    return this.#client;
  }
}
