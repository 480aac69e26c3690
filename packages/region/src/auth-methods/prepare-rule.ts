import { hashOf, isTooLong, newAclId, problemList, requestInvalid } from '@steppe/acl/internal';
import type { BindingRule, BindingRuleChange } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { selectorProblem } from './selector.js';

const MAX_RULES = 10_000;
const MAX_BIND_NAME_LENGTH = 512;

/**
 * Merges a change into the stored rule, or makes a new one if the id is empty, and checks the result.
 * @returns the stored rule itself if nothing changes
 * @throws ACL_REQUEST_INVALID
 */
export function prepareRule(change: BindingRuleChange, reader: StateReader, nowNs: bigint): BindingRule {
  const stored = reader.get(BINDING_RULES, change.id);
  if (change.id !== '' && stored === undefined) throw requestInvalid(`cannot find binding rule ${change.id}`);
  const [unknownKey] = change.unknownKeys;
  if (unknownKey !== undefined && change.selector === undefined && stored === undefined) {
    const key = goQuote(unknownKey.slice(0, 64));
    throw requestInvalid(`binding rule has the unknown key ${key} and no Selector, so it would match everybody`);
  }
  const rule = merged(change, stored);
  if (stored !== undefined && rule.authMethod !== stored.authMethod) {
    throw requestInvalid('cannot update auth method for binding rule, create a new rule instead');
  }
  const problems = ruleProblems(rule);
  if (problems.length > 0) throw requestInvalid(`binding rule 0 invalid: ${problemList(problems)}`);
  const { authMethod, description, selector, bindType, bindName } = rule;
  if (reader.get(AUTH_METHODS, authMethod) === undefined)
    throw requestInvalid(`ACL auth method ${authMethod} not found`);
  if (stored === undefined && reader.count(BINDING_RULES) >= MAX_RULES) {
    throw requestInvalid(`there cannot be more than ${MAX_RULES} binding rules`);
  }
  // As JSON, so that text cannot move from one field to the next without changing the hash.
  const hash = hashOf([JSON.stringify([authMethod, description, selector, bindType, bindName])]);
  if (stored?.hash === hash) return stored;
  return {
    ...rule,
    id: stored?.id ?? newAclId(),
    hash,
    createTimeNs: stored?.createTimeNs ?? nowNs,
    modifyTimeNs: nowNs,
  };
}

function merged(request: BindingRuleChange, stored: BindingRule | undefined): BindingRule {
  const { unknownKeys: _, ...change } = request;
  const bindType = change.bindType || (stored?.bindType ?? '');
  return {
    ...change,
    description: change.description ?? stored?.description ?? '',
    authMethod: change.authMethod || (stored?.authMethod ?? ''),
    selector: change.selector ?? stored?.selector ?? '',
    bindType,
    bindName: change.bindName || (bindType === 'management' ? '' : (stored?.bindName ?? '')),
  };
}

function ruleProblems({ authMethod, description, selector, bindType, bindName }: BindingRule): readonly string[] {
  const problems: string[] = [];
  if (authMethod === '') problems.push('auth method is missing');
  if (isTooLong(description)) problems.push('description longer than 256');
  if (bindType === '') problems.push('bind type is missing');
  else if (bindType === 'management') {
    if (bindName !== '') problems.push('bind name should be empty');
  } else if (bindType !== 'policy' && bindType !== 'role') problems.push(`unsupported bind type: ${goQuote(bindType)}`);
  else if (bindName === '') problems.push('bind name is missing');
  if (bindName.length > MAX_BIND_NAME_LENGTH) problems.push(`bind name longer than ${MAX_BIND_NAME_LENGTH}`);
  const syntax = selectorProblem(selector);
  if (syntax !== undefined) problems.push(`selector is invalid: ${syntax}`);
  return problems;
}
