import type { HealthWatch } from '@steppe/region';
import { ensureRegionIdentity, regionIdentity } from '@steppe/region/internal';
import type { Random } from '@steppe/runtime';
import { NODES, type StateStore } from '@steppe/state';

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
}

/** Tells a joining machine which region this is, and whether it has arrived there. Runs on the leader. */
export class JoinStatus {
  readonly #deps: JoinStatusDeps;

  constructor(deps: JoinStatusDeps) {
    this.#deps = deps;
  }

  /** A machine notes the region's ID when it joins, which may be before any node has registered. */
  async ensureRegionId(): Promise<void> {
    const { state, random } = this.#deps;
    if (regionIdentity(state.snapshot()) === undefined) await state.transact((tx) => ensureRegionIdentity(tx, random));
  }

  /** @param id - of a node or a server @throws NO_LEADER */
  async read(id: string): Promise<AgentStatus> {
    const { state, etcdClusterId } = this.#deps;
    const problem = await this.#findProblem(id);
    return { regionId: regionIdentity(state.snapshot())?.id ?? '', etcdClusterId: etcdClusterId(), problem };
  }

  async #findProblem(id: string): Promise<string> {
    const { state, health, isConnected } = this.#deps;
    const node = state.snapshot().get(NODES, id);
    if (node !== undefined) {
      if (node.status !== 'ready') return `the node is ${node.status}`;
      return (await isConnected(id)) ? '' : 'the node is connected to no server';
    }
    const server = (await health.latest()).servers.find((each) => each.id === id);
    if (server === undefined) return 'the leader does not know this agent';
    return server.isHealthy ? '' : 'the leader does not find this server healthy';
  }
}
