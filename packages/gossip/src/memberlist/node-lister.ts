import type { GossipAddress } from '../transport/transport.js';
import type { PushPullMessage, PushPullNode } from '../wire/memberlist-message.js';
import type { StreamPort } from './stream-port.js';

/** Lists the nodes that the member at an address knows; none if it does not answer. */
export type NodeLister = (address: GossipAddress) => Promise<readonly PushPullNode[]>;

const EMPTY_STATE: PushPullMessage = { type: 'push-pull', join: false, nodes: [], userState: new Uint8Array() };

/** Asks with a push/pull that has no state, and merges nothing of the reply, so that neither pool changes. */
export const createNodeLister =
  (streams: StreamPort): NodeLister =>
  (address) =>
    new Promise((resolve) => {
      streams.request(address, EMPTY_STATE, {}, (reply) =>
        resolve(reply instanceof Error || reply?.type !== 'push-pull' ? [] : reply.nodes),
      );
    });
