import { networkInterfaces } from 'node:os';

/** The default ranges of the bridges of Steppe, Docker and Podman. A bridge exists only once its first task has run. */
const DEFAULT_BRIDGE_RANGES = ['172.26.64.0/20', '172.17.0.0/16', '10.88.0.0/16'];
const BRIDGE_NAME = /^(?:steppe|nomad|docker|podman|cni|br-[\da-f]{12}$)/;

/**
 * The addresses and ranges from which the tasks and containers of this node connect to the proxy. The tasks of other nodes
 * connect from the addresses of those nodes.
 */
export function readLocalRanges(): readonly string[] {
  const found = Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, cidr }) => (BRIDGE_NAME.test(name) && cidr !== null ? cidr : address)),
  );
  return [...DEFAULT_BRIDGE_RANGES, ...found];
}
