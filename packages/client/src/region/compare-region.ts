import type { RegionStamp } from '@steppe/domain/internal';
import type { RegionRecord } from './region-record.js';

/** How the state of the servers relates to the one that a node has followed. */
export type RegionVerdict =
  | { readonly kind: 'same' | 'restored' }
  /** `foreign`: empty servers, or another region. `rolled-back`: older data that no restore has announced. */
  | { readonly kind: 'foreign' | 'rolled-back'; readonly reason: string };

const LOST = 'the servers have lost changes that this node has seen';

/** @param stamp - of the leader; servers of earlier versions have an empty `id` and `epoch` */
export function compareRegion(record: RegionRecord, stamp: RegionStamp): RegionVerdict {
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
  if (stamp.epoch === record.epoch) return byIndex('same');
  if (record.id !== '' || isLegacyMember) return { kind: 'restored' };
  return byIndex(record.outdated.length === 0 ? 'same' : 'restored');
}

const short = (id: string): string => id.slice(0, 8);
