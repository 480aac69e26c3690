import { WireFields } from '../wire/wire-fields.js';
import { integer, text, type WireOf } from '../wire/wire-schema.js';
import { aclWireSchema, digest, encoderWithout, timestampNs } from './acl-wire.js';

export const BINDING_RULE_WIRE = aclWireSchema('ACLBindingRule', {
  /** UUID; empty before it is created. */
  id: text('ID'),
  description: text('Description'),
  authMethod: text('AuthMethod'),
  /** A filter expression over the mapped claims; empty to match everybody. */
  selector: text('Selector'),
  /** `policy`, `role` or `management`; any string before validation. */
  bindType: text('BindType'),
  /** Name of the policy or role, which may contain `${value.NAME}`. */
  bindName: text('BindName'),
  /** BLAKE2b-256 of the content, base64. */
  hash: digest('Hash'),
  createTimeNs: timestampNs('CreateTime'),
  modifyTimeNs: timestampNs('ModifyTime'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});

/** Grants a policy, a role or everything to those logins of an auth method whose claims match a selector. */
export type BindingRule = WireOf<typeof BINDING_RULE_WIRE>;

/** The body of a write. Undefined fields keep their stored values, and so do empty ones that must not be empty. */
export interface BindingRuleChange extends Omit<BindingRule, 'description' | 'selector'> {
  readonly description: string | undefined;
  readonly selector: string | undefined;
  /** Keys of the body that no rule has. */
  readonly unknownKeys: readonly string[];
}

export const encodeBindingRule = (rule: BindingRule) => BINDING_RULE_WIRE.encode(rule);

/** One row of `GET /v1/acl/binding-rules`. */
export const encodeBindingRuleStub = encoderWithout(
  BINDING_RULE_WIRE,
  'Selector',
  'BindType',
  'BindName',
  'CreateTime',
  'ModifyTime',
);

/** Decodes the output of {@link encodeBindingRule}. @throws WIRE_INVALID */
export const decodeBindingRule = (value: unknown): BindingRule => BINDING_RULE_WIRE.decode(value);

/** Decodes a request body. @throws WIRE_INVALID */
export function decodeBindingRuleChange(value: unknown): BindingRuleChange {
  const rule = decodeBindingRule(value);
  const given = new WireFields('ACLBindingRule', value);
  const known = new Set(Object.values(BINDING_RULE_WIRE.fields).map(({ name }) => name.toLowerCase()));
  return {
    ...rule,
    description: given.value('Description') === undefined ? undefined : rule.description,
    selector: given.value('Selector') === undefined ? undefined : rule.selector,
    // A client may write back the reply to its last write.
    unknownKeys: Object.keys(value ?? {}).filter((key) => !known.has(key.toLowerCase()) && key !== 'Warnings'),
  };
}
