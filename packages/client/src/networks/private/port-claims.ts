// A private port is closed on all addresses, because most tasks listen on all. These rules keep that from cutting off
// other programs that use the same port number.
import type { AllocatedPort } from '@steppe/domain';
import type { Listener } from '../../ports/tcp-listeners.js';
import type { FilteredPorts } from './filter-table.js';
import type { Claim } from './private-record.js';

/** A port that an allocation has not made private. */
export type PublicPort = Pick<AllocatedPort, 'value' | 'hostIp'> & { readonly isOfIngress: boolean };

/** Who else uses the ports of the machine. */
interface Neighbours {
  readonly sockets: readonly Pick<Listener, 'host' | 'port'>[];
  readonly publicPorts: readonly PublicPort[];
  readonly sshPorts: ReadonlySet<number>;
}

const EVERYWHERE = ['0.0.0.0', '::'];

/** @throws an `Error` if one of the ports belongs to somebody else */
export function claimPorts(ports: readonly AllocatedPort[], { sockets, publicPorts, sshPorts }: Neighbours): Claim {
  for (const { label, value, hostIp } of ports) {
    const refuse = (user: string): never => {
      throw new Error(`port ${value} (${label}) cannot be private, because ${user} uses it`);
    };
    if (sshPorts.has(value)) refuse('SSH');
    if (publicPorts.some((other) => other.value === value && (other.isOfIngress || other.hostIp === hostIp)))
      refuse('another allocation');
    if (sockets.some(({ host, port }) => port === value && [hostIp, ...EVERYWHERE].includes(host)))
      refuse('another program on this node');
  }
  const values = ports.map(({ value }) => value);
  // The sockets of other allocations are left out, because their exceptions must end when those allocations do.
  const ofPrograms = sockets.filter(
    ({ host, port }) =>
      values.includes(port) && !publicPorts.some((each) => each.value === port && each.hostIp === host),
  );
  return { ports: values, except: ofPrograms.map(({ host: address, port }) => ({ address, port })) };
}

/**
 * Computes the ports and exceptions of the firewall table.
 * @param held - the private ports with their own addresses, on which no exception may open them
 */
export function closedPorts(
  claims: readonly Claim[],
  held: readonly AllocatedPort[],
  publicPorts: readonly PublicPort[],
): Omit<FilteredPorts, 'admitted'> {
  const ofIngress = new Set(publicPorts.filter(({ isOfIngress }) => isOfIngress).map(({ value }) => value));
  const ports = [...new Set(claims.flatMap((claim) => claim.ports))].filter((port) => !ofIngress.has(port));
  const except = [
    ...claims.flatMap((claim) => claim.except),
    ...publicPorts.map(({ hostIp: address, value: port }) => ({ address, port })),
  ].filter(
    ({ address, port }) => ports.includes(port) && !held.some((own) => own.value === port && own.hostIp === address),
  );
  const inner = claims.flatMap((claim) =>
    Object.values(claim.inner ?? {}).flatMap((all) => all.filter(({ of }) => claim.ports.includes(of))),
  );
  return { tcp: ports, udp: ports, except, inner };
}
