import { text } from '@steppe/domain';
import {
  decodeAuthMethod,
  decodeBindingRule,
  decodeBindingRuleChange,
  encodeAuthMethod,
  encodeBindingRule,
  wireSchema,
  type AuthMethod,
  type BindingRule,
} from '@steppe/domain/internal';
import { defineTable } from '../table/table.js';
import { UNINDEXED, wireCodec } from '../table/wire-codec.js';

/** A method whose configuration has `redacted` in place of its secrets. */
export interface AuthMethodRow extends AuthMethod {
  /** The root key that encrypts the secrets; empty if there are none. */
  readonly keyId: string;
  /** The encrypted secrets, base64. */
  readonly sealed: string;
}

const SEAL = wireSchema({ keyId: text('KeyID'), sealed: text('Sealed') });

/** By name. */
export const AUTH_METHODS = defineTable<AuthMethodRow>({
  name: 'acl_auth_methods',
  isBuiltIn: true,
  key: ({ name }) => name,
  codec: wireCodec(
    (row) => ({ ...encodeAuthMethod({ ...row, ...UNINDEXED }), ...SEAL.encode(row) }),
    (value) => ({ ...decodeAuthMethod(value), ...SEAL.decode(value, 'row') }),
    ['Type', 'TokenLocality', 'MaxTokenTTL', 'Config', 'Sealed'],
  ),
});

/** By id. An unreadable rule grants nothing. */
export const BINDING_RULES = defineTable<BindingRule>({
  name: 'acl_binding_rules',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: wireCodec((row) => encodeBindingRule({ ...row, ...UNINDEXED }), decodeStoredRule, [
    'AuthMethod',
    'BindType',
    'BindName',
  ]),
  indexes: { method: { values: ({ authMethod }) => authMethod } },
});

/** A rule that has lost its selector must not match everybody. */
function decodeStoredRule(value: unknown): BindingRule {
  const { selector } = decodeBindingRuleChange(value);
  if (selector === undefined) throw new Error('it lacks Selector');
  return decodeBindingRule(value);
}
