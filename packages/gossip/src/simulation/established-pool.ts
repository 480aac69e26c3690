import type { GossipNode } from '../memberlist/delegate.js';
import { addressOf } from '../memberlist/ip-address.js';
import { NOMAD_VERSIONS } from '../memberlist/options.js';
import type { NodeVersions } from '../wire/memberlist-message.js';
import { internAddress, internName } from '../wire/intern.js';
import { encodeTags } from '../wire/tags.js';
import { SIM_PORT, simHost } from './sim-cluster.js';

export interface EstablishedPoolOptions {
  /** Tags of every member. */
  readonly tags: Readonly<Record<string, string>>;
  /** Default: the versions of a Nomad server. */
  readonly versions?: NodeVersions;
}

/**
 * Creates members `n0`, `n1`, … as they all know each other: alive, with their first incarnation. There is one frozen
 * object per member, and equal names, addresses, metadata and versions are shared, so that a million pairs of members
 * need little more memory than the references.
 */
export function establishedPool(
  size: number,
  { tags, versions = NOMAD_VERSIONS }: EstablishedPoolOptions,
): GossipNode[] {
  const meta = encodeTags(tags);
  return Array.from({ length: size }, (_, i) => {
    const host = simHost(i);
    const address = internAddress(addressOf(host) as Uint8Array);
    return Object.freeze({
      name: internName(`n${i}`),
      address,
      host,
      port: SIM_PORT,
      meta,
      versions,
      incarnation: 1,
      state: 'alive',
      stateSinceMs: 0,
    });
  });
}
