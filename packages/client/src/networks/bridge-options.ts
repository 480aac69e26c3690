import type { BridgeSettings } from '../drivers/group-networks.js';
import { rangeOf, toAddress } from './ipv4.js';

/** Settings of bridge networking. */
export interface BridgeOptions {
  /** Name of the bridge; default `nomad`. */
  readonly name?: string;
  /** IPv4 range for the groups of this node; default `172.26.64.0/20`. */
  readonly subnet?: string;
  /** Whether ports are forwarded on every address of the node instead of only the assigned one; default true. */
  readonly bindsEveryAddress?: boolean;
  /** Only advertised to jobs, because groups can always reach themselves through host ports; default false. */
  readonly hairpinMode?: boolean;
}

const DEFAULT_NAME = 'nomad';
const DEFAULT_SUBNET = '172.26.64.0/20';

/**
 * The bridges of a node. Container engines and the agent each have their own, with one half of the subnet, because
 * neither knows which addresses the other uses.
 */
export function bridgesOf({ name = '', subnet = '' }: BridgeOptions): {
  readonly ofEngine: BridgeSettings;
  readonly ofAgent: BridgeSettings;
} {
  const bridge = name || DEFAULT_NAME;
  const range = subnet || DEFAULT_SUBNET;
  const length = Number(range.split('/')[1]) + 1;
  const [first] = rangeOf(range);
  const half = (start: number, device: string): BridgeSettings => ({
    name: device,
    subnet: `${toAddress(start)}/${length}`,
    gateway: toAddress(start + 1),
  });
  return { ofEngine: half(first, bridge), ofAgent: half(first + 2 ** (32 - length), `${bridge}-b`) };
}

/** The lowest address of a subnet that neither the gateway nor a group uses; `undefined` if there is none. */
export function freeAddress({ subnet, gateway }: BridgeSettings, used: ReadonlySet<string>): string | undefined {
  const [first, last] = rangeOf(subnet);
  for (let next = first + 1; next < last; next += 1) {
    const candidate = toAddress(next);
    if (candidate !== gateway && !used.has(candidate)) return candidate;
  }
  return undefined;
}
