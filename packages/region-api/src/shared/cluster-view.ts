import type { Member, Node } from '@steppe/domain';
import type { BlockingReadOptions, ReadOptions, StateRead } from '@steppe/region';
import type { Indexed, ListPage, ListQuery } from '@steppe/state';

/** The members that one server sees, and the name of that server. */
export interface MembersView {
  readonly serverName: string;
  readonly serverRegion: string;
  readonly serverDatacenter: string;
  /** The same array object as long as nothing changes. */
  readonly members: readonly Member[];
}

export type NodePage = Pick<ListPage<Node>, 'rows' | 'nextToken'>;

/** A server that shares the region's state. */
export interface StateServer {
  /** RPC address. */
  readonly address: string;
  /** Server UUID and member name; `undefined` if the gossip pool does not know the server. */
  readonly id: string | undefined;
  readonly name: string | undefined;
  readonly isLeader: boolean;
  /** Whether it counts towards the quorum; default true. */
  readonly isVoter?: boolean;
}

/**
 * Information about the cluster, available on every agent: servers answer from their own data, client agents ask a
 * server. Every method rejects with NO_LEADER or NO_SERVERS if there is no answer in time.
 */
export interface ClusterView {
  members(options: ReadOptions): MembersView | Promise<MembersView>;
  /** RPC address of the leader. With `stale`, an empty string if no leader is known. */
  leader(options: ReadOptions): Promise<string>;
  /** RPC addresses of the servers that share the region's state. */
  peers(options: ReadOptions): Promise<readonly string[]>;
  /** The same servers, with their ids and names. */
  stateServers(options: ReadOptions): Promise<Indexed<readonly StateServer[]>>;
  /** Regions with at least one alive server, sorted. */
  regions(options: ReadOptions): Promise<readonly string[]>;
  /** One page of the node list; ideally the same object as long as nothing changes. @throws FILTER_INVALID, FILTER_NOT_APPLICABLE */
  nodes(list: ListQuery, options: BlockingReadOptions): Promise<StateRead<NodePage>>;
  node(id: string, options: BlockingReadOptions): Promise<StateRead<Node | undefined>>;
}
