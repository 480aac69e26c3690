import type { ACLBindingRuleRequest } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { requireArgument } from '../shared/require-argument.js';
import { ruleDetails, ruleTable, warningLines } from './auth-method-format.js';

const RULE_FLAGS = {
  description: { kind: 'string', usage: 'description of the rule' },
  'auth-method': { kind: 'string', value: 'auth method name', usage: 'the auth method of the rule; cannot be changed' },
  selector: { kind: 'string', usage: 'expression over the mapped claims; empty to match everybody' },
  'bind-type': { kind: 'string', usage: 'policy, role or management' },
  'bind-name': { kind: 'string', usage: 'name of the policy or role, which may contain ${value.NAME}' },
} as const satisfies FlagTable;

const NO_BIND_TYPE = 'ACL binding rule bind type must be specified using the -bind-type flag';

export const aclBindingRuleCreate = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS, ...RULE_FLAGS },
  takes: '',
  help: 'Creates a binding rule, which grants a policy or a role to the logins whose claims match its selector.',
  run: async ({ flags, io }) => {
    if ((flags['auth-method'] ?? '') === '') {
      throw new UsageError('ACL binding rule auth method must be specified using the -auth-method flag');
    }
    if (flags['bind-type'] === undefined) throw new UsageError(NO_BIND_TYPE);
    const body = ruleFromFlags(flags);
    const rule = await withErrorPrefix('Error creating ACL binding rule: ', () =>
      createCommandClient({ flags, io }).put('/v1/acl/binding-rule', {}, body),
    );
    io.writeOut(formatted(flags, rule) ?? ruleDetails(rule));
    io.writeError(warningLines(rule));
    return 0;
  },
});

export const aclBindingRuleUpdate = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    ...RULE_FLAGS,
    'no-merge': { kind: 'bool', usage: 'replace the whole rule; requires -bind-type and -selector' },
  },
  takes: '<binding rule id>',
  help: 'Updates the given fields of a binding rule.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<binding rule id>');
    const given = ruleFromFlags(flags);
    const isReplacing = flags['no-merge'] === true;
    if (isReplacing && given.BindType === undefined) throw new UsageError(NO_BIND_TYPE);
    if (isReplacing && given.Selector === undefined) {
      throw new UsageError('-no-merge requires -selector; write -selector="" for a rule that matches everybody');
    }
    if (Object.keys(given).length === 0) {
      throw new UsageError('Please provide at least one update for the ACL binding rule');
    }
    const client = createCommandClient({ flags, io });
    await withErrorPrefix('Error reading ACL binding rule: ', () => client.get('/v1/acl/binding-rule/{id}', { id }));
    const body = { ID: id, ...(isReplacing && { Description: '' }), ...given };
    const rule = await withErrorPrefix('Error updating ACL binding rule: ', () =>
      client.put('/v1/acl/binding-rule/{id}', { id }, body),
    );
    io.writeOut(formatted(flags, rule) ?? ruleDetails(rule));
    io.writeError(warningLines(rule));
    return 0;
  },
});

export const aclBindingRuleInfo = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<binding rule id>',
  help: 'Shows a binding rule.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<binding rule id>');
    const rule = await withErrorPrefix('Error reading ACL binding rule: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/binding-rule/{id}', { id }),
    );
    io.writeOut(formatted(flags, rule) ?? ruleDetails(rule));
    return 0;
  },
});

export const aclBindingRuleList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the binding rules.',
  run: async ({ flags, io }) => {
    const rules = await withErrorPrefix('Error listing ACL binding rules: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/binding-rules'),
    );
    io.writeOut(formatted(flags, rules) ?? ruleTable(rules));
    return 0;
  },
});

export const aclBindingRuleDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<binding rule id>',
  help: 'Deletes a binding rule. Existing tokens keep what it has granted.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<binding rule id>');
    await withErrorPrefix('Error deleting ACL binding rule: ', () =>
      createCommandClient({ flags, io }).delete('/v1/acl/binding-rule/{id}', { id }),
    );
    io.writeOut(`ACL binding rule ${id} successfully deleted\n`);
    return 0;
  },
});

/** The fields whose flags are given. @throws UsageError */
function ruleFromFlags(flags: FlagValues<typeof RULE_FLAGS>): ACLBindingRuleRequest {
  const { description, 'auth-method': method, selector, 'bind-type': type, 'bind-name': name } = flags;
  if (type !== undefined && type !== 'policy' && type !== 'role' && type !== 'management') {
    throw new UsageError("ACL binding rule bind type must be 'policy', 'role' or 'management'");
  }
  return {
    ...(description !== undefined && { Description: description }),
    ...(method !== undefined && { AuthMethod: method }),
    ...(selector !== undefined && { Selector: selector }),
    ...(type !== undefined && { BindType: type }),
    ...(name !== undefined && { BindName: name }),
  };
}
