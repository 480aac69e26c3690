import type { RegionStamp } from '@steppe/domain/internal';
import type { Random } from '@steppe/runtime';
import { ALLOCATIONS, NODES, type StateReader, type StateTransaction } from '@steppe/state';
import { REGION_IDENTITY, REGION_IDENTITY_KEY, type RegionIdentity } from '@steppe/state/internal';
import { regionError } from '../errors.js';

export const regionIdentity = (reader: StateReader): RegionIdentity | undefined =>
  reader.get(REGION_IDENTITY, REGION_IDENTITY_KEY);

/** Creates the region's identity if it has none. */
export function ensureRegionIdentity(tx: StateTransaction, random: Random): void {
  if (regionIdentity(tx) !== undefined) return;
  tx.put(REGION_IDENTITY, { id: random.uuid(), epoch: random.uuid(), legacyIndex: 0 });
}

/** The `region` field of a reply to a node; empty while the region has no identity. */
export function stampFor(reader: StateReader, nodeId: string): { readonly region?: RegionStamp } {
  const identity = regionIdentity(reader);
  if (identity === undefined) return {};
  const { id, epoch, legacyIndex } = identity;
  const isLegacyMember = (reader.get(NODES, nodeId)?.createIndex ?? Number.POSITIVE_INFINITY) <= legacyIndex;
  return { region: { id, epoch, index: reader.tableIndex(ALLOCATIONS), ...(isLegacyMember && { isLegacyMember }) } };
}

/** Whether a request that is fenced with `epoch` is meant for this state. One without a fence always is. */
export const isInEpoch = (reader: StateReader, epoch: string | undefined): boolean =>
  epoch === undefined || epoch === '' || epoch === regionIdentity(reader)?.epoch;

/** @throws EPOCH_MISMATCH */
export function requireEpoch(reader: StateReader, epoch: string | undefined): void {
  if (!isInEpoch(reader, epoch)) throw regionError('EPOCH_MISMATCH');
}
