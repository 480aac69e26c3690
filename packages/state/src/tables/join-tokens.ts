import { fields, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const JOIN_TOKEN_ROW = fields({
  id: v.string(),
  /** See `secretDigest`; the secret itself is not stored. */
  digest: v.string(),
  role: v.picklist(['server', 'client']),
  /** The pool that its clients are admitted to; empty for servers. */
  nodePool: v.string(),
  /** The pin of the CA that issued certificates when it was created. Earlier releases stored none. */
  caPin: v.exactOptional(v.string()),
  /** The class and the datacenter that its clients must have; empty or absent for any. */
  nodeClass: v.exactOptional(v.string()),
  datacenter: v.exactOptional(v.string()),
  description: v.string(),
  createdAtMs: v.number(),
  expiresAtMs: v.number(),
  /** 0 unless it is revoked. */
  revokedAtMs: v.number(),
});
/** Lets machines join the region in one role until it expires. */
export interface JoinToken extends Infer<typeof JOIN_TOKEN_ROW>, RowIndexes {}

export const JOIN_TOKENS = defineTable<JoinToken>({
  name: 'join_tokens',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(JOIN_TOKEN_ROW, ['id', 'digest', 'role', 'expiresAtMs', 'revokedAtMs']),
});
