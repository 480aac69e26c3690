import { fields, list, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const REGION_IDENTITY_ROW = fields({
  id: v.string(),
  /** Changes with every restore. */
  epoch: v.string(),
  /** Index of the restored snapshot if that had no identity; otherwise 0. */
  legacyIndex: v.number(),
  /** The leaderships of this epoch, the newest last. Those of earlier releases are missing. */
  terms: v.exactOptional(list(fields({ id: v.string(), start: v.number() }))),
});
/** Distinguishes the state of a region from every other one, and from itself before a restore. */
export interface RegionIdentity extends Infer<typeof REGION_IDENTITY_ROW>, RowIndexes {}

export const REGION_IDENTITY_KEY = 'region';

/** A single row with the key {@link REGION_IDENTITY_KEY}, which exists once a node has contacted the region. */
export const REGION_IDENTITY = defineTable<RegionIdentity>({
  name: 'region_identity',
  isBuiltIn: true,
  key: () => REGION_IDENTITY_KEY,
  codec: checkedJsonCodec(REGION_IDENTITY_ROW, ['id', 'epoch']),
});
