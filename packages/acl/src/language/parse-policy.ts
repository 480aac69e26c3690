import { compareBytes, isSteppeError, type SteppeError } from '@steppe/values';
import type { Hcl1Entry } from '@steppe/hcl';
import type { Hcl1SyntaxDetail } from '@steppe/hcl/internal';
import { policyInvalid } from '../errors.js';
import { checkRules } from './check-rules.js';
import { decodePolicy, type WrittenRules } from './decode-policy.js';
import { BUILT_IN_KINDS, LABELLED_KINDS, readPolicyDocument, type PolicyDocument } from './policy-document.js';
import type { PolicyRules } from './policy-rules.js';
import { MAX_POLICY_BYTES } from './policy-size.js';
import type { AclResource } from './resource.js';
import { findProblem } from './resource-rules.js';

export interface ParsePolicyOptions {
  /**
   * Rejects everything that Nomad rejects when a policy is written, such as unknown top-level keys. Otherwise they are
   * ignored, as when a stored policy is used. Default false.
   */
  readonly isStrict?: boolean;
  /** Resources whose blocks may appear beside the built-in ones. They are validated if `isStrict` is set. Default: none. */
  readonly resources?: readonly AclResource[];
}

/**
 * Parses the rules of a policy in HCL (version 1) or JSON. An empty text is a policy without rules.
 * @returns immutable rules with expanded shorthands and their line and column
 * @throws ACL_POLICY_INVALID and nothing else; takes time proportional to the length of the text
 */
export function parsePolicy(text: string, { isStrict = false, resources = [] }: ParsePolicyOptions = {}): PolicyRules {
  if (text === '') return NO_RULES;
  const { document, rules } = read(text, isStrict);
  const problem =
    isStrict && resources.length > 0 ? findProblem(resources, document.written, BUILT_IN_KINDS) : undefined;
  if (problem !== undefined)
    throw policyInvalid(`At ${problem.at.line}:${problem.at.column}: ${problem.text}`, problem.at);
  const others = document.entries.filter(({ key }) => !resources.some(({ name }) => name === key));
  if (!hasBuiltInRules(rules) && others.length === document.entries.length)
    throw policyInvalid(`Invalid policy: ${text}`);
  return { ...checkRules(rules, isStrict ? leftoverKeys(others, rules) : []), raw: text };
}

export function hasBuiltInRules(rules: WrittenRules): boolean {
  const { namespaces, nodePools, hostVolumes, agent, node, operator, sentinel, quota, plugin } = rules;
  return (
    namespaces.length + nodePools.length + hostVolumes.length > 0 ||
    [agent, node, operator, sentinel, quota, plugin].some((rule) => rule !== undefined)
  );
}

const NO_RULES: PolicyRules = {
  namespaces: [],
  nodePools: [],
  hostVolumes: [],
  agent: undefined,
  node: undefined,
  operator: undefined,
  sentinel: undefined,
  quota: undefined,
  plugin: undefined,
  raw: '',
};

function read(text: string, isStrict: boolean): { readonly document: PolicyDocument; readonly rules: WrittenRules } {
  const prefix = 'Failed to parse ACL Policy: ';
  if (text.length > MAX_POLICY_BYTES || Buffer.byteLength(text) > MAX_POLICY_BYTES)
    throw policyInvalid(`${prefix}At 1:1: text is longer than ${MAX_POLICY_BYTES} bytes`);
  try {
    const document = readPolicyDocument(text, isStrict);
    return { document, rules: decodePolicy(document) };
  } catch (error) {
    if (!isSteppeError(error, 'HCL_SYNTAX')) throw error;
    const { at, problem } = (error as SteppeError<Hcl1SyntaxDetail>).detail;
    // Differs from Nomad, which prints `At -` for JSON.
    throw policyInvalid(`${prefix}At ${at.line}:${at.column}: ${problem}`, at);
  }
}

/**
 * Top-level keys and labels that no rule accounts for, in byte order: unknown blocks with their labels, second labels, and
 * repeated blocks of kinds that may occur only once.
 */
function leftoverKeys(entries: readonly Hcl1Entry[], rules: WrittenRules): readonly string[] {
  const left = new Map<string, number>();
  const drop = (key: string): void => {
    const count = left.get(key) ?? 0;
    if (count > 0) left.set(key, count - 1);
  };
  for (const key of entries.flatMap((entry) => [entry.key, ...entry.labels])) left.set(key, (left.get(key) ?? 0) + 1);
  for (const kind of BUILT_IN_KINDS) {
    const first = entries.find((entry) => entry.key.toLowerCase() === kind);
    if (first !== undefined) drop(first.key);
  }
  const labelled = { namespace: rules.namespaces, node_pool: rules.nodePools, host_volume: rules.hostVolumes };
  for (const kind of LABELLED_KINDS) {
    labelled[kind].forEach(({ name }, n) => {
      // Nomad: only the first block of a kind may be written in a different case.
      if (n > 0) drop(kind);
      drop(name);
    });
  }
  return [...left].flatMap(([key, count]) => Array.from({ length: count }, () => key)).toSorted(compareBytes);
}
