import type { DriverNetwork } from '@steppe/client';
import type { Container } from '../engine/engine.js';
import type { ContainerNetwork } from '../request/network.js';

/** Networks whose addresses other machines cannot reach, whatever the engine calls them. */
const DEFAULT_MODES = new Set(['default', 'bridge', 'nat']);

/**
 * Address of a container in a network of its own; empty if it uses that of the node or of its group. Services register it if it is in a network
 * that the task has chosen, or if the task advertises its IPv6 address.
 */
export function driverNetwork(
  { networks }: Pick<Container, 'networks'>,
  { mode, ports }: Pick<ContainerNetwork, 'mode' | 'ports'>,
  { advertiseIpv6 }: { readonly advertiseIpv6: boolean },
): DriverNetwork {
  const found = Object.values(networks);
  const ipv6 = advertiseIpv6 ? (found.find((network) => network.ipv6 !== '')?.ipv6 ?? '') : '';
  const address = ipv6 || (found.find(({ ipv4 }) => ipv4 !== '')?.ipv4 ?? '');
  const isAdvertised = ipv6 !== '' || (address !== '' && !DEFAULT_MODES.has(mode));
  return { address, isAdvertised, ports: ports.inContainer };
}
