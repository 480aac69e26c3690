import { requestInvalid } from '@steppe/acl/internal';
import { isUuid } from '@steppe/domain';
import {
  decodeAuthMethodChange,
  decodeBindingRuleChange,
  REDACTED_SECRET,
  secretsOf,
  withSecrets,
  type AuthMethodChange,
  type AuthMethodConfig,
  type BindingRuleChange,
} from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { sealMethod } from '../auth-methods/method-secrets.js';
import { prepareMethod } from '../auth-methods/prepare-method.js';
import { prepareRule } from '../auth-methods/prepare-rule.js';
import type { ImportContext, ObjectKind, PreparedObject } from './object-kind.js';

const REMEDY = 'which Nomad does not reveal; logins fail until "acl auth-method update" sets it';

export const METHODS: ObjectKind = {
  table: AUTH_METHODS,
  needsAcls: true,
  decode(json) {
    const given = decodeAuthMethodChange(json);
    return {
      key: given.name,
      revision: `${given.modifyIndex} ${given.modifyTimeNs}`,
      isShared: true,
      prepare: (reader, context) => preparedMethod(reader, given, context),
    };
  },
};

function preparedMethod(reader: StateReader, given: AuthMethodChange, context: ImportContext): PreparedObject {
  const stored = reader.get(AUTH_METHODS, given.name);
  if (stored === undefined && [...reader.find(BINDING_RULES, 'method', given.name)].length > 0) {
    throw requestInvalid('binding rules of a deleted method of this name remain: delete them first');
  }
  const { config, omissions } = withoutRedacted(given.config, stored?.config);
  const method = prepareMethod({ ...given, config }, { ...context, reader, nowNs: given.modifyTimeNs });
  return {
    isSame: method === undefined,
    omissions,
    write: (tx) => method && tx.put(AUTH_METHODS, sealMethod(tx, { ...method, createTimeNs: given.createTimeNs })),
  };
}

/** Removes the secrets that Nomad has redacted, unless the stored method has them for the same client. */
function withoutRedacted(
  config: AuthMethodConfig | undefined,
  stored: AuthMethodConfig | undefined,
): { readonly config: AuthMethodConfig | undefined; readonly omissions: readonly string[] } {
  if (config === undefined) return { config, omissions: [] };
  const isSameClient =
    config.oidcDiscoveryUrl === stored?.oidcDiscoveryUrl && config.oidcClientId === stored.oidcClientId;
  const given = secretsOf(config);
  const lacks = (name: keyof typeof given): boolean =>
    given[name] === REDACTED_SECRET && !(isSameClient && secretsOf(stored)[name] !== '');
  const lacksSecret = lacks('clientSecret');
  // An assertion is not valid without its key.
  const lacksKey = lacks('pemKey') || (lacksSecret && config.oidcClientAssertion?.keySource === 'client_secret');
  const kept = lacksSecret ? withSecrets(config, { ...given, clientSecret: '' }) : config;
  return {
    config: lacksKey ? { ...kept, oidcClientAssertion: undefined } : kept,
    omissions: [
      ...(lacksSecret ? [`OIDCClientSecret, ${REMEDY}`] : []),
      ...(lacksKey ? [`OIDCClientAssertion with its key, ${REMEDY}`] : []),
    ],
  };
}

export const RULES: ObjectKind = {
  table: BINDING_RULES,
  needsAcls: true,
  decode(json) {
    const given = decodeBindingRuleChange(json);
    return {
      key: given.id,
      revision: `${given.modifyIndex} ${given.modifyTimeNs}`,
      isShared: true,
      prepare: (reader) => preparedRule(reader, given),
    };
  },
};

function preparedRule(reader: StateReader, given: BindingRuleChange): PreparedObject {
  const { id, createTimeNs, modifyTimeNs } = given;
  if (!isUuid(id)) throw requestInvalid('the ID of a binding rule must be a UUID');
  const stored = reader.get(BINDING_RULES, id);
  const rule = prepareRule({ ...given, id: stored?.id ?? '' }, reader, modifyTimeNs);
  return { isSame: rule === stored, write: (tx) => tx.put(BINDING_RULES, { ...rule, id, createTimeNs }) };
}
