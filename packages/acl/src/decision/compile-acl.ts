import type { CapabilityRule, LevelRule, PolicyRules } from '../language/policy-rules.js';
import type { Acl } from './acl.js';
import { CompiledAcl, variableLabel, type AclContent, type Level } from './compiled-acl.js';
import { RuleTable, TableBuilder, tableOf, union } from './rule-table.js';

/** Levels from weakest to strongest; an unknown word counts as none. */
const STRENGTH: readonly string[] = ['', 'list', 'read', 'write', 'deny'];

/**
 * Compiles any number of policies into one ACL. Their order never matters: capabilities for the same label add up, a `deny`
 * removes all others, and the strongest level applies (deny, write, read, list).
 */
export function compileAcl(policies: readonly PolicyRules[]): Acl {
  return new CompiledAcl(contentOf(policies));
}

/** Merges the content of the policies. */
export function contentOf(policies: readonly PolicyRules[]): AclContent {
  return {
    ...NOTHING,
    namespaces: tableOf(policies.flatMap(({ namespaces }) => namespaces)),
    nodePools: tableOf(policies.flatMap(({ nodePools }) => nodePools)),
    hostVolumes: tableOf(policies.flatMap(({ hostVolumes }) => hostVolumes)),
    variables: variablesOf(policies),
    texts: policies.map(({ raw }) => raw),
    agent: levelOf(policies.map(({ agent }) => agent)),
    node: levelOf(policies.map(({ node }) => node)),
    operator: levelOf(policies.map(({ operator }) => operator)),
    operatorCapabilities: capabilitiesOf(policies.map(({ operator }) => operator)),
    sentinel: levelOf(policies.map(({ sentinel }) => sentinel)),
    sentinelCapabilities: capabilitiesOf(policies.map(({ sentinel }) => sentinel)),
    quota: levelOf(policies.map(({ quota }) => quota)),
    plugin: levelOf(policies.map(({ plugin }) => plugin)),
  };
}

const NO_RULES = new RuleTable([]);

/** The content of an ACL that grants nothing. */
export const NOTHING: AclContent = {
  bypass: 'none',
  namespaces: NO_RULES,
  nodePools: NO_RULES,
  hostVolumes: NO_RULES,
  variables: NO_RULES,
  texts: [],
  agent: '',
  node: '',
  operator: '',
  operatorCapabilities: new Set(),
  sentinel: '',
  sentinelCapabilities: new Set(),
  quota: '',
  plugin: '',
  client: 'deny',
  clientPool: '',
  server: 'deny',
};

function variablesOf(policies: readonly PolicyRules[]): RuleTable {
  // Nomad: a deny in one rule for a path does not remove what another rule grants, even in a denied namespace.
  const builder = new TableBuilder({ denyWins: false });
  for (const { namespaces } of policies) {
    for (const { name, variables } of namespaces) {
      for (const { path, capabilities } of variables ?? []) builder.add(variableLabel(name, path), capabilities);
    }
  }
  return builder.build();
}

function levelOf(rules: readonly (LevelRule | undefined)[]): Level {
  const strongest = rules.reduce((level, rule) => Math.max(level, STRENGTH.indexOf(rule?.policy ?? '')), 0);
  return STRENGTH[strongest] as Level;
}

function capabilitiesOf(rules: readonly (CapabilityRule | undefined)[]): ReadonlySet<string> {
  return rules.reduce<ReadonlySet<string>>((set, rule) => union(set, rule?.capabilities ?? [], true), new Set());
}
