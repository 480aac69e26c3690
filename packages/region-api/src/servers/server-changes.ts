import { apiError } from '@steppe/http';
import type { RegionServer } from '@steppe/region/internal';
import type { Leadership, StoragePeers } from '@steppe/state';
import { errorMessage } from '@steppe/values';
import type { ServerChoice } from './contract.js';
import { serverError } from './errors.js';

export interface ServerChangesDeps {
  readonly servers: { list(): Promise<readonly RegionServer[]> };
  readonly leadership: Leadership;
  /** Absent if the storage is not made up of the servers. */
  readonly storagePeers: StoragePeers | undefined;
  /** Rejects if the server does not answer. */
  readonly ping: (address: string) => Promise<unknown>;
}

export interface Transfer {
  readonly from: RegionServer;
  /** The same as `from` if that server led already. */
  readonly to: RegionServer;
}

/** Changes which servers share the state of the region, and which one leads. */
export class ServerChanges {
  readonly #deps: ServerChangesDeps;

  constructor(deps: ServerChangesDeps) {
    this.#deps = deps;
  }

  /**
   * Hands leadership from this server to another one. Returns once that one leads.
   * @throws NO_LEADER, SUCCESSOR_UNKNOWN, SUCCESSOR_UNREACHABLE, STATE_TRANSFER_FAILED
   */
  async transfer({ by, value }: ServerChoice): Promise<Transfer> {
    const { servers, leadership, ping } = this.#deps;
    const all = await servers.list();
    const from = all.find(({ isLeader }) => isLeader);
    if (from === undefined || !leadership.isLeader) throw apiError('NO_LEADER');
    const to = all.find((server) => server[by] === value);
    if (to === undefined) throw serverError('SUCCESSOR_UNKNOWN', by, value);
    if (to === from) return { from, to };
    if (!to.isVoter) throw serverError('SUCCESSOR_UNREACHABLE', to.id, 'it has not copied the state yet');
    // Without this question, the region would have no leader until it is clear that the server is dead.
    await ping(to.address).catch((error: unknown) => {
      throw serverError('SUCCESSOR_UNREACHABLE', to.id, errorMessage(error));
    });
    await leadership.transfer?.(to.id);
    return { from, to };
  }

  /**
   * Removes a server from the storage.
   * @throws PEER_UNKNOWN, PEER_RUNNING, STATE_PEER_NEEDED
   */
  async remove(id: string): Promise<void> {
    const { servers, storagePeers } = this.#deps;
    if (!(await servers.list()).some((server) => server.id === id)) throw serverError('PEER_UNKNOWN', id);
    // Other storages only list servers that are running.
    if (storagePeers === undefined) throw serverError('PEER_RUNNING', id);
    await storagePeers.remove(id);
  }
}
