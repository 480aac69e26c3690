import { NodeGetAddresses } from '@steppe/agent-core/internal';
import type { HeartbeatReply, NodeRegistration } from '@steppe/domain';
import { requireNodeSecret } from '@steppe/region/internal';
import { defineRpcMethod, rpcEndpoint, type RpcClient, type RpcContribution, type RpcEndpoint } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { awaitIndex } from '@steppe/scheduler/internal';
import type { StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import type { ServerPeers } from '../cluster/server-peers.js';
import { ADMISSION_WAIT_MS, type AddressFeed } from './address-feed.js';
import { nodeAddresses } from './machine-addresses.js';

interface AddressEndpointsDeps {
  readonly region: string;
  readonly feed: AddressFeed;
  readonly state: StateStore;
  readonly peers: Pick<ServerPeers, 'alive'>;
  readonly rpc: Pick<RpcClient, 'call'>;
  readonly clock: Clock;
}

/** Returns once the nodes that follow the called server admit all machines that the state has at this index. */
const StatusAwaitAddresses = defineRpcMethod<{ readonly index: number }, null>('Status.AwaitAddresses', {
  callers: ['server'],
});

/** Serves the addresses of the region's machines to nodes, and lets a new node wait until the others admit it. */
export class AddressEndpoints implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];
  readonly #deps: AddressEndpointsDeps;

  constructor(deps: AddressEndpointsDeps) {
    const { feed, state, clock } = deps;
    this.#deps = deps;
    this.endpoints = [
      rpcEndpoint(NodeGetAddresses, async ({ nodeId, secretId, table, version }, { signal }) => {
        requireNodeSecret(state.snapshot(), nodeId, new Secret(secretId));
        return feed.read(`${nodeId}/${table}`, version, signal);
      }),
      rpcEndpoint(StatusAwaitAddresses, async ({ index }, { signal }) => {
        await awaitIndex(index, () => state.index, { timeoutMs: ADMISSION_WAIT_MS, signal, clock });
        await feed.settled();
        return null;
      }),
    ];
  }

  /**
   * Delays the reply to a registration with new addresses until the other nodes admit them. The node gets work only
   * after its next heartbeat.
   */
  async admit(node: NodeRegistration, register: () => Promise<HeartbeatReply>): Promise<HeartbeatReply> {
    const { region, feed, state, peers, rpc } = this.#deps;
    const known = state.snapshot().get(NODES, node.id);
    const before = known === undefined ? [] : nodeAddresses(known);
    const reply = await register();
    if (nodeAddresses(node).every((address) => before.includes(address))) return reply;
    const ask = (address: string): Promise<null> =>
      rpc.call(address, StatusAwaitAddresses, { index: reply.index }, { timeoutMs: ADMISSION_WAIT_MS });
    await Promise.allSettled([feed.settled(), ...peers.alive(region).map(({ peerAddress }) => ask(peerAddress))]);
    return reply;
  }
}
