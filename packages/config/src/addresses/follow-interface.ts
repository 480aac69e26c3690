import type { Interfaces } from '@steppe/values';
import { isPrivateAddress, joinHostPort } from '@steppe/values/internal';
import { isIP, SocketAddress } from 'node:net';
import type { LoadedConfig } from '../load/load-agent-config.js';

const LINK_LOCAL = /^(?:169\.254\.|fe80:)/i;

/**
 * Moves a client whose `bind_addr` is gone to the address that has replaced it on its `network_interface`, as after a new
 * DHCP lease.
 */
export function followInterface(loaded: LoadedConfig, interfaces: Interfaces): LoadedConfig {
  const { config, warnings } = loaded;
  const { bindAddr: lost, client, addresses, advertise, dns } = config;
  const isOwn = client.options['network.own_address'] !== 'false';
  if (config.server.enabled || !isOwn || isIP(lost) === 0 || /^(?:[0.:]+$|127\.)/.test(lost)) return loaded;
  const present = interfaces();
  // A private address is never replaced with a public one, because the private address may only be late to appear.
  const candidates = present
    .filter((each) => each.interface === client.networkInterface && !LINK_LOCAL.test(each.address))
    .filter(({ address }) => isIP(address) === isIP(lost) && isPrivateAddress(address) === isPrivateAddress(lost));
  const found = candidates.length === 1 ? candidates[0]?.address : undefined;
  if (found === undefined || present.some(({ address }) => address === canonical(lost))) return loaded;
  const moveHosts = (hosts: string): string => hosts.replaceAll(/\S+/g, (host) => (host === lost ? found : host));
  const move = (endpoint: string): string => {
    const port = Number(endpoint.slice(endpoint.lastIndexOf(':') + 1));
    return endpoint === joinHostPort(lost, port) ? joinHostPort(found, port) : endpoint;
  };
  return {
    ...loaded,
    config: {
      ...config,
      bindAddr: found,
      addresses: { ...addresses, http: moveHosts(addresses.http) },
      advertise: { ...advertise, http: move(advertise.http), rpc: move(advertise.rpc) },
      ...(dns && { dns: { ...dns, address: moveHosts(dns.address) } }),
    },
    warnings: [
      ...warnings,
      `WARNING: ${client.networkInterface} has ${found} instead of the bind_addr ${lost}, so this client uses that. Run \`steppe start\` to save it. Allocations keep their address: replace those that have ports with \`steppe alloc stop\`.`,
    ],
  };
}

/** Normalizes an address, because an IPv6 address has many spellings. */
const canonical = (address: string): string =>
  isIP(address) === 6 ? new SocketAddress({ address, family: 'ipv6' }).address : address;
