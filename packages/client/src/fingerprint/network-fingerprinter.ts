import type { HostNetwork, NodeInterface } from '@steppe/domain';
import { networkInterfaces } from 'node:os';
import { clientError } from '../errors.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';
import { addressesWithAliases, findAddress, usableAddresses, type InterfaceAddress } from './host-networks.js';
import { readText, type TextReader } from '../host/text-reader.js';
import { unlessAbsent } from './unless-absent.js';

export interface NetworkFingerprinterOptions {
  /** Default `''`: the interface of the default route, otherwise the first with a non-loopback address. */
  readonly interfaceName?: string;
  /** Mbit/s; default 0: detected, or 1000 if unknown. */
  readonly speedMbits?: number;
  /** Names for the addresses of further interfaces; default: none. */
  readonly hostNetworks?: readonly HostNetwork[];
  /** Whether IPv6 addresses come first; default false. */
  readonly prefersIpv6?: boolean;
  /** The first of these that the interface has is its only default address of that family; default: none. */
  readonly ownAddresses?: readonly string[];
}

type Interfaces = Readonly<Record<string, readonly InterfaceAddress[] | undefined>>;

export interface NetworkFingerprinterDeps {
  /** Addresses by interface; default: those from `node:os`. */
  readonly interfaces?: () => Interfaces;
  readonly read?: TextReader;
}

const DEFAULT_SPEED_MBITS = 1_000;
/** Flag of a usable route. */
const ROUTE_UP = 0x1;

/** `unique.network.ip-address`, the addresses of the main interface, and the host networks of all interfaces. */
export class NetworkFingerprinter implements Fingerprinter {
  readonly name = 'network';
  readonly #interfaceName: string;
  readonly #speedMbits: number;
  readonly #hostNetworks: readonly HostNetwork[];
  readonly #prefersIpv6: boolean;
  readonly #ownAddresses: readonly string[];
  readonly #interfaces: NonNullable<NetworkFingerprinterDeps['interfaces']>;
  readonly #read: TextReader;

  constructor(
    {
      interfaceName = '',
      speedMbits = 0,
      hostNetworks = [],
      prefersIpv6 = false,
      ownAddresses = [],
    }: NetworkFingerprinterOptions = {},
    { interfaces = networkInterfaces, read = readText }: NetworkFingerprinterDeps = {},
  ) {
    this.#interfaceName = interfaceName;
    this.#speedMbits = speedMbits;
    this.#hostNetworks = hostNetworks;
    this.#prefersIpv6 = prefersIpv6;
    this.#ownAddresses = ownAddresses;
    this.#interfaces = interfaces;
    this.#read = read;
  }

  async fingerprint(): Promise<Fingerprint> {
    const interfaces = this.#interfaces();
    const device = this.#interfaceName || (await this.#chooseInterface(interfaces));
    const usable = usableAddresses(interfaces[device], this.#prefersIpv6);
    const own = findAddress(usable, this.#ownAddresses);
    // The other family stays, because bridge networks need IPv4.
    const addresses = usable.filter((each) => each === own || each.family !== own?.family);
    const [first] = addresses;
    if (first === undefined) {
      throw clientError(
        { code: 'CLIENT_FINGERPRINT_FAILED', fingerprinter: this.name },
        device === '' ? 'no network interface has an address' : `network interface "${device}" has no address`,
      );
    }
    const mbits = await this.#readMbits(device);
    return {
      attributes: { 'unique.network.ip-address': first.address },
      resources: {
        networks: addresses.map(({ address, family }) => ({
          device,
          ip: address,
          cidr: `${address}/${family === 'IPv6' ? 128 : 32}`,
          mbits,
        })),
        interfaces: await this.#withAliases(interfaces, device, addresses),
      },
    };
  }

  /** The interfaces with addresses on which groups can reserve ports, the main one first. */
  async #withAliases(
    interfaces: Interfaces,
    main: string,
    defaults: readonly InterfaceAddress[],
  ): Promise<readonly NodeInterface[]> {
    const hostNetworks = this.#hostNetworks;
    const devices = [main, ...Object.keys(interfaces).filter((device) => device !== main)];
    const found = await Promise.all(
      devices.map(async (device): Promise<NodeInterface> => {
        const known = interfaces[device] ?? [];
        const options = { defaults: device === main ? defaults : [], hostNetworks };
        return {
          mode: 'host',
          device,
          macAddress: known[0]?.mac ?? '',
          speedMbits: await this.#readMbits(device),
          addresses: addressesWithAliases(device, usableAddresses(known, this.#prefersIpv6), options),
        };
      }),
    );
    return found.filter(({ addresses }) => addresses.length > 0);
  }

  async #chooseInterface(interfaces: Interfaces): Promise<string> {
    const own = Object.keys(interfaces).find(
      (name) => findAddress(interfaces[name] ?? [], this.#ownAddresses)?.internal === false,
    );
    if (own !== undefined) return own;
    const routed = defaultRouteDevice((await unlessAbsent(this.#read('/proc/net/route'))) ?? '');
    if (routed !== undefined && (interfaces[routed] ?? []).length > 0) return routed;
    const found = Object.entries(interfaces).find(([, addresses]) => addresses?.some(({ internal }) => !internal));
    // A machine without a network can still run tasks that need none.
    return found?.[0] ?? Object.keys(interfaces)[0] ?? '';
  }

  async #readMbits(device: string): Promise<number> {
    if (this.#speedMbits > 0) return this.#speedMbits;
    try {
      // For virtual or unplugged interfaces the kernel reports -1 or nothing.
      const mbits = Number(await this.#read(`/sys/class/net/${device}/speed`));
      return mbits > 0 ? mbits : DEFAULT_SPEED_MBITS;
    } catch {
      return DEFAULT_SPEED_MBITS;
    }
  }
}

/**
 * The interface of the usable IPv4 default route with the lowest metric.
 * @param table - in the format of `/proc/net/route`
 */
export function defaultRouteDevice(table: string): string | undefined {
  const routes = table
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .map(([device = '', destination, , flags = '', , , metric, mask]) => ({
      device,
      isDefault: destination === '00000000' && mask === '00000000' && (Number.parseInt(flags, 16) & ROUTE_UP) !== 0,
      metric: Number(metric),
    }))
    .filter(({ isDefault }) => isDefault);
  return routes.toSorted((a, b) => a.metric - b.metric)[0]?.device;
}
