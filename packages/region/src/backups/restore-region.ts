import type { Random } from '@steppe/runtime';
import { restoreState, type StateImage, type StateReader, type StateStore } from '@steppe/state';
import { NODES, REGION_IDENTITY, REGION_IDENTITY_KEY, type RegionIdentity } from '@steppe/state/internal';
import { withCurrentAttachments } from '../csi/restored-attachments.js';
import { regionIdentity } from './region-identity.js';

export interface RestoreRegionDeps {
  readonly state: StateStore;
  readonly random: Random;
}

type Identity = Pick<RegionIdentity, 'id' | 'legacyIndex'>;

/**
 * Restores a snapshot and starts a new epoch in the same commit, which makes nodes converge on the restored state.
 * @returns the new index
 * @throws as `restoreState`
 */
export function restoreRegion(input: AsyncIterable<Uint8Array>, { state, random }: RestoreRegionDeps): Promise<number> {
  const replace = (image: StateImage): Promise<number> => {
    const { index } = image;
    const current = state.snapshot();
    const { id, legacyIndex } = identityIn(image) ?? {
      // A snapshot without an identity belongs to this region if they have a node in common.
      id: (sharesNode(image, current) ? regionIdentity(current)?.id : undefined) ?? random.uuid(),
      legacyIndex: index,
    };
    const value = REGION_IDENTITY.codec.encode({ id, epoch: random.uuid(), legacyIndex });
    const rows = [{ key: REGION_IDENTITY_KEY, value, createIndex: index, modifyIndex: index }];
    const { tables } = withCurrentAttachments(image, current);
    return state.replace({ index, tables: new Map(tables).set(REGION_IDENTITY.name, { index, rows }) });
  };
  return restoreState({ replace }, input);
}

const sharesNode = ({ tables }: StateImage, current: StateReader): boolean =>
  tables.get(NODES.name)?.rows.some(({ key }) => current.get(NODES, key) !== undefined) === true;

function identityIn({ tables }: StateImage): Identity | undefined {
  const [row] = tables.get(REGION_IDENTITY.name)?.rows ?? [];
  return row === undefined || row.isUnreadable === true ? undefined : REGION_IDENTITY.codec.decode(row.value);
}
