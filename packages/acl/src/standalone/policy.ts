import { errorMessage, isSteppeError, type SteppeError } from '@steppe/values/browser/internal';
import { parseHcl1, type Hcl1Entry, type Hcl1SyntaxDetail, type Position } from '@steppe/hcl/browser/internal';
import { policyInvalid } from '../errors.js';
import { byteLength, MAX_POLICY_BYTES } from '../language/policy-size.js';
import type { AclResource, ResourceDefinition } from '../language/resource.js';
import { findProblem } from '../language/resource-rules.js';

/** Kinds of resources, by the name of their blocks. */
export type ResourceDefinitions = Readonly<Record<string, ResourceDefinition>>;

export type CapabilityOf<Definition extends ResourceDefinition> = Definition['capabilities'][number];

interface RuleObject<Definition extends ResourceDefinition> {
  readonly capabilities?: readonly (CapabilityOf<Definition> | 'deny')[];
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

/** The name and text of a policy from untyped code. An object becomes indented JSON. @throws ACL_POLICY_INVALID */
export function policyText(policy: unknown): readonly [name: string, text: string] {
  const { name, rules } = Object(policy) as { readonly name?: unknown; readonly rules?: unknown };
  if (typeof name !== 'string') throw policyInvalid('a policy must be an object with a name and rules');
  if (typeof rules === 'string') return [name, rules];
  if (!isRecord(rules)) throw invalid(name, 'rules must be a string or a plain object');
  try {
    return [name, JSON.stringify(rules, plainData, 2)];
  } catch (error) {
    throw invalid(name, errorMessage(error));
  }
}

/**
 * The top-level entries of a policy.
 * @param resources - all that the policy may mention; `undefined` checks only the syntax
 * @throws ACL_POLICY_INVALID
 */
export function readPolicy(
  name: string,
  text: string,
  resources: readonly AclResource[] | undefined,
): readonly Hcl1Entry[] {
  if (byteLength(text) > MAX_POLICY_BYTES) throw invalid(name, `the text is longer than ${MAX_POLICY_BYTES} bytes`);
  const entries = entriesOf(name, text);
  const problem = resources && findProblem(resources, entries);
  if (problem !== undefined) throw invalid(name, problem.text, problem.at);
  return entries;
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
