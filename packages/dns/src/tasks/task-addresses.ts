import type { Clock } from '@steppe/runtime';
import { LRUCache } from '@steppe/values/internal';
import { BlockList, isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { readMachineAddresses } from '../transport/machine-addresses.js';

/** The default networks of Docker, and of Podman with netavark and with CNI. */
const ENGINE_BRIDGES: ReadonlySet<string> = new Set(['docker0', 'podman0', 'cni-podman0']);
/** Limits how often strangers make the agent list its interfaces. No container starts faster. */
const MIN_REFRESH_MS = 50;
/** The subnet of a network that was removed may now belong to other machines. */
const MAX_AGE_MS = 10_000;

/** Tells the node's own tasks from other clients by their addresses. */
export class TaskAddresses {
  readonly #subnets: () => readonly string[];
  readonly #clock: Clock;
  readonly #minRefreshMs: number;
  /** A check of the list costs as much as the rest of a query. */
  readonly #checked = new LRUCache<string, boolean>({ max: 1_024 });
  #list = new BlockList();
  #readMs = Number.NEGATIVE_INFINITY;

  /** @param subnets - IPv4, in CIDR notation; engines create their networks at any time */
  constructor(subnets: () => readonly string[], clock: Clock, minRefreshMs = MIN_REFRESH_MS) {
    this.#minRefreshMs = minRefreshMs;
    this.#subnets = subnets;
    this.#clock = clock;
  }

  includes(address: string): boolean {
    const nowMs = this.#clock.monotonic();
    const isKnown = this.#check(address);
    if (nowMs - this.#readMs < (isKnown ? MAX_AGE_MS : this.#minRefreshMs)) return isKnown;
    this.#readMs = nowMs;
    this.#list = new BlockList();
    for (const subnet of this.#subnets()) {
      const [network = '', bits] = subnet.split('/');
      this.#list.addSubnet(network, Number(bits));
    }
    this.#checked.clear();
    return this.#check(address);
  }

  #check(address: string): boolean {
    const isIncluded = this.#checked.get(address) ?? this.#list.check(address);
    this.#checked.set(address, isIncluded);
    return isIncluded;
  }
}

/**
 * The IPv4 subnets that the default networks of container engines have now, and the node's own addresses. Tasks in the
 * node's network get one of those, because the bridge's subnet is masqueraded.
 */
export const readLocalSubnets = (): readonly string[] => [
  ...readMachineAddresses()
    .filter(isIPv4)
    .map((address) => `${address}/32`),
  ...Object.entries(networkInterfaces())
    .flatMap(([name, addresses = []]) => (ENGINE_BRIDGES.has(name) ? addresses : []))
    .flatMap(({ family, cidr }) => (family === 'IPv4' && cidr !== null ? [cidr] : [])),
];
