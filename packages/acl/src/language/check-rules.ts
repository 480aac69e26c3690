import { goQuote } from '@steppe/values';
import type { Position } from '@steppe/hcl';
import { policyInvalid } from '../errors.js';
import { HOST_VOLUME, NODE_POOL } from './built-in-resources.js';
import type { WrittenRules } from './decode-policy.js';
import type { CapabilityRule, LabelledRule, LevelRule, NamespaceRule, VariablePathRule } from './policy-rules.js';
import { capabilityWords, expandCapabilities } from './resource.js';
import * as words from './vocabulary.js';

const NAMESPACE_LABEL = /^[a-zA-Z0-9*-]{1,128}$/;
const NODE_POOL_LABEL = /^[a-zA-Z0-9_*-]{1,128}$/;
const NODE_POOL_WORDS: ReadonlySet<string> = new Set(capabilityWords(NODE_POOL));
const HOST_VOLUME_WORDS: ReadonlySet<string> = new Set(capabilityWords(HOST_VOLUME));

/**
 * Checks rules in the order that the language prescribes and expands their shorthands. Throws on the first problem.
 * @param leftover - unknown keys, which are reported after the labelled rules and before the others
 * @throws ACL_POLICY_INVALID
 */
export function checkRules(rules: WrittenRules, leftover: readonly string[]): WrittenRules {
  const namespaces = rules.namespaces.map(checkNamespace);
  const nodePools = rules.nodePools.map(checkNodePool);
  const hostVolumes = rules.hostVolumes.map(checkHostVolume);
  if (leftover.length > 0) throw policyInvalid(`Invalid or duplicate policy keys: ${leftover.join(', ')}`);
  checkLevel('agent', rules.agent);
  checkLevel('node', rules.node);
  const operator = checkOperator(rules.operator);
  const sentinel = checkSentinel(rules.sentinel);
  checkLevel('quota', rules.quota);
  checkLevel('plugin', rules.plugin, words.PLUGIN_WORDS);
  return { ...rules, namespaces, nodePools, hostVolumes, operator, sentinel };
}

const isWord = (word: string): boolean => word === '' || words.LEVEL_WORDS.has(word);

function checkNamespace(rule: NamespaceRule): NamespaceRule {
  const { name, policy, at } = rule;
  if (!NAMESPACE_LABEL.test(name)) throw invalidLabel('namespace', rule);
  if (!isWord(policy)) throw invalidPolicy('namespace', rule, ` for '${name}'`);
  checkCapabilities('namespace', rule, words.NAMESPACE_CAPABILITIES, ` for '${name}'`);
  const listed = words.expandShorthand(policy, rule.capabilities, words.NAMESPACE_SHORTHANDS);
  return {
    name,
    policy,
    capabilities: words.addImplied(listed),
    variables: checkVariables(name, rule.variables, at),
    at,
  };
}

function checkVariables(
  namespace: string,
  paths: readonly VariablePathRule[] | undefined,
  at: Position,
): readonly VariablePathRule[] | undefined {
  if (paths?.length === 0)
    throw policyInvalid(`Invalid variable policy: no variable paths in namespace ${namespace}`, at);
  return paths?.map((rule) => {
    const { path } = rule;
    if (path === '') throw policyInvalid(`Invalid missing variable path in namespace ${namespace}`, rule.at);
    // Nomad: the stray backtick is part of the text.
    if (path.startsWith('/'))
      throw policyInvalid(
        `Invalid variable path ${goQuote(path)} in namespace ${namespace}: cannot start with a leading '/'\``,
        rule.at,
      );
    checkCapabilities('variable', rule, words.VARIABLE_CAPABILITIES, ` in namespace ${namespace}`);
    return { ...rule, capabilities: words.expandVariableCapabilities(rule.capabilities) };
  });
}

function checkNodePool(rule: LabelledRule): LabelledRule {
  const { name, policy } = rule;
  if (!NODE_POOL_LABEL.test(name)) throw invalidLabel('node pool', rule, 'dashes, underscores');
  if (!isWord(policy)) throw invalidPolicy('node pool', rule, ` for '${name}'`);
  checkCapabilities('node pool', rule, NODE_POOL_WORDS, ` for '${name}'`);
  return { ...rule, capabilities: expandCapabilities(NODE_POOL, policy, rule.capabilities) };
}

function checkHostVolume(rule: LabelledRule): LabelledRule {
  const { name, policy } = rule;
  if (!NAMESPACE_LABEL.test(name)) throw invalidLabel('host volume', rule);
  if (!isWord(policy)) throw invalidPolicy('host volume', rule, ` for '${name}'`);
  checkCapabilities('host volume', rule, HOST_VOLUME_WORDS, ` for '${name}'`);
  return { ...rule, capabilities: expandCapabilities(HOST_VOLUME, policy, rule.capabilities) };
}

/** Checks kinds that have only a policy word, which is therefore required. */
function checkLevel(kind: string, rule: LevelRule | undefined, known = words.LEVEL_WORDS): void {
  if (rule !== undefined && !known.has(rule.policy)) throw invalidPolicy(kind, rule, '', known);
}

function checkOperator(rule: CapabilityRule | undefined): CapabilityRule | undefined {
  if (rule === undefined) return undefined;
  if (!isWord(rule.policy)) throw invalidPolicy('operator', rule);
  checkCapabilities('operator', rule, words.OPERATOR_CAPABILITIES);
  return { ...rule, capabilities: words.expandShorthand(rule.policy, rule.capabilities, words.OPERATOR_SHORTHANDS) };
}

function checkSentinel(rule: CapabilityRule | undefined): CapabilityRule | undefined {
  if (rule === undefined) return undefined;
  if (!isWord(rule.policy)) throw invalidPolicy('sentinel', rule);
  checkCapabilities('sentinel', rule, words.SENTINEL_CAPABILITIES);
  return { ...rule, capabilities: words.expandShorthand(rule.policy, rule.capabilities, words.SENTINEL_SHORTHANDS) };
}

// Each message begins as Nomad's does, because clients may match that. The valid values take the place of Nomad's dump
// of a Go structure.

const choiceOf = (known: ReadonlySet<string>): string => [...known].map(goQuote).join(', ');

/** @param subject - the rule, such as ` for 'default'` */
const invalidPolicy = (kind: string, { policy, at }: LevelRule, subject = '', known = words.LEVEL_WORDS): Error =>
  policyInvalid(`Invalid ${kind} policy '${policy}'${subject}: the policy must be one of ${choiceOf(known)}`, at);

/** @throws ACL_POLICY_INVALID for the first capability that is not in the vocabulary */
function checkCapabilities(
  kind: string,
  { capabilities, at }: Pick<CapabilityRule, 'capabilities' | 'at'>,
  known: ReadonlySet<string>,
  subject = '',
): void {
  const word = capabilities?.find((each) => !known.has(each));
  if (word === undefined) return;
  throw policyInvalid(
    `Invalid ${kind} capability '${word}'${subject}: a capability must be one of ${choiceOf(known)}`,
    at,
  );
}

const invalidLabel = (kind: string, { name, at }: LabelledRule, marks = 'dashes'): Error =>
  policyInvalid(`Invalid ${kind} name '${name}': a name has 1 to 128 letters, digits, ${marks} and asterisks`, at);
