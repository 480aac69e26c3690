import type { Node } from '@steppe/domain';
import { INGRESS_JOB, OUTER_ADDRESS_ATTRIBUTE, type StoredService } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODES } from '@steppe/state/internal';
import { isPublicAddress, unbracketHost } from '@steppe/values/internal';
import { isIP } from 'node:net';

type Place = Pick<Node, 'attributes' | 'httpAddress'>;

/** A node reports it, so it may be any text. */
export function outerAddressOf({ attributes }: Place): string | undefined {
  const address = attributes[OUTER_ADDRESS_ATTRIBUTE] ?? '';
  return isIP(address) === 0 || /^(?:127\.|0\.|169\.254\.|[0:]|fe[89ab].:)|%/i.test(address) ? undefined : address;
}

const advertisedBy = ({ httpAddress }: Place): string => unbracketHost(httpAddress.replace(/:\d+$/, ''));

/** A node behind NAT may only advertise its public address, without recording it as the outer one. */
const reachedAt = (node: Place): string | undefined =>
  outerAddressOf(node) ?? (isPublicAddress(advertisedBy(node)) ? advertisedBy(node) : undefined);

/**
 * Whether it is outside the servers' network: it advertises its outer address. A public address alone does not show that,
 * because the node may share a private network with the others too.
 */
const isApart = (node: Place): boolean => advertisedBy(node) === outerAddressOf(node);

/** The node on which the ingress runs, or is about to. */
export function findIngressNode(reader: StateReader): Node | undefined {
  const [newest] = [...reader.find(ALLOCATIONS, 'job', jobKey(INGRESS_JOB))]
    .filter(({ clientStatus }) => clientStatus === 'running' || clientStatus === 'pending')
    .toSorted((a, b) => b.createIndex - a.createIndex);
  return newest && reader.get(NODES, newest.nodeId);
}

/** Where the ingress reaches an instance. Only a node's main address has an outer one. */
export function routedAddress({ address }: Pick<StoredService, 'address'>, node?: Place, ingress?: Place): string {
  if (node === undefined || ingress === undefined || address !== node.attributes['unique.network.ip-address'])
    return address;
  const outer = reachedAt(node);
  const isElsewhere = outer !== reachedAt(ingress) && (isApart(node) || isApart(ingress));
  return isElsewhere ? (outer ?? address) : address;
}
