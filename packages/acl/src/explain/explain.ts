import { needsExactRule } from '@steppe/domain/internal';
import { allows, type AclCheck, type PlainCheckName, type ResourceCheck } from '../decision/checks.js';
import { contentOf } from '../decision/compile-acl.js';
import { CompiledAcl, variableLabel, type AclContent } from '../decision/compiled-acl.js';
import { resourceTable } from '../decision/resource-table.js';
import type { TableEntry } from '../decision/rule-table.js';
import { parsePolicy } from '../language/parse-policy.js';
import type { PolicyRules } from '../language/policy-rules.js';
import { storedResourceRules } from '../language/stored-resource-rules.js';
import { explainResource } from './explain-resource.js';
import { explanationOf, labelMatter, type Explanation, type Matter, type NamedPolicy } from './explanation.js';
import { capabilityGrant, labelledGrants, levelGrant, variableGrants } from './grants.js';
import { locateRules, type LocatedRule, type RuleKind } from './located-rule.js';

interface Subject {
  readonly content: AclContent;
  readonly located: readonly LocatedRule[];
  readonly isAllowed: boolean;
}

/**
 * Explains why a set of policies allows or denies a check, and what would change a denial.
 * @throws ACL_POLICY_INVALID for a policy that cannot be parsed
 */
export function explain(policies: readonly NamedPolicy[], ask: AclCheck): Explanation {
  if (ask.check === 'ResourceOp') return explainAdded(policies, ask);
  const parsed = policies.map(({ name, rules }) => ({ name, rules: parsePolicy(rules) }));
  const content = contentOf(parsed.map(({ rules }) => rules));
  const isAllowed = allows(new CompiledAcl(content), ask);
  const located = parsed.flatMap(({ name, rules }) => locateRules(name, rules));
  const matter = withPatternLimit(matterOf(ask, { content, located, isAllowed }), ask, isAllowed);
  const grant = isAllowed || matter.obstacles.length > 0 ? undefined : workingGrant(matter.grants, parsed, ask);
  return explanationOf(matter, isAllowed, grant, grant === undefined ? [] : hiddenBy(grant, parsed, ask, located));
}

/** Gives the reason if the deciding rule lists the capability, and still does not grant it. */
function withPatternLimit(matter: Matter, ask: AclCheck, isAllowed: boolean): Matter {
  const { rules, missing = '' } = matter;
  const isListed = rules.some(({ capabilities }) => capabilities.includes(missing));
  if (isAllowed || !isListed || !('namespace' in ask) || !needsExactRule(ask.namespace, missing)) return matter;
  return { ...matter, because: `in the namespace ${ask.namespace}, a pattern grants only list-jobs and read-job` };
}

function explainAdded(policies: readonly NamedPolicy[], ask: ResourceCheck): Explanation {
  const { resource } = ask;
  const rules = policies.flatMap(({ name, rules: text }) =>
    storedResourceRules(resource, parsePolicy(text, { resources: [resource] }).raw, name),
  );
  const isAllowed = ask.capability !== 'deny' && resourceTable(rules, false).allows(ask.name, ask.capability);
  return explainResource(rules, ask, 'most-specific', isAllowed);
}

/** The rules that decide the check now, but no longer would with the grant. */
function hiddenBy(
  grant: string,
  policies: readonly ParsedPolicy[],
  ask: AclCheck,
  located: readonly LocatedRule[],
): readonly LocatedRule[] {
  const before = contentOf(policies.map(({ rules }) => rules));
  const after = contentOf([...policies.map(({ rules }) => rules), parsePolicy(grant)]);
  const chosen = chosenLabels(after, ask);
  return chosenLabels(before, ask).flatMap(({ kind, label }, n) =>
    chosen[n]?.label === label ? [] : located.filter((rule) => rule.kind === kind && rule.label === label),
  );
}

/** The label that decides for each name that a check mentions. */
function chosenLabels(
  { namespaces, nodePools, hostVolumes, variables }: AclContent,
  ask: AclCheck,
): readonly { readonly kind: RuleKind; readonly label: string | undefined }[] {
  if ('pool' in ask) return [{ kind: 'node_pool', label: nodePools.select(ask.pool)?.label }];
  if ('volume' in ask) return [{ kind: 'host_volume', label: hostVolumes.select(ask.volume)?.label }];
  if (!('namespace' in ask) || ask.namespace === '*') return [];
  const ofNamespace = { kind: 'namespace' as const, label: namespaces.select(ask.namespace)?.label };
  if (ask.check !== 'Var') return [ofNamespace];
  const label = variables.select(variableLabel(ask.namespace, ask.path))?.label;
  return [ofNamespace, { kind: 'path', label }];
}

/** A parsed policy. */
interface ParsedPolicy {
  readonly name: string;
  readonly rules: PolicyRules;
}

/** The first proposed rule that is valid and actually allows the check. */
function workingGrant(grants: readonly string[], policies: readonly ParsedPolicy[], ask: AclCheck): string | undefined {
  return grants.find((text) => {
    try {
      const added = parsePolicy(text, { isStrict: true });
      return allows(new CompiledAcl(contentOf([...policies.map(({ rules }) => rules), added])), ask);
    } catch {
      // No policy may use this word, so there is nothing to propose.
      return false;
    }
  });
}

function matterOf(ask: Exclude<AclCheck, ResourceCheck>, subject: Subject): Matter {
  const { content } = subject;
  switch (ask.check) {
    case 'NsOp':
      return namespaceMatter(ask.namespace, ask.operation, subject);
    case 'NsOpAnyOf': {
      const acl = new CompiledAcl(content);
      const granted = ask.operations.find((operation) => acl.allowNamespaceOperation(ask.namespace, operation));
      return namespaceMatter(ask.namespace, granted ?? ask.operations[0] ?? '', subject);
    }
    case 'Ns':
      return namespaceMatter(ask.namespace, undefined, subject);
    case 'Svc':
      if (ask.isWorkload) return decidedWithoutRule('every workload may read services');
      return namespaceMatter(ask.namespace, 'read-job', subject);
    case 'PoolOp':
      return labelledMatter('node_pool', content.nodePools.select(ask.pool), ask.pool, ask.operation, subject);
    case 'Pool':
      return labelledMatter('node_pool', content.nodePools.select(ask.pool), ask.pool, undefined, subject);
    case 'HvOp':
      return labelledMatter('host_volume', content.hostVolumes.select(ask.volume), ask.volume, ask.operation, subject);
    case 'Hv':
      return labelledMatter('host_volume', content.hostVolumes.select(ask.volume), ask.volume, undefined, subject);
    case 'Var':
      return variableMatter(ask, subject);
    case 'VarSearch':
      return {
        rules: ofKind('path', subject).filter(({ label }) => ask.namespace === '*' || label.startsWith(ask.namespace)),
        missing: 'list',
        grants: variableGrants(ask.namespace, '*', 'list'),
        obstacles: [],
      };
    case 'OperatorOp':
      return capabilityMatter('operator', ask.capability, subject);
    case 'SentinelOp':
      return capabilityMatter('sentinel', ask.capability, subject);
    case 'AgentDebug':
      return levelMatter('agent', ['read', 'write'], subject);
    case 'ClientOp':
      return decidedWithoutRule('no policy grants this; only nodes of that pool may do it');
    default:
      return plainMatter(ask.check, subject);
  }
}

function plainMatter(check: PlainCheckName, subject: Subject): Matter {
  switch (check) {
    case 'PoolSearch':
      return poolSearchMatter(subject);
    case 'AgentRead':
      return levelMatter('agent', ['read', 'write'], subject);
    case 'AgentWrite':
      return levelMatter('agent', ['write'], subject);
    case 'NodeRead':
      return levelMatter('node', ['read', 'write'], subject);
    case 'NodeWrite':
      return levelMatter('node', ['write'], subject);
    case 'OperatorRead':
      return levelMatter('operator', ['read', 'write'], subject);
    case 'OperatorWrite':
      return levelMatter('operator', ['write'], subject);
    case 'QuotaRead':
      return levelMatter('quota', ['read', 'write'], subject);
    case 'QuotaWrite':
      return levelMatter('quota', ['write'], subject);
    case 'PluginRead':
      return levelMatter('plugin', ['read'], subject);
    case 'PluginList':
      return levelMatter('plugin', ['list', 'read'], subject);
    case 'ServerOp':
      return decidedWithoutRule('no policy grants this; only servers may do it');
    case 'Mgmt':
      return decidedWithoutRule('no policy grants this; it requires a management token');
  }
}

const decidedWithoutRule = (because: string): Matter => ({
  rules: [],
  missing: undefined,
  grants: [],
  obstacles: [],
  because,
});

const ofKind = (kind: RuleKind, { located }: Subject): readonly LocatedRule[] =>
  located.filter((rule) => rule.kind === kind);

/** @param operation - `undefined` checks for any right at all */
function namespaceMatter(name: string, operation: string | undefined, subject: Subject): Matter {
  const { namespaces } = subject.content;
  if (name !== '*') return labelledMatter('namespace', namespaces.select(name), name, operation, subject);
  const granting = ofKind('namespace', subject).filter(({ label, capabilities }) => {
    const together = namespaces.entries.find((entry) => entry.label === label)?.capabilities;
    if (operation !== undefined) return together?.has(operation) === true && capabilities.includes(operation);
    return together?.has('deny') !== true && capabilities.length > 0;
  });
  const word = operation ?? ANY_WORD.namespace;
  return { rules: granting, missing: word, grants: grantsFor('namespace', name, word), obstacles: [] };
}

/** The weakest capability of each kind that makes a name usable. */
const ANY_WORD = { namespace: 'list-jobs', node_pool: 'read', host_volume: 'mount-readonly' } as const;

type LabelledKind = keyof typeof ANY_WORD;

/** Checking for the word `deny` asks whether something is denied, so there is nothing to grant. */
const grantsFor = (kind: LabelledKind, name: string, word: string): readonly string[] =>
  word === 'deny' ? [] : labelledGrants(kind, name, word);

function labelledMatter(
  kind: LabelledKind,
  entry: TableEntry | undefined,
  name: string,
  operation: string | undefined,
  subject: Subject,
): Matter {
  const rules = ofKind(kind, subject).filter(({ label }) => label === entry?.label);
  const word = operation ?? ANY_WORD[kind];
  return labelMatter(rules, { operation, missing: word, grants: grantsFor(kind, name, word) }, subject.isAllowed);
}

function variableMatter(ask: AclCheck & { readonly check: 'Var' }, subject: Subject): Matter {
  const { namespace, path, operation, claim } = ask;
  const label = variableLabel(namespace, path);
  const { variables } = subject.content;
  const isOwn =
    claim !== undefined &&
    variables.selectExact(label) === undefined &&
    new CompiledAcl(subject.content).allowVariableOperation(namespace, path, 'list', claim) &&
    variables.selectGlob(label)?.capabilities.has('list') !== true;
  const entry = variables.select(label);
  const rules = isOwn ? [] : ofKind('path', subject).filter((rule) => rule.label === entry?.label);
  return {
    rules: subject.isAllowed ? rules.filter(({ capabilities }) => capabilities.includes(operation)) : rules,
    missing: operation,
    // A deny for a variable does not override what another rule grants for the same path.
    grants: operation === 'deny' ? [] : variableGrants(namespace, path, operation),
    obstacles: [],
    ...(isOwn ? { because: `a workload may read and list its own variables` } : {}),
  };
}

/** @param words - levels that allow the check, weakest first */
function levelMatter(kind: RuleKind, words: readonly string[], subject: Subject): Matter {
  const rules = ofKind(kind, subject);
  const [needed = ''] = words;
  if (subject.isAllowed) {
    const granting = rules.filter(({ word }) => words.includes(word));
    return { rules: granting, missing: undefined, grants: [], obstacles: [] };
  }
  // A deny overrides everything; the plugin level `write` grants nothing, but overrides read and list.
  const stronger = kind === 'plugin' ? ['deny', 'write'] : ['deny'];
  const obstacles = rules.filter(({ word }) => stronger.includes(word));
  return { rules, missing: needed, grants: [levelGrant(kind, needed)], obstacles };
}

function capabilityMatter(kind: 'operator' | 'sentinel', capability: string, subject: Subject): Matter {
  const rules = ofKind(kind, subject);
  if (subject.isAllowed) {
    const byLevel = rules.filter(({ word }) => word === 'write');
    const isByLevel = subject.content[kind] === 'write';
    const listing = rules.filter(({ capabilities }) => capabilities.includes(capability));
    return { rules: isByLevel ? byLevel : listing, missing: undefined, grants: [], obstacles: [] };
  }
  const obstacles = rules.filter(({ capabilities }) => capabilities.includes('deny'));
  const grants = capability === 'deny' ? [] : [capabilityGrant(kind, capability)];
  return { rules, missing: capability, grants, obstacles };
}

function poolSearchMatter(subject: Subject): Matter {
  const rules = ofKind('node_pool', subject);
  const { entries } = subject.content.nodePools;
  const undenied = rules.filter(({ label }) =>
    entries.some((entry) => entry.label === label && !entry.capabilities.has('deny')),
  );
  return {
    rules: subject.isAllowed ? undenied : rules,
    missing: 'node_pool',
    grants: labelledGrants('node_pool', '*', ''),
    obstacles: [],
  };
}
