import {
  AUTH_METHOD_CONFIG_WIRE,
  AUTH_METHOD_STUB_JSON,
  AUTH_METHOD_TYPE,
  AUTH_METHOD_WIRE,
  BINDING_RULE_WIRE,
} from '@steppe/domain/internal';
import { listOf, oneOf, TEXT, withFields, withoutFields, written, type JsonSchema } from '@steppe/http/schema';
import { partial } from '../acl/schemas.js';

const KINDS = { Type: AUTH_METHOD_TYPE, TokenLocality: oneOf('local', 'global') };
const BIND_TYPE = { BindType: oneOf('policy', 'role', 'management') };
const WARNINGS = { Warnings: { ...listOf(TEXT), description: 'Likely mistakes. Only in the reply to a write.' } };

/** A method, with `redacted` in place of its secrets. */
export const AUTH_METHOD = written(
  AUTH_METHOD_WIRE,
  withFields('ACLAuthMethod', { ...KINDS, Config: written(AUTH_METHOD_CONFIG_WIRE) }, WARNINGS),
);

export const AUTH_METHOD_STUB: JsonSchema = AUTH_METHOD_STUB_JSON;

export const AUTH_METHOD_REQUEST = written(AUTH_METHOD_WIRE, (schema) =>
  withFields(
    'ACLAuthMethodRequest',
    { Name: TEXT },
    {
      ...KINDS,
      MaxTokenTTL: { type: ['string', 'integer'], description: 'A text such as `8h`, or nanoseconds.' },
    },
  )(partial(schema)),
);

export const BINDING_RULE = written(BINDING_RULE_WIRE, withFields('ACLBindingRule', BIND_TYPE, WARNINGS));

export const BINDING_RULE_STUB = written(
  BINDING_RULE_WIRE,
  withoutFields('ACLBindingRuleListStub', 'Selector', 'BindType', 'BindName', 'CreateTime', 'ModifyTime'),
);

export const BINDING_RULE_REQUEST = written(BINDING_RULE_WIRE, (schema) =>
  withFields(
    'ACLBindingRuleRequest',
    {},
    {
      ...BIND_TYPE,
      ID: { ...TEXT, description: 'Empty for a new rule.' },
      Selector: { ...TEXT, description: 'Empty to match everybody. An update without it keeps the selector.' },
    },
  )(partial(schema)),
);
