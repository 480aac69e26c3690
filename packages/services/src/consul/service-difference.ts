import { isDeepStrictEqual } from 'node:util';
import type { ConsulService, ConsulServiceFields, KnownService } from './consul-service.js';

/** Consul adds these itself. */
const OWN_ADDRESSES: ReadonlySet<string> = new Set(['lan_ipv4', 'lan_ipv6', 'wan_ipv4', 'wan_ipv6']);
const WEIGHTS = { Passing: 1, Warning: 1 };

/**
 * Whether Consul's copy of a service differs from the desired one.
 * @param tags - `keep`: its tags may be overridden in Consul
 */
export function isDifferent(known: KnownService, wanted: ConsulService, tags: 'compare' | 'keep'): boolean {
  const mayKeepTags = tags === 'keep' && wanted.EnableTagOverride === true;
  return (
    known.Service !== wanted.Name ||
    (!mayKeepTags && !isDeepStrictEqual(new Set(known.Tags), new Set(wanted.Tags ?? []))) ||
    !isDeepStrictEqual(comparable(known, wanted), comparable(wanted, wanted))
  );
}

function comparable(
  { Address, EnableTagOverride, Kind, Meta, Port, TaggedAddresses, Weights }: ConsulServiceFields,
  wanted: ConsulService,
) {
  const addresses = Object.entries(TaggedAddresses ?? {}).filter(
    ([tag]) => !OWN_ADDRESSES.has(tag) || wanted.TaggedAddresses?.[tag] !== undefined,
  );
  return {
    kind: Kind ?? '',
    address: Address ?? '',
    port: Port ?? 0,
    override: EnableTagOverride ?? false,
    meta: { ...Meta },
    weights: { ...(Weights ?? WEIGHTS) },
    addresses: Object.fromEntries(addresses.map(([tag, { Address: address, Port: port }]) => [tag, { address, port }])),
  };
}
