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
  checkLevel('agent', 'AgentPolicy', rules.agent);
  checkLevel('node', 'NodePolicy', rules.node);
  const operator = checkOperator(rules.operator);
  const sentinel = checkSentinel(rules.sentinel);
  checkLevel('quota', 'QuotaPolicy', rules.quota);
  checkLevel('plugin', 'PluginPolicy', rules.plugin, words.PLUGIN_WORDS);
  return { ...rules, namespaces, nodePools, hostVolumes, operator, sentinel };
}

const isWord = (word: string): boolean => word === '' || words.LEVEL_WORDS.has(word);

/** The first word of a list that is not in the vocabulary. */
const foreign = (list: readonly string[] | undefined, known: ReadonlySet<string>): string | undefined =>
  list?.find((word) => !known.has(word));

function checkNamespace(rule: NamespaceRule): NamespaceRule {
  const { name, policy, at } = rule;
  if (!NAMESPACE_LABEL.test(name)) throw policyInvalid(`Invalid namespace name: ${dumpNamespace(rule)}`, at);
  if (!isWord(policy)) throw policyInvalid(`Invalid namespace policy: ${dumpNamespace(rule)}`, at);
  const word = foreign(rule.capabilities, words.NAMESPACE_CAPABILITIES);
  if (word !== undefined) throw policyInvalid(`Invalid namespace capability '${word}': ${dumpNamespace(rule)}`, at);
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
    const word = foreign(rule.capabilities, words.VARIABLE_CAPABILITIES);
    if (word !== undefined)
      throw policyInvalid(`Invalid variable capability '${word}' in namespace ${namespace}`, rule.at);
    return { ...rule, capabilities: words.expandVariableCapabilities(rule.capabilities) };
  });
}

function checkNodePool(rule: LabelledRule): LabelledRule {
  const { name, policy, at } = rule;
  if (!NODE_POOL_LABEL.test(name)) throw policyInvalid(`Invalid node pool name '${name}'`, at);
  if (!isWord(policy)) throw policyInvalid(`Invalid node pool policy '${policy}' for '${name}'`, at);
  const word = foreign(rule.capabilities, NODE_POOL_WORDS);
  if (word !== undefined) throw policyInvalid(`Invalid node pool capability '${word}' for '${name}'`, at);
  return { ...rule, capabilities: expandCapabilities(NODE_POOL, policy, rule.capabilities) };
}

function checkHostVolume(rule: LabelledRule): LabelledRule {
  const { name, policy, at } = rule;
  if (!NAMESPACE_LABEL.test(name)) throw policyInvalid(`Invalid host volume name: ${dumpHostVolume(rule)}`, at);
  if (!isWord(policy)) throw policyInvalid(`Invalid host volume policy: ${dumpHostVolume(rule)}`, at);
  const word = foreign(rule.capabilities, HOST_VOLUME_WORDS);
  if (word !== undefined) throw policyInvalid(`Invalid host volume capability '${word}': ${dumpHostVolume(rule)}`, at);
  return { ...rule, capabilities: expandCapabilities(HOST_VOLUME, policy, rule.capabilities) };
}

/** Checks kinds that have only a policy word, which is therefore required. */
function checkLevel(
  kind: string,
  type: Parameters<typeof dumpLevel>[0],
  rule: LevelRule | undefined,
  known: ReadonlySet<string> = words.LEVEL_WORDS,
): void {
  if (rule !== undefined && !known.has(rule.policy))
    throw policyInvalid(`Invalid ${kind} policy: ${dumpLevel(type, rule)}`, rule.at);
}

function checkOperator(rule: CapabilityRule | undefined): CapabilityRule | undefined {
  if (rule === undefined) return undefined;
  if (!isWord(rule.policy))
    throw policyInvalid(`Invalid operator policy: ${dumpCapabilities('OperatorPolicy', rule)}`, rule.at);
  const word = foreign(rule.capabilities, words.OPERATOR_CAPABILITIES);
  if (word !== undefined) throw policyInvalid(`Invalid operator capability '${word}'`, rule.at);
  return { ...rule, capabilities: words.expandShorthand(rule.policy, rule.capabilities, words.OPERATOR_SHORTHANDS) };
}

function checkSentinel(rule: CapabilityRule | undefined): CapabilityRule | undefined {
  if (rule === undefined) return undefined;
  if (!isWord(rule.policy))
    throw policyInvalid(`Invalid sentinel policy: ${dumpCapabilities('SentinelPolicy', rule)}`, rule.at);
  const word = foreign(rule.capabilities, words.SENTINEL_CAPABILITIES);
  if (word !== undefined) throw policyInvalid(`Invalid sentinel capability '${word}'`, rule.at);
  return { ...rule, capabilities: words.expandShorthand(rule.policy, rule.capabilities, words.SENTINEL_SHORTHANDS) };
}

// Nomad: its messages show the offending rule as Go prints a struct (`%#v`).

const list = (words: readonly string[] | undefined): string =>
  words === undefined ? '[]string(nil)' : `[]string{${words.map(goQuote).join(', ')}}`;

const struct = (type: string, fields: Readonly<Record<string, string>>): string =>
  `&acl.${type}{${Object.entries(fields)
    .map(([name, value]) => `${name}:${value}`)
    .join(', ')}}`;

const coarse = ({ policy, capabilities }: CapabilityRule) => ({
  Policy: goQuote(policy),
  Capabilities: list(capabilities),
});

function dumpNamespace(rule: NamespaceRule): string {
  // Go prints an address if variables are set, which no client can match on.
  const variables = rule.variables === undefined ? '(nil)' : '(0xc000000000)';
  return struct('NamespacePolicy', {
    Name: goQuote(rule.name),
    ...coarse(rule),
    Variables: `(*acl.VariablesPolicy)${variables}`,
  });
}

function dumpHostVolume(rule: LabelledRule): string {
  return struct('HostVolumePolicy', { Name: goQuote(rule.name), ...coarse(rule) });
}

function dumpCapabilities(type: 'OperatorPolicy' | 'SentinelPolicy', rule: CapabilityRule): string {
  return struct(type, coarse(rule));
}

function dumpLevel(type: 'AgentPolicy' | 'NodePolicy' | 'QuotaPolicy' | 'PluginPolicy', { policy }: LevelRule): string {
  return struct(type, { Policy: goQuote(policy) });
}
