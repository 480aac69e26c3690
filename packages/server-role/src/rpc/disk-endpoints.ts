import { AllocGetPredecessors, DiskGetDemands, DiskRead, DiskSend } from '@steppe/agent-core/internal';
import type { NodeCredentials } from '@steppe/domain';
import type { DiskExport } from '@steppe/domain/internal';
import type { DiskHandovers } from '@steppe/region/internal';
import {
  rpcEndpoint,
  rpcStreamEndpoint,
  type ReverseSessions,
  type RpcClient,
  type RpcContribution,
  type RpcEndpoint,
} from '@steppe/rpc';
import { Secret } from '@steppe/values';
import type { NodeConnections } from './node-connections.js';

export interface DiskEndpointsDeps {
  readonly handovers: DiskHandovers;
  readonly sessions: ReverseSessions;
  readonly connections: NodeConnections;
  readonly rpc: RpcClient;
}

type Order = DiskExport & { readonly nodeId: string };

/** Handles the RPCs with which nodes migrate ephemeral disks, and relays the data between them. */
export class DiskEndpoints implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];

  constructor({ handovers, sessions, connections, rpc }: DiskEndpointsDeps) {
    async function* fromNode(order: Order, { signal }: { readonly signal: AbortSignal }): AsyncGenerator<Uint8Array> {
      const session = sessions.get(order.nodeId);
      if (session === undefined) throw new Error('its node is not connected to a server');
      yield* session.stream(DiskSend, order, { signal });
    }
    this.endpoints = [
      rpcEndpoint(AllocGetPredecessors, async (query, { signal }) => ({
        predecessors: await handovers.predecessors(credentials(query), { ...query, signal }),
      })),
      rpcEndpoint(DiskGetDemands, async (query) => ({ demands: handovers.demands(credentials(query), query.ids) })),
      rpcStreamEndpoint(DiskRead, async function* (query, { signal }) {
        const order = await handovers.authorize(credentials(query), { ...query, signal });
        const server = connections.isConnected(order.nodeId) ? undefined : await connections.find(order.nodeId);
        yield* server === undefined ? fromNode(order, { signal }) : rpc.stream(server, DiskSend, order, { signal });
      }),
      rpcStreamEndpoint(DiskSend, fromNode),
    ];
  }
}

const credentials = (proof: { readonly nodeId: string; readonly secretId: string }): NodeCredentials => ({
  id: proof.nodeId,
  secret: new Secret(proof.secretId),
});
