import type { VariableKey, VariableLock } from '@steppe/domain';
import { decimal, object, text, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import { defineTable } from '../table/table.js';

/** A variable with encrypted items. */
export interface VariableRow extends VariableKey {
  /** Index of the last write that changed the variable. Unlike `modifyIndex`, it ignores rekeying. */
  readonly valueIndex: number;
  readonly createTimeMs: number;
  readonly modifyTimeMs: number;
  /** The root key that encrypts the items. */
  readonly keyId: string;
  /** Nonce, encrypted items and authentication tag, base64. */
  readonly sealed: string;
  /** Missing while nobody holds a lock. */
  readonly lock?: VariableLock;
  /** End of the lock delay after an expired lock, in Unix milliseconds; 0 if there is none. */
  readonly delayedUntilMs: number;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

/** A namespace contains no slash. */
export const variableKey = ({ namespace, path }: VariableKey): string => `${namespace}/${path}`;

const VARIABLE_ROW = wireSchema({
  ...fieldsOf(text, 'namespace', 'path', 'keyId', 'sealed'),
  ...fieldsOf(decimal, 'valueIndex', 'createTimeMs', 'modifyTimeMs', 'delayedUntilMs'),
  lock: object('', wireSchema({ id: text(''), ...fieldsOf(decimal, 'ttlMs', 'delayMs') })),
});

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
