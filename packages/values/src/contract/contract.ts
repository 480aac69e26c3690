import { encodingProblem, jsonProblem } from '../json/json-problem.js';
import { similarWord } from '../text/similar-word.js';
import { isObject } from '../types/is-object.js';
import { kindOf } from '../types/kind-of.js';
import { inside, violation, type Place } from './place.js';
import { viewOf } from './view.js';

/**
 * Checks at run time what a type checks at compile time, for code that was written without types.
 * @returns the value, or a view of it whose methods check their results
 * @throws CONTRIBUTION_INVALID, which shows the kind of a wrong value but not the value, because it may be a secret
 */
export type Contract = (value: unknown, at: Place) => unknown;

/** One contract for each member of a type, so that a new member cannot be forgotten. */
type Members<T> = Readonly<Record<keyof T, Contract>>;

/** @param expected - completes "must be" */
export const wrongKind = (expected: string, value: unknown, at: Place): Error =>
  violation(at, `must be ${expected}, but is ${kindOf(value)}`);

export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';

/** @param expected - completes "must be" */
export const valid =
  (expected: string, test: (value: unknown) => boolean): Contract =>
  (value, at) => {
    if (test(value)) return value;
    throw wrongKind(expected, value, at);
  };

export const anything: Contract = (value) => value;
export const text: Contract = valid('a string', (value) => typeof value === 'string');
export const flag: Contract = valid('a boolean', (value) => typeof value === 'boolean');
export const number: Contract = valid('a number', (value) => typeof value === 'number' && !Number.isNaN(value));

/** A function whose result is not used, or is checked by its caller. */
export const callable: Contract = valid('a function', (value) => typeof value === 'function');

export const oneOf = (...allowed: readonly unknown[]): Contract =>
  valid(`one of ${allowed.map((each) => JSON.stringify(each)).join(', ')}`, (value) => allowed.includes(value));

export const optional =
  (contract: Contract): Contract =>
  (value, at) =>
    value === undefined ? value : contract(value, at);

/** For unions: chooses the contract by the value. */
export const depending =
  (choose: (value: unknown) => Contract): Contract =>
  (value, at) =>
    choose(value)(value, at);

/** Plain data, which is the same after it has been stored as JSON. */
export const storable: Contract = (value, at) => {
  const found = jsonProblem(value);
  if (found === undefined) return value;
  throw violation({ ...at, path: at.path + found.path }, `cannot be stored as JSON, because it is ${found.kind}`);
};

/** A value of which `encodeJson` loses nothing. Unlike a stored one, it need not be read back as it is. */
export const encodable: Contract = (value, at) => {
  const found = encodingProblem(value);
  if (found === undefined) return value;
  throw violation({ ...at, path: at.path + found.path }, `cannot be sent as JSON, because it is ${found.kind}`);
};

export const list =
  (item: Contract): Contract =>
  (value, at) => {
    if (!Array.isArray(value)) throw wrongKind('an array', value, at);
    const items: readonly unknown[] = value;
    const checked = Array.from(items, (each, index) => item(each, inside(at, `[${index}]`)));
    return checked.every((each, index) => each === items[index]) ? items : checked;
  };

/** An object with any keys. */
export const record =
  (item: Contract): Contract =>
  (value, at) => {
    if (!isObject(value) || Symbol.iterator in value || isThenable(value)) throw wrongKind('an object', value, at);
    return checkMembers(value, Object.fromEntries(Object.keys(value).map((key) => [key, item])), at);
  };

interface ObjectOptions {
  /** Whether all other keys are mistakes, for objects in which a misplaced one would do harm. */
  readonly exact?: boolean;
}

/**
 * An object with these members. It may have others, as TypeScript allows, unless one looks like a misspelling of an absent
 * member and would fit there. One whose value is 0 is taken for a counter. An instance of a class may have any fields.
 */
export function object<T = Record<string, unknown>>(
  members: Members<NoInfer<T>>,
  { exact = false }: ObjectOptions = {},
): Contract {
  const known: Readonly<Record<string, Contract>> = members;
  return (value, at) => {
    // A class with static members, or a function with properties, has the type of an object too.
    const hasMembers = typeof value === 'function' && Object.keys(known).some((key) => key !== 'name' && key in value);
    if (!hasMembers && (!isObject(value) || isThenable(value))) throw wrongKind('an object', value, at);
    const fields = value as Readonly<Record<string, unknown>>;
    const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(fields) ?? Object.prototype) === null;
    for (const key of isPlain ? Object.keys(fields) : []) {
      if (Object.hasOwn(known, key)) continue;
      const absent = Object.keys(known).filter((name) => !(name in fields));
      const similar = similarWord(key, absent);
      if (!exact && (similar === undefined || fields[key] === 0 || !fits(known[similar], fields[key], at))) continue;
      const guess = similar === undefined ? '' : `; did you mean ${similar}?`;
      const otherwise = similar === undefined ? '; remove it' : ' If not, remove it';
      const remedy = exact ? otherwise : ` If not, rename it, or set ${similar} too, if only to undefined`;
      throw violation(at, `has the unknown member ${key}${guess}${remedy}`);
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

function fits(contract: Contract | undefined, value: unknown, at: Place): boolean {
  try {
    return contract !== anything && contract?.(value, at) !== undefined;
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
