import type { Hcl1Entry, Hcl1Value, Position } from '@steppe/hcl/browser/internal';
import { similarWord } from '@steppe/values/browser/internal';
import { Glob } from '../decision/glob.js';
import type { LabelledRule } from './policy-rules.js';
import { expandCapabilities, policyWords, type AclResource } from './resource.js';
import { unknownWord } from './unknown-word.js';

export interface Problem {
  readonly at: Position;
  readonly text: string;
}

/** A block of a declared resource. An invalid one denies its label, since it may have been meant to restrict it. */
export interface ResourceRule extends LabelledRule {
  /** The name of its policy, if that is known. */
  readonly source: string;
  /** Names and patterns to which the rule does not apply. */
  readonly exceptNames?: readonly string[] | undefined;
  /** Capabilities to which a deny does not apply. A grant simply lacks its `except_capabilities`. */
  readonly spared?: readonly string[] | undefined;
  readonly problem?: Problem;
}

type Attribute = 'capabilities' | 'policy' | 'except_capabilities' | 'except_names';

export const isDeny = ({ capabilities }: Pick<ResourceRule, 'capabilities'>): boolean =>
  capabilities?.includes('deny') === true;

/** The start of a rule in the text: `invoice "acme-*"`. */
export const blockOf = (kind: string, label: string): string =>
  label === '' ? kind : `${kind} ${JSON.stringify(label.slice(0, MAX_LABEL_LENGTH))}`;

const MAX_LABEL_LENGTH = 256;
const ATTRIBUTES: readonly string[] = [
  'capabilities',
  'policy',
  'except_capabilities',
  'except_names',
] satisfies Attribute[];

/** Decodes the blocks of a resource among the top-level entries of a policy in HCL or JSON. Never throws. */
export function resourceRules(
  resource: AclResource,
  entries: readonly Hcl1Entry[],
  source = '',
): readonly ResourceRule[] {
  // Applications compile rules for each user, and `flatMap` would cost more than the parser.
  const rules: ResourceRule[] = [];
  for (const entry of entries) {
    if (entry.key !== resource.name) continue;
    for (const block of labelledEntries(entry)) {
      for (const body of itemsOf(block.value)) rules.push(ruleOf(resource, block, body, source));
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

/** The first deny that lenient reading would drop: in a block without a label, or of a resource whose name seems misspelt. */
export function findLostDeny(
  resources: ReadonlyMap<string, AclResource>,
  entries: readonly Hcl1Entry[],
): Problem | undefined {
  for (const entry of entries) {
    const { key, at, value } = entry;
    if (!mentionsDeny(value)) continue;
    const resource = resources.get(key);
    if (resource !== undefined) {
      const block = labelledEntries(entry).find((each) => each.key === '' && mentionsDeny(each.value));
      if (block !== undefined) return { at: block.at, text: `${key}: a deny needs a label, as in ${key} "*" { ... }` };
    } else if (similarWord(key, resources.keys()) !== undefined) {
      const unknown = unknownWord('resource', key, [...resources.keys()]);
      return { at, text: `${unknown} Its deny cannot be ignored: correct the name, or declare that resource too` };
    }
  }
  return undefined;
}

function mentionsDeny(value: Hcl1Value): boolean {
  if (value.kind === 'object') return value.entries.some((entry) => mentionsDeny(entry.value));
  return value.kind === 'list'
    ? value.items.some(mentionsDeny)
    : value.kind === 'string' && value.text.toLowerCase() === 'deny';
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

function ruleOf(resource: AclResource, block: Hcl1Entry, body: Hcl1Value, source: string): ResourceRule {
  const { key: name, at } = block;
  const content = labelProblem(resource, block) ?? contentOf(resource, name, body);
  if ('text' in content) {
    const problem = { ...content, text: `${blockOf(resource.name, name)}: ${content.text}` };
    return { name, at, source, policy: 'deny', capabilities: ['deny'], problem };
  }
  const { except_capabilities: excepted, except_names: exceptNames } = content;
  const policy = content.policy?.[0] ?? '';
  const capabilities = expandCapabilities(resource, policy, content.capabilities);
  if (excepted === undefined || isDeny({ capabilities }))
    return { name, at, source, policy, capabilities, exceptNames, spared: excepted };
  return {
    name,
    at,
    source,
    policy,
    capabilities: capabilities?.filter((word) => !excepted.includes(word)),
    exceptNames,
    spared: undefined,
  };
}

function labelProblem({ name }: AclResource, { key, labels, at }: Hcl1Entry): Problem | undefined {
  if (key === '' || labels.length > 0) return { at, text: `expected one label, as in ${name} "*" { ... }` };
  if (key.length > MAX_LABEL_LENGTH) return { at, text: `the label is longer than ${MAX_LABEL_LENGTH} characters` };
  return undefined;
}

type Content = Partial<Record<Attribute, readonly string[]>>;

function contentOf(resource: AclResource, label: string, body: Hcl1Value): Content | Problem {
  if (body.kind !== 'object') return { at: body.at, text: 'expected a block with capabilities or a policy' };
  const content: Content = {};
  for (const { key, at, value } of body.entries) {
    const attribute = ATTRIBUTES[ATTRIBUTES.indexOf(key)] as Attribute | undefined;
    if (attribute === undefined) return { at, text: unknownWord('attribute', key, ATTRIBUTES) };
    if (content[attribute] !== undefined) return { at, text: `${key} is set twice` };
    const found = wordsOf(resource, label, attribute, value);
    if ('text' in found) return found;
    content[attribute] = found;
  }
  if ((content.capabilities ?? content.policy) === undefined && body.entries.length > 0)
    return { at: body.at, text: 'an exception needs a policy or capabilities, such as capabilities = ["*"]' };
  return content;
}

function wordsOf(
  resource: AclResource,
  label: string,
  attribute: Attribute,
  value: Hcl1Value,
): readonly string[] | Problem {
  if (attribute === 'policy') return knownWords('policy', [value], policyWords(resource));
  if (value.kind !== 'list') return { at: value.at, text: `${attribute} must be a list of strings` };
  if (attribute === 'except_names') return exceptedNames(label, value);
  if (attribute === 'except_capabilities') return knownWords('capability', value.items, resource.capabilities);
  const words = knownWords('capability', value.items, [...resource.capabilities, 'deny', '*']);
  if ('text' in words || !words.includes('*')) return words;
  return words.includes('deny') ? ['deny'] : resource.capabilities;
}

/** An exception that cannot take effect is refused, because it is most likely misspelt. */
function exceptedNames(
  label: string,
  { at: start, items }: Extract<Hcl1Value, { kind: 'list' }>,
): readonly string[] | Problem {
  if (!Glob.isGlob(label)) return { at: start, text: 'except_names needs a label with "*"' };
  const glob = new Glob(label);
  const names: string[] = [];
  for (const item of items) {
    const { at } = item;
    if (item.kind !== 'string' || item.text === '' || item.text.length > MAX_LABEL_LENGTH)
      return { at, text: `an excepted name must be a string of 1 to ${MAX_LABEL_LENGTH} characters` };
    if (!(Glob.isGlob(item.text) ? glob.overlaps(new Glob(item.text)) : glob.matches(item.text)))
      return { at, text: `the exception ${JSON.stringify(item.text)} matches none of the label's names` };
    names.push(item.text);
  }
  return names;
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
