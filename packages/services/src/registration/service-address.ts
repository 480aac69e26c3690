import type { AllocatedPort, Service } from '@steppe/domain';
import type { DriverNetwork } from '@steppe/client';

/** Where the tasks of an allocation can be reached. */
export interface ServicePlaces {
  /** Ports that the service may name by their label. */
  readonly ports: readonly AllocatedPort[];
  /** Address of the only network of the group; empty if it has none, or several. */
  readonly hostAddress: string;
  /** Address of the group in its own network; empty without one. */
  readonly groupAddress: string;
  /** Only in CNI networks. Without it, `alloc_ipv6` uses the other address. */
  readonly groupAddressIpv6?: string | undefined;
  /** The network that the task's driver has created; `undefined` for group services. */
  readonly driverNetwork: DriverNetwork | undefined;
}

/** An empty address stands for the node. Port 0 means that the service has none. */
export interface ServiceAddress {
  readonly address: string;
  readonly port: number;
}

/** Finds the address at which a service is registered. @throws an `Error` that names the service */
export function serviceAddress(
  { name, address, addressMode, portLabel }: Pick<Service, 'name' | 'address' | 'addressMode' | 'portLabel'>,
  places: ServicePlaces,
): ServiceAddress {
  try {
    return addressOf({ address, mode: addressMode || 'auto', label: portLabel }, places);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new Error(`unable to get address for service "${name}": ${reason}`, { cause: error });
  }
}

interface Wanted {
  readonly address: string;
  readonly mode: string;
  readonly label: string;
}

function addressOf({ address, mode, label }: Wanted, places: ServicePlaces): ServiceAddress {
  const port = places.ports.find((each) => each.label === label);
  const number = numberOf(label);
  switch (mode) {
    case 'auto':
      if (address === '') {
        const isAdvertised = places.driverNetwork?.isAdvertised === true;
        return addressOf({ address, mode: isAdvertised ? 'driver' : 'host', label }, places);
      }
      if (label === '') return { address, port: 0 };
      if (port !== undefined || number !== undefined) return { address, port: port?.value ?? number ?? 0 };
      throw new Error(`invalid port: "${label}": not a valid port mapping or numeric port`);
    case 'driver': {
      const network = places.driverNetwork;
      if (network === undefined) throw new Error('cannot use address_mode="driver": no driver network exists');
      const mapped = Object.hasOwn(network.ports, label) ? network.ports[label] : undefined;
      // A container without an address of its own uses the network of its group, or the node's.
      const shared = places.groupAddress || (port?.hostIp ?? '');
      return { address: network.address || shared, port: insidePort(label, port, mapped) };
    }
    case 'alloc':
    case 'alloc_ipv6': {
      if (places.groupAddress === '') {
        throw new Error(`cannot use address_mode="${mode}": no allocation network status reported`);
      }
      const own = (mode === 'alloc_ipv6' && places.groupAddressIpv6) || places.groupAddress;
      return { address: own, port: insidePort(label, port, undefined) };
    }
    default:
      if (label === '') return { address: places.hostAddress, port: 0 };
      if (port !== undefined) return { address: port.hostIp, port: port.value };
      if (number !== undefined) return { address: '', port: number };
      throw new Error(`invalid port "${label}": port label not found`);
  }
}

/** The port inside a network, which equals the host port unless the job maps it. */
function insidePort(label: string, port: AllocatedPort | undefined, mapped: number | undefined): number {
  if (label === '') return 0;
  const inside = port !== undefined && port.to > 0 ? port.to : (mapped ?? port?.value ?? numberOf(label));
  if (inside === undefined) throw new Error(`invalid port "${label}": port label not found`);
  return inside;
}

function numberOf(text: string): number | undefined {
  const number = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return number > 0 && number <= 65_535 ? number : undefined;
}
