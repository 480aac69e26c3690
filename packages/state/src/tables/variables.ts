import type { VariableKey } from '@steppe/domain';
import { LOCK_WIRE } from '@steppe/domain/internal';
import { fields, plainSchema, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const VARIABLE_ROW = fields({
  namespace: v.string(),
  path: v.string(),
  /** Index of the last write that changed the variable. Unlike `modifyIndex`, it ignores rekeying. */
  valueIndex: v.number(),
  createTimeMs: v.number(),
  modifyTimeMs: v.number(),
  /** The root key that encrypts the items. */
  keyId: v.string(),
  /** Nonce, encrypted items and authentication tag, base64. */
  sealed: v.string(),
  /** Missing while nobody holds a lock. */
  lock: v.exactOptional(plainSchema(LOCK_WIRE)),
  /** End of the lock delay after an expired lock, in Unix milliseconds; 0 if there is none. */
  delayedUntilMs: v.number(),
  /** The length of that delay. Earlier releases wrote none. */
  delayMs: v.exactOptional(v.number()),
});
/** A variable with encrypted items. */
export interface VariableRow extends Infer<typeof VARIABLE_ROW>, RowIndexes {}

/** A namespace contains no slash. */
export const variableKey = ({ namespace, path }: VariableKey): string => `${namespace}/${path}`;

/** By {@link variableKey}. */
export const VARIABLES = defineTable<VariableRow>({
  name: 'variables',
  isBuiltIn: true,
  key: variableKey,
  codec: checkedJsonCodec(VARIABLE_ROW, ['keyId', 'sealed']),
  // Reads of the placeholder fail. If the variable were missing, templates would render without it and restart their
  // tasks.
  placeholder: ({ key }) => {
    const [namespace = '', ...path] = key.split('/');
    const times = { createTimeMs: 0, modifyTimeMs: 0, delayedUntilMs: 0 };
    return { namespace, path: path.join('/'), valueIndex: 0, keyId: '', sealed: '', ...times };
  },
  writeIndex: 'valueIndex',
  indexes: {
    key: { values: ({ keyId }) => keyId },
    locked: { values: ({ lock }) => (lock === undefined ? undefined : 'true') },
  },
});
