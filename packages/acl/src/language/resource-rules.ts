import type { Hcl1Entry, Hcl1Value, Position } from '@steppe/hcl/browser/internal';
import type { LabelledRule } from './policy-rules.js';
import { capabilityWords, expandCapabilities, policyWords, type AclResource } from './resource.js';
import { unknownWord } from './unknown-word.js';

export interface Problem {
  readonly at: Position;
  readonly text: string;
}

/** A block of a declared resource. An invalid one denies its label, since it may have been meant to restrict it. */
export interface ResourceRule extends LabelledRule {
  readonly problem?: Problem;
}

const MAX_LABEL_LENGTH = 256;
const ATTRIBUTES: readonly string[] = ['capabilities', 'policy'];

/** Decodes the blocks of a resource among the top-level entries of a policy in HCL or JSON. Never throws. */
export function resourceRules(resource: AclResource, entries: readonly Hcl1Entry[]): readonly ResourceRule[] {
  // Applications compile rules for each user, and `flatMap` would cost more than the parser.
  const rules: ResourceRule[] = [];
  for (const entry of entries) {
    if (entry.key !== resource.name) continue;
    for (const block of labelledEntries(entry)) {
      for (const body of itemsOf(block.value)) rules.push(ruleOf(resource, block, body));
    }
  }
  return rules;
}

/** The first problem of a policy's blocks of these resources. @param others - further names that are valid at the top */
export function findProblem(
  resources: readonly AclResource[],
  entries: readonly Hcl1Entry[],
  others: readonly string[] = [],
): Problem | undefined {
  for (const entry of entries) {
    const { key, at } = entry;
    if (others.includes(key.toLowerCase())) continue;
    const resource = resources.find(({ name }) => name === key);
    if (resource === undefined)
      return { at, text: unknownWord('resource', key, [...resources.map(({ name }) => name), ...others]) };
    const problem = resourceRules(resource, [entry]).find((rule) => rule.problem !== undefined)?.problem;
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** The blocks of a top-level entry, each with its label as its key; the key is empty if the label is missing. */
function labelledEntries(entry: Hcl1Entry): readonly Hcl1Entry[] {
  const { labels, value, at } = entry;
  if (labels[0] !== undefined) return [{ key: labels[0], labels: labels.slice(1), value, at }];
  const blocks: Hcl1Entry[] = [];
  for (const item of itemsOf(value)) {
    const unlabelled: Hcl1Entry = { key: '', labels, value: item, at };
    // In JSON, the labels are the members of an object.
    if (item.kind === 'object')
      for (const member of item.entries) blocks.push(isAttribute(member) ? unlabelled : member);
    else blocks.push(unlabelled);
  }
  return blocks;
}

const itemsOf = (value: Hcl1Value): readonly Hcl1Value[] =>
  value.kind === 'list' && value.items.length > 0 ? value.items : [value];

const isAttribute = ({ key, value }: Hcl1Entry): boolean =>
  ATTRIBUTES.includes(key) && itemsOf(value).some(({ kind }) => kind !== 'object');

function ruleOf(resource: AclResource, block: Hcl1Entry, body: Hcl1Value): ResourceRule {
  const { key: name, at } = block;
  const content = labelProblem(resource, block) ?? contentOf(resource, body);
  if (!('text' in content)) return { name, at, policy: content.policy, capabilities: content.capabilities };
  const start = name === '' ? resource.name : `${resource.name} ${JSON.stringify(name.slice(0, MAX_LABEL_LENGTH))}`;
  return {
    name,
    at,
    policy: 'deny',
    capabilities: ['deny'],
    problem: { ...content, text: `${start}: ${content.text}` },
  };
}

function labelProblem({ name }: AclResource, { key, labels, at }: Hcl1Entry): Problem | undefined {
  if (key === '' || labels.length > 0) return { at, text: `expected one label, as in ${name} "*" { ... }` };
  if (key.length > MAX_LABEL_LENGTH) return { at, text: `the label is longer than ${MAX_LABEL_LENGTH} characters` };
  return undefined;
}

function contentOf(resource: AclResource, body: Hcl1Value): Pick<LabelledRule, 'policy' | 'capabilities'> | Problem {
  if (body.kind !== 'object') return { at: body.at, text: 'expected a block with capabilities or a policy' };
  let policy: string | undefined;
  let listed: readonly string[] | undefined;
  for (const entry of body.entries) {
    const { key, at } = entry;
    if (!ATTRIBUTES.includes(key)) return { at, text: unknownWord('attribute', key, ATTRIBUTES) };
    if ((key === 'policy' ? policy : listed) !== undefined) return { at, text: `${key} is set twice` };
    const found = key === 'policy' ? policyOf(resource, entry) : capabilitiesOf(resource, entry);
    if ('text' in found) return found;
    if (key === 'policy') policy = found[0];
    else listed = found;
  }
  policy ??= '';
  return { policy, capabilities: expandCapabilities(resource, policy, listed) };
}

function policyOf(resource: AclResource, { value }: Hcl1Entry): readonly string[] | Problem {
  return knownWords('policy', [value], policyWords(resource));
}

function capabilitiesOf(resource: AclResource, { value }: Hcl1Entry): readonly string[] | Problem {
  if (value.kind !== 'list') return { at: value.at, text: 'capabilities must be a list of strings' };
  return knownWords('capability', value.items, capabilityWords(resource));
}

function knownWords(what: string, values: readonly Hcl1Value[], known: readonly string[]): readonly string[] | Problem {
  const words: string[] = [];
  for (const value of values) {
    if (value.kind !== 'string') return { at: value.at, text: `a ${what} must be a string` };
    // The declared string is shared, and compares by identity.
    const word = known[known.indexOf(value.text)];
    if (word === undefined) return { at: value.at, text: unknownWord(what, value.text, known) };
    words.push(word);
  }
  return words;
}
