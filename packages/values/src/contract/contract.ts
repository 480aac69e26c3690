import { encodingProblem, jsonProblem } from '../json/json-problem.js';
import { similarWord } from '../text/similar-word.js';
import { isObject } from '../types/is-object.js';
import { kindOf } from '../types/kind-of.js';
import { inside, mistake, strictly, violation, type Place } from './place.js';
import { viewOf } from './view.js';

/**
 * Checks at run time what a type checks at compile time, for code that was written without types. Outside of strict mode,
 * it reports a mistake and passes the value on, because such code may have worked before there were checks.
 * @returns the value, or a view of it whose methods check their results
 * @throws CONTRIBUTION_INVALID, which shows the kind of a wrong value but not the value, because it may be a secret
 */
export type Contract = (value: unknown, at: Place) => unknown;

/** One contract for each member of a type, so that a new member cannot be forgotten. */
type Members<T> = Readonly<Record<keyof T, Contract>>;

const mustBe = (expected: string, value: unknown): string => `must be ${expected}, but is ${kindOf(value)}`;

export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';

/** @param expected - completes "must be" */
export const valid =
  (expected: string, test: (value: unknown) => boolean): Contract =>
  (value, at) => {
    if (test(value)) return value;
    mistake(at, mustBe(expected, value));
    return at.role === 'optional' ? (value ?? undefined) : value;
  };

/**
 * Reports a value that lacks the expected structure.
 * @param empty - what `null` and `undefined` mean, if there is such a value
 * @returns what stands in for it
 * @throws also outside of strict mode for the result of a method that no caller could have used
 */
export function misshapen(expected: string, value: unknown, at: Place, empty?: object): unknown {
  const isPrimitive = Object(value) !== value;
  const standIn = value ?? empty;
  if (at.role === 'result' && Object(standIn) !== standIn) throw violation(at, mustBe(expected, value));
  mistake(at, mustBe(expected, value));
  return at.role === 'optional' && isPrimitive ? undefined : standIn;
}

export const anything: Contract = (value) => value;
export const text: Contract = valid('a string', (value) => typeof value === 'string');
export const flag: Contract = valid('a boolean', (value) => typeof value === 'boolean');
export const number: Contract = valid('a number', (value) => typeof value === 'number' && !Number.isNaN(value));

/** A function whose result is not used, or is checked by its caller. One that is missing fails only when it is called. */
export const callable: Contract = (value, at) => {
  if (typeof value === 'function') return value;
  const problem = mustBe('a function', value);
  mistake(at, problem);
  if (at.role === 'optional') return undefined;
  return (): never => {
    throw violation(at, problem);
  };
};

export const oneOf = (...allowed: readonly unknown[]): Contract =>
  valid(`one of ${allowed.map((each) => JSON.stringify(each)).join(', ')}`, (value) => allowed.includes(value));

export const optional =
  (contract: Contract): Contract =>
  (value, at) =>
    value === undefined ? value : contract(value, { ...at, role: 'optional' });

/** An optional member whose name older code may use for something else. One of another type counts as absent. */
export const newer =
  (contract: Contract): Contract =>
  (value, at) => {
    if (value === undefined) return value;
    if (at.tolerate === undefined || fits(contract, value, at)) return contract(value, at);
    mistake(at, 'is ignored, because it does not have the type of the member of that name');
    return undefined;
  };

/** A contract that is always strict, because a mistake could widen access. */
export const enforced =
  (contract: Contract): Contract =>
  (value, at) =>
    contract(value, strictly(at));

/** For unions: chooses the contract by the value. */
export const depending =
  (choose: (value: unknown) => Contract): Contract =>
  (value, at) =>
    choose(value)(value, at);

/** Plain data, which is the same after it has been stored as JSON. What JSON cannot write at all is always refused. */
export const storable: Contract = (value, at) => {
  const found = jsonProblem(value);
  if (found === undefined) return value;
  const isTolerated = at.tolerate !== undefined && isWritable(value);
  const verb = isTolerated ? 'changes when it is' : 'cannot be';
  mistake(isTolerated ? at : strictly(at), `${verb} stored as JSON, because it is ${found.kind}`, found.path);
  return value;
};

function isWritable(value: unknown): boolean {
  try {
    JSON.stringify(value);
    return true;
  } catch {
    return false;
  }
}

/** A value of which `encodeJson` loses nothing. Unlike a stored one, it need not be read back as it is. */
export const encodable: Contract = (value, at) => {
  const found = encodingProblem(value);
  if (found === undefined) return value;
  const isTolerated = at.tolerate !== undefined && found.isCycle !== true;
  const verb = isTolerated ? 'is lost when it is' : 'cannot be';
  mistake(isTolerated ? at : strictly(at), `${verb} sent as JSON, because it is ${found.kind}`, found.path);
  return value;
};

export const list =
  (item: Contract): Contract =>
  (value, at) => {
    if (!Array.isArray(value)) return misshapen('an array', value, at, []);
    const items: readonly unknown[] = value;
    const checked = Array.from(items, (each, index) => item(each, inside(at, `[${index}]`)));
    return checked.every((each, index) => each === items[index]) ? items : checked;
  };

/** An object with any keys. */
export const record =
  (item: Contract): Contract =>
  (value, at) => {
    if (!isObject(value) || Symbol.iterator in value || isThenable(value)) return misshapen('an object', value, at, {});
    return checkMembers(value, Object.fromEntries(Object.keys(value).map((key) => [key, item])), at);
  };

interface ObjectOptions {
  /** Whether all other keys are mistakes, for objects in which a misplaced one would do harm. */
  readonly exact?: boolean;
  /** Whether ignoring an unknown key could widen access, so that it is always refused. */
  readonly isHarmful?: (key: string, similar: string | undefined) => boolean;
}

/**
 * An object with these members. It may have others, as TypeScript allows, unless one looks like a misspelling of an absent
 * member and would fit there. One whose value is 0 is taken for a counter. An instance of a class may have any fields.
 */
export function object<T = Record<string, unknown>>(
  members: Members<NoInfer<T>>,
  { exact = false, isHarmful }: ObjectOptions = {},
): Contract {
  const known: Readonly<Record<string, Contract>> = members;
  return (value, at) => {
    // A class with static members, or a function with properties, has the type of an object too.
    const hasMembers = typeof value === 'function' && Object.keys(known).some((key) => key !== 'name' && key in value);
    if (!hasMembers && (!isObject(value) || isThenable(value))) return misshapen('an object', value, at);
    const fields = value as Readonly<Record<string, unknown>>;
    const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(fields) ?? Object.prototype) === null;
    for (const key of isPlain ? Object.keys(fields) : []) {
      if (Object.hasOwn(known, key)) continue;
      const absent = Object.keys(known).filter((name) => !(name in fields));
      const similar = similarWord(key, absent);
      if (!exact && (similar === undefined || fields[key] === 0 || !fits(known[similar], fields[key], at))) continue;
      const guess = similar === undefined ? '' : `; did you mean ${similar}?`;
      const remedy = exact ? '' : ` If not, rename it, or set ${similar} too, if only to undefined`;
      const place = isHarmful?.(key, similar) === true ? strictly(at) : at;
      mistake(place, `has the unknown member ${key}${guess}${remedy}`);
    }
    return checkMembers(fields, known, at);
  };
}

/** A union of objects that the member `key` tells apart. */
export function variant(key: string, kinds: Readonly<Record<string, Readonly<Record<string, Contract>>>>): Contract {
  const unknown = object({ [key]: oneOf(...Object.keys(kinds)) });
  const known = new Map(Object.entries(kinds).map(([kind, members]) => [kind, object({ [key]: text, ...members })]));
  return depending((value) => known.get(Reflect.get(Object(value), key)) ?? unknown);
}

function fits(contract: Contract | undefined, value: unknown, { subject, path }: Place): boolean {
  try {
    return contract !== anything && contract?.(value, { subject, path }) !== undefined;
  } catch {
    return false;
  }
}

function checkMembers(value: object, members: Readonly<Record<string, Contract>>, at: Place): object {
  let replaced: Map<PropertyKey, unknown> | undefined;
  for (const [key, contract] of Object.entries(members)) {
    const member: unknown = Reflect.get(value, key);
    const checked = contract(member, inside(at, key));
    if (!Object.is(checked, member)) (replaced ??= new Map()).set(key, checked);
  }
  return replaced === undefined ? value : viewOf(value, replaced);
}
