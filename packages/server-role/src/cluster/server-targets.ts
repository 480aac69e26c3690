import type { AgentIdentity } from '@steppe/agent-core';
import { memberName } from '@steppe/agent-core/internal';
import type { Node } from '@steppe/domain';
import { apiError, type AgentName, type Destination, type TargetQuery, type TargetResolver } from '@steppe/http';
import type { AllocationQuery } from '@steppe/http/internal';
import type { Random } from '@steppe/runtime';
import type { Leader } from '@steppe/state';
import type { NodeConnections } from '../rpc/node-connections.js';
import { isUnsent, type LeaderRetry } from './leader-retry.js';
import { namedNodeId } from './named-node.js';
import type { ServerPeers } from './server-peers.js';
import type { ReportedStalls } from './stalled-agents.js';

export interface ServerTargetsDeps {
  readonly identity: AgentIdentity;
  /** UUID of the local client node; `undefined` without the client role. */
  readonly localNodeId: () => string | undefined;
  readonly peers: ServerPeers;
  /** Waits for a leader within the time limit of a request. @throws NO_LEADER */
  readonly leader: () => Promise<Leader>;
  /** Finds the next leader for a single request if the current one is unreachable. */
  readonly leaderRetry: () => Pick<LeaderRetry, 'next'>;
  /** Server UUID of the current leader; `undefined` if none is known. */
  readonly leaderId: () => string | undefined;
  readonly node: (id: string) => Node | undefined;
  readonly nodes: () => readonly Node[];
  /** Id of an allocation's node. */
  readonly nodeOfAllocation: (id: string) => string | undefined;
  readonly namespaceOfAllocation?: (allocationId: string) => string | undefined;
  readonly connections: NodeConnections;
  readonly stalls: Pick<ReportedStalls, 'isStalled' | 'findServer'>;
  readonly random: Random;
}

const UUID_LENGTH = 36;

/** Finds targets on a server, which knows the other servers, the leader, and the connections of client nodes. */
export class ServerTargets implements TargetResolver {
  readonly #deps: ServerTargetsDeps;
  readonly #here: Destination;

  constructor(deps: ServerTargetsDeps) {
    this.#deps = deps;
    this.#here = { kind: 'here', agentId: memberName(deps.identity) };
  }

  resolve({ serverId, nodeId, region, unnamed }: TargetQuery): Destination | Promise<Destination> {
    const { identity, localNodeId } = this.#deps;
    const local = localNodeId();
    // Nomad: the local node's id is also accepted as a server id.
    if (local !== undefined && (nodeId || serverId) === local) return { kind: 'here', agentId: local };
    if (region !== '' && region !== identity.region) return this.#otherRegion(region);
    if (nodeId !== '') return this.#resolveNode(nodeId);
    if (serverId !== '') return this.#server(serverId);
    return unnamed === 'leader' ? this.#leader() : this.#here;
  }

  fullName({ nodeId, serverId }: AgentName): AgentName {
    const { identity, nodes } = this.#deps;
    if (nodeId !== '') return { nodeId: namedNodeId(nodes(), nodeId), serverId };
    const isKnown = (name: string): boolean => name === memberName(identity) || this.#addressOf(name) !== undefined;
    const full = `${serverId}.${identity.region}`;
    return { nodeId, serverId: serverId !== 'leader' && !isKnown(serverId) && isKnown(full) ? full : serverId };
  }

  namespaceOfAllocation(allocationId: string): string | undefined {
    return this.#deps.namespaceOfAllocation?.(allocationId);
  }

  resolveAllocation({ allocationId, region }: AllocationQuery): Destination | Promise<Destination> {
    const { identity, nodeOfAllocation } = this.#deps;
    if (region !== '' && region !== identity.region) return this.#otherRegion(region);
    const nodeId = nodeOfAllocation(allocationId);
    if (nodeId === undefined) throw apiError('ALLOC_UNKNOWN', allocationId);
    return this.resolve({ serverId: '', nodeId, region: '', unnamed: 'this-agent' });
  }

  /**
   * Selects any server of the region, which then finds the final target. If it is unreachable but not yet known to be
   * dead, another one is tried.
   */
  #otherRegion(region: string, tried: readonly string[] = []): Destination {
    const { peers, random } = this.#deps;
    const candidates = peers.alive(region).filter(({ peerAddress }) => !tried.includes(peerAddress));
    const address = candidates[Math.floor(random.next() * candidates.length)]?.peerAddress;
    if (address === undefined) throw apiError('REGION_UNKNOWN');
    const instead = async (failure: unknown) => {
      if (candidates.length === 1 || !isUnsent(failure)) throw failure;
      return this.#otherRegion(region, [...tried, address]);
    };
    return { kind: 'server', address, region, instead };
  }

  #server(serverId: string): Destination {
    const { identity, leaderId } = this.#deps;
    const id = serverId === 'leader' ? leaderId() : serverId;
    if (id === undefined) throw apiError('NO_LEADER');
    if (id === identity.serverId || id === memberName(identity)) return this.#here;
    const address = this.#addressOf(id);
    if (address === undefined) throw apiError('SERVER_UNKNOWN', serverId);
    return { kind: 'server', address, region: identity.region };
  }

  #addressOf(serverId: string): string | undefined {
    const { identity, peers, stalls } = this.#deps;
    return peers.find(identity.region, serverId)?.peerAddress ?? stalls.findServer(serverId);
  }

  /** Returns synchronously if this server is the leader. */
  #leader(): Destination | Promise<Destination> {
    const { identity, leader, leaderId, leaderRetry } = this.#deps;
    if (leaderId() === identity.serverId) return this.#here;
    return leader().then((found) => this.#leaderAt(found, leaderRetry()));
  }

  #leaderAt({ id, rpcAddress }: Leader, search: Pick<LeaderRetry, 'next'>): Destination {
    const { serverId, region } = this.#deps.identity;
    if (id === serverId) return this.#here;
    const instead = async (failure: unknown, signal: AbortSignal) =>
      this.#leaderAt(await search.next(failure, signal), search);
    return { kind: 'server', address: rpcAddress, region, instead };
  }

  async #resolveNode(nodeId: string): Promise<Destination> {
    const { identity, node, connections, stalls } = this.#deps;
    if (nodeId.length !== UUID_LENGTH) throw apiError('NODE_ID_LENGTH');
    const known = node(nodeId);
    if (known === undefined) throw apiError('NODE_UNKNOWN', nodeId);
    const [, major, minor] = /^(\d+)\.(\d+)/.exec(known.attributes['nomad.version'] ?? '') ?? [];
    if (major === undefined) throw apiError('NODE_VERSION_UNKNOWN');
    if (Number(major) === 0 && Number(minor) < 8) throw apiError('NODE_RPC_UNSUPPORTED');
    // A stuck node loses its connection, and this server answers in its place.
    if (stalls.isStalled(nodeId)) return { kind: 'node', nodeId };
    const address = await connections.waitFor(nodeId);
    if (connections.isConnected(nodeId)) return { kind: 'node', nodeId };
    if (address === undefined) throw apiError('NODE_UNREACHABLE');
    return { kind: 'server', address, region: identity.region };
  }
}
