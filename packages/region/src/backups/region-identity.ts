import { continuesFrom, type RegionStamp } from '@steppe/domain/internal';
import type { Random } from '@steppe/runtime';
import type { StateReader, StateSnapshot, StateTransaction } from '@steppe/state';
import {
  ALLOCATIONS,
  NODE_SECRETS,
  NODES,
  REGION_IDENTITY,
  REGION_IDENTITY_KEY,
  type RegionIdentity,
} from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { displacedUpTo } from '../nodes/alloc-tombstones.js';

export const regionIdentity = (reader: StateReader): RegionIdentity | undefined =>
  reader.get(REGION_IDENTITY, REGION_IDENTITY_KEY);

/** Creates the region's identity if it has none. */
export function ensureRegionIdentity(tx: StateTransaction, random: Random): void {
  if (regionIdentity(tx) !== undefined) return;
  tx.put(REGION_IDENTITY, { id: random.uuid(), epoch: random.uuid(), legacyIndex: 0 });
}

/**
 * The `region` field of a reply to a node; empty while the region has no identity.
 * @param termCount - the default lets a node follow a failover without registering again
 */
export function stampFor(reader: StateSnapshot, nodeId: string, termCount = 2): { readonly region?: RegionStamp } {
  const identity = regionIdentity(reader);
  if (identity === undefined) return {};
  const { id, epoch, legacyIndex, terms } = identity;
  const isLegacyMember = (reader.get(NODES, nodeId)?.createIndex ?? Number.POSITIVE_INFINITY) <= legacyIndex;
  const { machine } = reader.get(NODE_SECRETS, nodeId) ?? {};
  // Before this term, a server of an earlier release may have led, which writes no tombstones.
  const tombstonesSince = Math.max(terms?.at(-1)?.start ?? 0, displacedUpTo(reader));
  return {
    region: {
      id,
      epoch,
      index: reader.tableIndex(ALLOCATIONS),
      ...(isLegacyMember && { isLegacyMember }),
      ...(terms && { history: { index: reader.index, terms: terms.slice(-termCount), tombstonesSince } }),
      ...(machine !== undefined && { machine }),
    },
  };
}

/** Whether a request that is fenced with `epoch` is meant for this state. One without a fence always is. */
export const isInEpoch = (reader: StateReader, epoch: string | undefined): boolean =>
  epoch === undefined || epoch === '' || epoch === regionIdentity(reader)?.epoch;

/** @param position - `TERM.INDEX`, a commit that the caller has seen. @throws EPOCH_MISMATCH */
export function requireEpoch(reader: StateReader, epoch: string | undefined, position = ''): void {
  if (!isInEpoch(reader, epoch)) throw regionError('EPOCH_MISMATCH');
  if (position === '') return;
  const [term = '', index] = position.split('.');
  const { terms = [] } = regionIdentity(reader) ?? {};
  if (!continuesFrom(terms, { term, index: Number(index) })) throw regionError('EPOCH_MISMATCH');
}
