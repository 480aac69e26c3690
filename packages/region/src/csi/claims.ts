import type { Allocation } from '@steppe/domain';
import { isServerTerminal } from '@steppe/domain/internal';
import type { CsiClaim } from '@steppe/domain/csi/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, csiVolumeKey, NODES } from '@steppe/state/internal';
import { isUnreadable } from '../unreadable/unreadable-rows.js';

export interface HeldClaim {
  readonly allocation: Allocation;
  readonly claim: CsiClaim;
}

/** The claims of the allocations whose tasks may use a volume, now or later. */
export const csiClaimsOf = (reader: StateReader, namespace: string, volumeId: string): readonly HeldClaim[] =>
  claimsAmong(reader, reader.find(ALLOCATIONS, 'csiVolume', csiVolumeKey(namespace, volumeId)), volumeId);

/** @param allocations - the allocations in the volume's namespace that are not terminal on their nodes */
export const claimsAmong = (
  reader: StateReader,
  allocations: Iterable<Allocation>,
  volumeId: string,
): readonly HeldClaim[] =>
  [...allocations]
    // A lost node never reports the end of a stopped allocation.
    .filter((allocation) => !isServerTerminal(allocation) || !isNodeLost(reader, allocation.nodeId))
    .flatMap((allocation) =>
      (allocation.csiClaims ?? [])
        .filter((claim) => claim.volumeId === volumeId)
        .map((claim) => ({ allocation, claim })),
    );

/**
 * Whether a node has missed its heartbeats, or has been collected. It is `disconnected` instead of `down` for the sake of
 * some of its allocations, which keep their own claims.
 */
export const isNodeLost = (reader: StateReader, nodeId: string): boolean =>
  ['down', 'disconnected'].includes(reader.get(NODES, nodeId)?.status ?? 'down') &&
  !isUnreadable(reader, NODES, nodeId);
