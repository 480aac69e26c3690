import type { AllocationIndexes } from '@steppe/domain';
import {
  continuesFrom,
  MAX_TERMS,
  type HistoryPosition,
  type RegionHistory,
  type RegionStamp,
} from '@steppe/domain/internal';
import type { RegionRecord } from './region-record.js';

/** How the state of the servers relates to the one that a node has followed. */
export type RegionVerdict =
  | { readonly kind: 'same' | 'restored' }
  /** `foreign`: empty servers, or another region. `rolled-back`: older data that no restore has announced. */
  | { readonly kind: 'foreign' | 'rolled-back'; readonly reason: string };

const LOST = 'the servers have lost changes that this node has seen';

/**
 * @param stamp - of the leader; servers of earlier versions have an empty `id` and `epoch`
 * @param lossTerm - the term of a list that {@link lacksChanges}. Only its own leader has vouched for its tombstones.
 */
export function compareRegion(record: RegionRecord, stamp: RegionStamp, lossTerm?: string): RegionVerdict {
  const byIndex = (otherwise: 'same' | 'restored'): RegionVerdict =>
    stamp.index < record.index
      ? {
          kind: 'rolled-back',
          reason: `${LOST} (their newest change to an allocation has index ${stamp.index}, not ${record.index})`,
        }
      : { kind: otherwise };
  if (stamp.epoch === '') return byIndex('same');
  const isLegacyMember = stamp.isLegacyMember === true;
  if (record.id !== '' && stamp.id !== record.id && !record.formerIds.includes(stamp.id) && !isLegacyMember) {
    const ids = `id ${short(stamp.id)} instead of ${short(record.id)}`;
    return { kind: 'foreign', reason: `the servers are empty or belong to another region (${ids})` };
  }
  if (record.outdated.includes(stamp.epoch)) {
    return { kind: 'rolled-back', reason: LOST };
  }
  if (stamp.epoch === record.epoch) {
    const [{ history }, { position }] = [stamp, record];
    if (history === undefined || position === undefined) return byIndex('same');
    if (hasCommit(history, position) && lossTerm !== positionOf(history)?.term) return byIndex('same');
    const isForgotten = history.terms.length >= MAX_TERMS && history.terms.every(({ start }) => start > position.index);
    return isForgotten ? { kind: 'restored' } : { kind: 'rolled-back', reason: LOST };
  }
  if (record.id !== '' || isLegacyMember) return { kind: 'restored' };
  return byIndex(record.outdated.length === 0 ? 'same' : 'restored');
}

export const hasCommit = ({ terms, index }: RegionHistory, position: HistoryPosition): boolean =>
  continuesFrom(terms, position) && index >= position.index;

export function positionOf(history: RegionHistory | undefined): HistoryPosition | undefined {
  const term = history?.terms.at(-1)?.id;
  return history === undefined || term === undefined ? undefined : { term, index: history.index };
}

/**
 * Whether a list has undone a change of the one before. This shows a server that has resumed from a snapshot with its
 * memory, which begins no term.
 */
export function lacksChanges(
  { allocs, deleted = [], region }: AllocationIndexes,
  before: AllocationIndexes['allocs'],
): boolean {
  const since = region?.history?.tombstonesSince ?? Number.POSITIVE_INFINITY;
  const ordered = new Set(deleted);
  return Object.entries(before).some(([id, index]) => {
    const now = allocs[id];
    // The index of an unreadable row is negative.
    return now === undefined ? index >= since && !ordered.has(id) : now >= 0 && now < index;
  });
}

const short = (id: string): string => id.slice(0, 8);
