import type { AgentIdentity } from '@steppe/agent-core';
import type { Member, Node } from '@steppe/domain';
import { parseServerMember, type Membership } from '@steppe/gossip';
import { whenReady } from '@steppe/http/internal';
import type { BlockingReadOptions, ReadOptions, StateRead } from '@steppe/region';
import { awaitLeader, RPC_HOLD_MS, type RegionServer, type StateReads } from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import type { Indexed, Leadership, ListQuery, StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { NodePages } from '../nodes/node-pages.js';
import type { ClusterView, MembersView, NodePage, StateServer } from './cluster-view.js';

export interface LocalClusterViewDeps {
  readonly identity: AgentIdentity;
  readonly membership: Membership;
  readonly leadership: Leadership;
  readonly state: StateStore;
  readonly reads: StateReads;
  readonly servers: { list(): Promise<readonly RegionServer[]> };
  readonly clock: Clock;
}

/** Answers from this server's own gossip pool, leadership and state. */
export class LocalClusterView implements ClusterView {
  readonly #deps: LocalClusterViewDeps;
  #members: MembersView | undefined;
  #regions: { readonly members: readonly Member[]; readonly names: readonly string[] } | undefined;
  readonly #pages = new NodePages();

  constructor(deps: LocalClusterViewDeps) {
    this.#deps = deps;
  }

  members(): MembersView {
    const { identity, membership } = this.#deps;
    const members = membership.members();
    if (this.#members?.members === members) return this.#members;
    this.#members = {
      serverName: identity.nodeName,
      serverRegion: identity.region,
      serverDatacenter: identity.datacenter,
      members,
    };
    return this.#members;
  }

  async leader(options: ReadOptions): Promise<string> {
    const { leadership, clock } = this.#deps;
    const known = leadership.leader()?.rpcAddress;
    // The signal of a request is created on first use, which most reads do not need.
    if (options.stale || known !== undefined) return known ?? '';
    return (await awaitLeader(leadership, { clock, timeoutMs: RPC_HOLD_MS, signal: options.signal })).rpcAddress;
  }

  async peers(options: ReadOptions): Promise<readonly string[]> {
    await this.#deps.reads.requireLeader(options);
    return this.#deps.leadership.peers();
  }

  async regions(): Promise<readonly string[]> {
    return this.knownRegions();
  }

  /** Regions with at least one alive server, sorted; the same array until a member changes. */
  knownRegions(): readonly string[] {
    const members = this.#deps.membership.members();
    if (this.#regions?.members === members) return this.#regions.names;
    const alive = members.filter((member) => member.status === 'alive');
    const regions = alive.map((member) => parseServerMember(member)?.region).filter((region) => region !== undefined);
    const names = [...new Set(regions)].toSorted();
    this.#regions = { members, names };
    return names;
  }

  async stateServers(options: ReadOptions): Promise<Indexed<readonly StateServer[]>> {
    await this.#deps.reads.requireLeader(options);
    const { servers, state } = this.#deps;
    return { index: state.index, value: await servers.list() };
  }

  async nodes(list: ListQuery, options: BlockingReadOptions): Promise<StateRead<NodePage>> {
    return whenReady(
      this.#deps.reads.readRows([{ table: NODES, prefix: list.prefix ?? '' }], options),
      ({ index, value: snapshot, knownLeader, lastContactMs }) =>
        whenReady(this.#pages.read(snapshot, list, options), (value) => ({ index, value, knownLeader, lastContactMs })),
    );
  }

  async node(id: string, options: BlockingReadOptions): Promise<StateRead<Node | undefined>> {
    const read = await this.#deps.reads.readRows([{ table: NODES, key: id }], options);
    return { ...read, value: read.value.get(NODES, id) };
  }
}
