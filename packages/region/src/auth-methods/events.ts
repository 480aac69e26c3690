import { encodeAuthMethod, encodeBindingRule } from '@steppe/domain/internal';
import { AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { rowEvents, tableEvents } from '../events/event-source.js';

/** The secrets of methods are not published. */
export const AUTH_METHOD_EVENTS = tableEvents('ACLAuthMethod', AUTH_METHODS, encodeAuthMethod, 'AuthMethod');

export const BINDING_RULE_EVENTS = rowEvents('ACLBindingRule', BINDING_RULES, (rule) => ({
  FilterKeys: [rule.authMethod],
  Payload: { ACLBindingRule: encodeBindingRule(rule) },
}));
