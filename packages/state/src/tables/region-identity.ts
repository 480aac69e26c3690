import { decimal, text, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import { defineTable } from '../table/table.js';

/** Distinguishes the state of a region from every other one, and from itself before a restore. */
export interface RegionIdentity {
  readonly id: string;
  /** Changes with every restore. */
  readonly epoch: string;
  /** Index of the restored snapshot if that had no identity; otherwise 0. */
  readonly legacyIndex: number;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

export const REGION_IDENTITY_KEY = 'region';

/** A single row with the key {@link REGION_IDENTITY_KEY}, which exists once a node has contacted the region. */
export const REGION_IDENTITY = defineTable<RegionIdentity>({
  name: 'region_identity',
  isBuiltIn: true,
  key: () => REGION_IDENTITY_KEY,
  codec: checkedJsonCodec(wireSchema({ ...fieldsOf(text, 'id', 'epoch'), legacyIndex: decimal('') }), ['id', 'epoch']),
});
