import { errorMessage, isSteppeError, type SteppeError } from '@steppe/values/browser/internal';
import { parseHcl1, type Hcl1Entry, type Hcl1SyntaxDetail, type Position } from '@steppe/hcl/browser/internal';
import { policyInvalid } from '../errors.js';
import { byteLength, MAX_POLICY_BYTES } from '../language/policy-size.js';
import type { AclResource, ResourceDefinition } from '../language/resource.js';
import { findLostDeny, findProblem, resourceRules, type ResourceRule } from '../language/resource-rules.js';

/** Kinds of resources, by the name of their blocks. */
export type ResourceDefinitions = Readonly<Record<string, ResourceDefinition>>;

export type CapabilityOf<Definition extends ResourceDefinition> = Definition['capabilities'][number];

interface RuleObject<Definition extends ResourceDefinition> {
  readonly capabilities?: readonly (CapabilityOf<Definition> | 'deny' | '*')[];
  /** Capabilities that the rule does not grant, or does not deny. */
  readonly except_capabilities?: readonly CapabilityOf<Definition>[];
  /** Names and patterns to which the rule does not apply. */
  readonly except_names?: readonly string[];
  readonly policy?: ('policies' extends keyof Definition ? keyof NonNullable<Definition['policies']> : never) | 'deny';
}

/** A policy for the resources of `createAcl`. */
export interface Policy<Resources extends ResourceDefinitions = ResourceDefinitions> {
  /** Shown in errors and explanations. */
  readonly name: string;
  /** HCL, JSON, or an object that has the shape of the JSON: `{ invoice: { 'acme-*': { policy: 'read' } } }`. */
  readonly rules:
    | string
    | { readonly [Kind in keyof Resources]?: Readonly<Record<string, RuleObject<Resources[Kind]>>> };
}

export type PolicyText = readonly [name: string, text: string];

/** The name and text of a policy from untyped code. An object becomes indented JSON. @throws ACL_POLICY_INVALID */
export function policyText(policy: unknown): PolicyText {
  const { name, rules } = Object(policy) as { readonly name?: unknown; readonly rules?: unknown };
  if (typeof name !== 'string') throw policyInvalid('a policy must be an object with a name and rules');
  if (typeof rules === 'string') return [name, rules];
  if (!isRecord(rules)) throw invalid(name, 'rules must be a string or a plain object');
  try {
    // A replacer makes the encoder several times slower.
    return [name, JSON.stringify(rules, isLiteral(rules, RULE_DEPTH) ? undefined : plainData, 2)];
  } catch (error) {
    throw invalid(name, errorMessage(error));
  }
}

/**
 * The rules of a policy, for each resource that it mentions.
 * @param isStrict - false refuses only syntax errors, and denies that would be lost
 * @throws ACL_POLICY_INVALID
 */
export function readPolicy(
  [name, text]: PolicyText,
  resources: ReadonlyMap<string, AclResource>,
  isStrict: boolean,
): ReadonlyMap<string, readonly ResourceRule[]> {
  // A UTF-16 unit has at most three bytes.
  if (text.length * 3 > MAX_POLICY_BYTES && byteLength(text) > MAX_POLICY_BYTES)
    throw invalid(name, `the text is longer than ${MAX_POLICY_BYTES} bytes`);
  const entries = entriesOf(name, text);
  const byKind = new Map<string, readonly ResourceRule[]>();
  let isValid = true;
  for (const { key } of entries) {
    if (byKind.has(key)) continue;
    const resource = resources.get(key);
    const rules = resource && resourceRules(resource, entries, name);
    if (rules !== undefined) byKind.set(key, rules);
    isValid &&= rules?.every((rule) => rule.problem === undefined) === true;
  }
  if (isValid) return byKind;
  const problem = isStrict ? findProblem([...resources.values()], entries) : findLostDeny(resources, entries);
  if (problem !== undefined) throw invalid(name, problem.text, problem.at);
  return byKind;
}

function entriesOf(name: string, text: string): readonly Hcl1Entry[] {
  try {
    return parseHcl1(text).entries;
  } catch (error) {
    if (!isSteppeError(error, 'HCL_SYNTAX')) throw error;
    const { at, problem } = (error as SteppeError<Hcl1SyntaxDetail>).detail;
    throw invalid(name, problem, at);
  }
}

const isRecord = (value: unknown): boolean => Object.prototype.toString.call(value) === '[object Object]';

/** The levels of a policy: kinds, labels, attributes and capabilities. */
const RULE_DEPTH = 4;

/** Whether a value has only strings, arrays and object literals, in at most this many levels. */
function isLiteral(value: unknown, depth: number): boolean {
  if (typeof value === 'string' || value === undefined) return true;
  if (depth === 0 || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) return (value as unknown[]).every((item) => isLiteral(item, depth - 1));
  return (
    prototype === Object.prototype && Object.keys(value).every((key) => isLiteral(Reflect.get(value, key), depth - 1))
  );
}

/** Rejects what JSON would silently drop, such as the content of a `Map`, because it might be a deny. */
function plainData(key: string, value: unknown): unknown {
  if (
    typeof value === 'function' ||
    (typeof value === 'object' && value !== null && !Array.isArray(value) && !isRecord(value))
  )
    throw new TypeError(`${JSON.stringify(key)} must be a plain object, a list or a string`);
  return value;
}

function invalid(name: string, problem: string, at?: Position): Error {
  const place = at === undefined ? '' : `, line ${at.line}, column ${at.column}`;
  return policyInvalid(`policy ${JSON.stringify(name)}${place}: ${problem}`, at);
}
