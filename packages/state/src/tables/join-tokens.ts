import { decimal, text, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import { defineTable } from '../table/table.js';

/** Lets machines join the region in one role until it expires. */
export interface JoinToken {
  readonly id: string;
  /** See `secretDigest`; the secret itself is not stored. */
  readonly digest: string;
  readonly role: 'server' | 'client';
  readonly description: string;
  readonly createdAtMs: number;
  readonly expiresAtMs: number;
  /** 0 unless it is revoked. */
  readonly revokedAtMs: number;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

export const JOIN_TOKENS = defineTable<JoinToken>({
  name: 'join_tokens',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(
    wireSchema({
      ...fieldsOf(text, 'id', 'digest', 'role', 'description'),
      ...fieldsOf(decimal, 'createdAtMs', 'expiresAtMs', 'revokedAtMs'),
    }),
    ['id', 'digest', 'role', 'expiresAtMs', 'revokedAtMs'],
  ),
});
