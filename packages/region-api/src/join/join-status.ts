import { ensureRegionIdentity, regionIdentity, type HealthWatch } from '@steppe/region/internal';
import type { Random } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';

interface JoinStatusDeps {
  readonly state: Pick<StateStore, 'snapshot' | 'transact'>;
  readonly health: Pick<HealthWatch, 'latest'>;
  readonly random: Random;
  /** Whether any server has a connection of the node. */
  readonly isConnected: (nodeId: string) => Promise<boolean>;
  /** Empty unless the servers run etcd themselves. */
  readonly etcdClusterId: () => string;
}

interface AgentStatus {
  readonly regionId: string;
  readonly etcdClusterId: string;
  /** Empty if the region sees the agent. */
  readonly problem: string;
  readonly awaitsVote: boolean;
}

/** Tells a joining machine which region this is, and whether it has arrived there. Runs on the leader. */
export class JoinStatus {
  readonly #deps: JoinStatusDeps;
  /** By node. */
  readonly #searches = new Map<string, Promise<boolean>>();

  constructor(deps: JoinStatusDeps) {
    this.#deps = deps;
  }

  /** A machine notes the region's ID when it joins, which may be before any node has registered. */
  async ensureRegionId(): Promise<void> {
    const { state, random } = this.#deps;
    if (regionIdentity(state.snapshot()) === undefined) await state.transact((tx) => ensureRegionIdentity(tx, random));
  }

  /**
   * @param id - the ID of a node or a server
   * @throws NO_LEADER
   */
  async read(id: string): Promise<AgentStatus> {
    const { state, etcdClusterId } = this.#deps;
    const { problem, awaitsVote = false } = await this.#inspect(id);
    return {
      regionId: regionIdentity(state.snapshot())?.id ?? '',
      etcdClusterId: etcdClusterId(),
      problem,
      awaitsVote,
    };
  }

  async #inspect(id: string): Promise<{ problem: string; awaitsVote?: boolean }> {
    const { state, health } = this.#deps;
    const node = state.snapshot().get(NODES, id);
    if (node !== undefined) {
      if (node.status !== 'ready') return { problem: `the node is ${node.status}` };
      return { problem: (await this.#isConnected(id)) ? '' : 'the node is connected to no server' };
    }
    const server = (await health.latest()).servers.find((each) => each.id === id);
    if (server === undefined) return { problem: 'the leader does not know this agent' };
    return {
      problem: server.isHealthy ? '' : 'the leader does not find this server healthy',
      awaitsVote: !server.isVoter,
    };
  }

  /** A search asks every server, and its callers need no token, so they share it. */
  #isConnected(id: string): Promise<boolean> {
    const search = this.#searches.get(id) ?? this.#deps.isConnected(id).finally(() => this.#searches.delete(id));
    this.#searches.set(id, search);
    return search;
  }
}
