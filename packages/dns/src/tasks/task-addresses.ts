import type { Clock } from '@steppe/runtime';
import { BlockList } from 'node:net';
import { networkInterfaces } from 'node:os';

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
  #list = new BlockList();
  #readMs = Number.NEGATIVE_INFINITY;

  /** @param subnets - IPv4, in CIDR notation; engines create their networks at any time */
  constructor(subnets: () => readonly string[], clock: Clock) {
    this.#subnets = subnets;
    this.#clock = clock;
  }

  includes(address: string): boolean {
    const nowMs = this.#clock.monotonic();
    const isKnown = this.#list.check(address);
    if (nowMs - this.#readMs < (isKnown ? MAX_AGE_MS : MIN_REFRESH_MS)) return isKnown;
    this.#readMs = nowMs;
    this.#list = new BlockList();
    for (const subnet of this.#subnets()) {
      const [network = '', bits] = subnet.split('/');
      this.#list.addSubnet(network, Number(bits));
    }
    return this.#list.check(address);
  }
}

/**
 * The IPv4 subnets that the default networks of container engines have now, and the node's own addresses. Tasks in the
 * node's network get one of those, because the bridge's subnet is masqueraded.
 */
export const readLocalSubnets = (): readonly string[] =>
  Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ family }) => family === 'IPv4')
      .map(({ address, cidr }) => (ENGINE_BRIDGES.has(name) && cidr !== null ? cidr : `${address}/32`)),
  );
