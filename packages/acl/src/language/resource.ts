import { checkInvalid } from '../errors.js';
import { unknownWord } from './unknown-word.js';
import { expandShorthand } from './vocabulary.js';

/** The capabilities and policies of a kind of resource. `deny` is always available, as a capability and as a policy. */
export interface ResourceDefinition<Capability extends string = string> {
  /** The actions on the resource. */
  readonly capabilities: readonly Capability[];
  /** Shorthands: with `{ read: ['list', 'view'] }`, `policy = "read"` grants these two capabilities. */
  readonly policies?: Readonly<Record<string, readonly NoInfer<Capability>[]>>;
}

/** A kind of resource with the name of its blocks: `invoice` for `invoice "acme-*" { … }`. */
export interface AclResource<Capability extends string = string> extends ResourceDefinition<Capability> {
  readonly name: string;
}

const NAME = /^[a-zA-Z][\w-]{0,63}$/;
const WORD = /^[a-zA-Z][\w.:-]{0,63}$/;
const DENY: readonly string[] = ['deny'];

/** The capabilities that a rule may list. */
export const capabilityWords = ({ capabilities }: ResourceDefinition): readonly string[] => [...capabilities, 'deny'];

/** The values that `policy` may have. */
export const policyWords = ({ policies = {} }: ResourceDefinition): readonly string[] => [
  ...Object.keys(policies),
  'deny',
];

/** The listed capabilities followed by those of the policy word; `undefined` if there are none of either. */
export function expandCapabilities(
  { policies }: ResourceDefinition,
  word: string,
  listed: readonly string[] | undefined,
): readonly string[] | undefined {
  return expandShorthand(word, listed, word === 'deny' ? { deny: DENY } : (policies ?? {}));
}

/** @throws ACL_CHECK_INVALID unless the resource declares the capability */
export function checkCapability({ name, capabilities }: AclResource, capability: string): void {
  if (!capabilities.includes(capability))
    throw checkInvalid(`${name}: ${unknownWord('capability', capability, capabilities)}`);
}

/**
 * Rejects a missing name: it would match `*`, while the application might take it to mean all names, denied ones included.
 * @throws ACL_CHECK_INVALID
 */
export function checkName(resource: AclResource, name: unknown, origin = 'the name'): void {
  if (typeof name !== 'string' || name === '')
    throw checkInvalid(`${resource.name}: ${origin} must be a non-empty string`);
}

/** Validates a definition, which may come from untyped code. @throws a `TypeError` that names the resource */
export function checkResource(resource: AclResource): void {
  const { name, capabilities, policies = {} } = Object(resource) as Readonly<Record<keyof AclResource, unknown>>;
  const problem = nameProblem(name) ?? capabilitiesProblem(capabilities) ?? policiesProblem(policies, resource);
  if (problem !== undefined) throw new TypeError(`invalid ACL resource ${JSON.stringify(name)}: ${problem}`);
}

function nameProblem(name: unknown): string | undefined {
  if (typeof name === 'string' && NAME.test(name)) return undefined;
  return 'the name must start with a letter and have at most 64 letters, digits, "_" and "-"';
}

function wordProblem(what: string, word: unknown): string | undefined {
  if (word === 'deny') return `the ${what} "deny" is built in and cannot be declared`;
  if (typeof word === 'string' && WORD.test(word)) return undefined;
  return `the ${what} ${JSON.stringify(word)} must start with a letter and have at most 64 letters, digits and "_.:-"`;
}

function capabilitiesProblem(capabilities: unknown): string | undefined {
  if (!Array.isArray(capabilities) || capabilities.length === 0) return 'capabilities must be a non-empty list';
  return capabilities.map((word) => wordProblem('capability', word)).find((problem) => problem !== undefined);
}

function policiesProblem(policies: unknown, { capabilities }: AclResource): string | undefined {
  if (typeof policies !== 'object' || policies === null || Array.isArray(policies)) return 'policies must be an object';
  for (const [word, granted] of Object.entries(policies)) {
    const problem = wordProblem('policy', word);
    if (problem !== undefined) return problem;
    if (!Array.isArray(granted)) return `policy "${word}" must be a list of capabilities`;
    const at = granted.findIndex((each) => !capabilities.includes(each as string));
    if (at !== -1) return `policy "${word}": ${unknownWord('capability', granted[at], capabilities)}`;
  }
  return undefined;
}
