import type { AllocContext } from '@steppe/client';
import { isIP, isIPv4, isIPv6 } from 'node:net';
import { startRefused } from '../errors.js';
import type { TaskSettings } from '../settings/task-settings.js';
import { portsToPublish, publish, type PublishedPorts } from './ports.js';

export interface ContainerNetwork {
  readonly mode: string;
  /** Whether the container uses the network of its group. */
  readonly isOfGroup: boolean;
  readonly ports: PublishedPorts;
  readonly networkingConfig: object | undefined;
}

const MAC = /^[0-9a-f]{2}(?:([:-])[0-9a-f]{2}(?:\1[0-9a-f]{2}){4})$/i;

/** Selects a container's network and its ports. @throws DRIVER_START_REFUSED */
export function containerNetwork(settings: TaskSettings, surroundings: AllocContext): ContainerNetwork {
  const { network } = surroundings;
  const isOfGroup = settings.networkMode === '' && network !== undefined;
  if (isOfGroup && network.containerId === undefined) {
    throw startRefused('the group network was not created by a container engine');
  }
  const mode = settings.networkMode || (isOfGroup ? `container:${network.containerId}` : 'default');
  const asked = portsToPublish(settings, surroundings);
  return {
    mode,
    isOfGroup,
    // The container that owns a network publishes its ports.
    ports: publish(mode.startsWith('container:') ? [] : asked),
    networkingConfig: endpointConfig(settings, mode),
  };
}

function endpointConfig(settings: TaskSettings, mode: string): object | undefined {
  const { networkAliases, ipv4Address, ipv6Address, macAddress } = settings;
  const check = (name: string, value: string, isValid: (text: string) => boolean): void => {
    if (value !== '' && !isValid(value)) throw startRefused(`failed to parse ${name} ${JSON.stringify(value)}`);
  };
  check('ipv4_address', ipv4Address, isIPv4);
  check('ipv6_address', ipv6Address, isIPv6);
  check('mac_address', macAddress, (text) => MAC.test(text));
  if (networkAliases.length === 0 && [ipv4Address, ipv6Address, macAddress].every((text) => text === '')) {
    return undefined;
  }
  const addresses = {
    ...(ipv4Address === '' ? {} : { IPv4Address: ipv4Address }),
    ...(ipv6Address === '' ? {} : { IPv6Address: ipv6Address }),
  };
  const endpoint = {
    ...(networkAliases.length === 0 ? {} : { Aliases: networkAliases }),
    ...(Object.keys(addresses).length === 0 ? {} : { IPAMConfig: addresses }),
    ...(macAddress === '' ? {} : { MacAddress: macAddress }),
  };
  return { EndpointsConfig: { [mode]: endpoint } };
}

/** Separates valid IP addresses of name servers from invalid ones. */
export const checkedServers = (servers: readonly string[]) => ({
  valid: servers.filter((server) => isIP(server) !== 0),
  invalid: servers.filter((server) => isIP(server) === 0),
});
