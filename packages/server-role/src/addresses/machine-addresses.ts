import { machineAddress } from '@steppe/client/internal';
import type { Member, NodeRegistration } from '@steppe/domain';
import {
  ADDRESSES_ATTRIBUTE,
  MAX_NODE_ADDRESSES,
  OUTER_ADDRESS_ATTRIBUTE,
  OUTER_ADDRESS_TAG,
  INNER_ADDRESS_TAG,
} from '@steppe/domain/internal';
import { fitRegistration } from '@steppe/domain/schema/internal';
import { isPrivateAddress } from '@steppe/values/internal';

/** The public address from which a node has registered. Servers set it, if the node has not named that address. */
const SEEN_ADDRESS_ATTRIBUTE = 'unique.network.seen-address';

/** There may be more candidates than addresses, because a node names most addresses twice or more. */
const MAX_CANDIDATES = 4 * MAX_NODE_ADDRESSES;

const valid = (texts: readonly (string | undefined)[]): readonly string[] => [
  ...new Set(texts.flatMap((text) => machineAddress(text ?? '') ?? [])),
];

/**
 * The addresses from which a node may connect to others. All are validated, because the node has reported most of them
 * itself.
 */
export function nodeAddresses({ attributes, httpAddress, resources }: NodeRegistration): readonly string[] {
  const candidates = [
    attributes[SEEN_ADDRESS_ATTRIBUTE],
    attributes[OUTER_ADDRESS_ATTRIBUTE],
    attributes['unique.network.ip-address'],
    httpAddress.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''),
    ...(attributes[ADDRESSES_ATTRIBUTE] ?? '').split(',', MAX_NODE_ADDRESSES),
    // A stored node may have no other addresses than those of its networks.
    ...resources.networks.map(({ ip }) => ip),
    ...(resources.interfaces ?? []).flatMap(({ addresses }) => addresses.map(({ address }) => address)),
  ];
  return valid(candidates.slice(0, MAX_CANDIDATES)).slice(0, MAX_NODE_ADDRESSES);
}

export const serverAddresses = ({ address, tags }: Member): readonly string[] =>
  valid([address, tags['rpc_addr'], tags[OUTER_ADDRESS_TAG], tags[INNER_ADDRESS_TAG]]);

/**
 * Records the public address of a NAT that the node does not know about. A private address that the node has not named
 * is ignored, because it probably belongs to a proxy or load balancer through which others can connect too.
 */
export function withSeenAddress(node: NodeRegistration, remoteAddress: string): NodeRegistration {
  const seen = machineAddress(remoteAddress);
  if (seen === undefined || isPrivateAddress(seen) || nodeAddresses(node).includes(seen)) return node;
  const marked = { ...node, attributes: { ...node.attributes, [SEEN_ADDRESS_ATTRIBUTE]: seen } };
  // The leader would refuse a registration that has grown too large.
  return fitRegistration(marked, ['attributes']).omitted.length === 0 ? marked : node;
}
