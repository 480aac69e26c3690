import type { Node } from '@steppe/domain';
import { INGRESS_JOB, OUTER_ADDRESS_ATTRIBUTE, type StoredService } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODES } from '@steppe/state/internal';
import { isPublicAddress, unbracketHost } from '@steppe/values/internal';
import { isIP } from 'node:net';

type Place = Pick<Node, 'attributes' | 'httpAddress'>;

/** The outer address of a node, if it is valid. It is checked because the node may report any text. */
export function outerAddressOf({ attributes }: Place): string | undefined {
  const address = attributes[OUTER_ADDRESS_ATTRIBUTE] ?? '';
  return isIP(address) === 0 || /^(?:127\.|0\.|169\.254\.|[0:]|fe[89ab].:)|%/i.test(address) ? undefined : address;
}

const advertisedBy = ({ httpAddress }: Place): string => unbracketHost(httpAddress.replace(/:\d+$/, ''));

/**
 * The address at which other networks reach a node. A node behind NAT may advertise its public address without
 * recording it as its outer address.
 */
const reachedAt = (node: Place): string | undefined =>
  outerAddressOf(node) ?? (isPublicAddress(advertisedBy(node)) ? advertisedBy(node) : undefined);

/**
 * Whether a node is outside the servers' network, which it shows by advertising its outer address. A public address
 * alone is no evidence, because the node may also share a private network with the others.
 */
const isOutside = (node: Place): boolean => advertisedBy(node) === outerAddressOf(node);

/** The node on which the ingress runs, or is about to. */
export function findIngressNode(reader: StateReader): Node | undefined {
  const [newest] = [...reader.find(ALLOCATIONS, 'job', jobKey(INGRESS_JOB))]
    .filter(({ clientStatus }) => clientStatus === 'running' || clientStatus === 'pending')
    .toSorted((a, b) => b.createIndex - a.createIndex);
  return newest && reader.get(NODES, newest.nodeId);
}

/** The address at which the ingress reaches an instance. Only a node's main address has an outer counterpart. */
export function routedAddress({ address }: Pick<StoredService, 'address'>, node?: Place, ingress?: Place): string {
  if (node === undefined || ingress === undefined || address !== node.attributes['unique.network.ip-address'])
    return address;
  const outer = reachedAt(node);
  const isElsewhere = outer !== reachedAt(ingress) && (isOutside(node) || isOutside(ingress));
  return isElsewhere ? (outer ?? address) : address;
}
