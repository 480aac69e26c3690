import { errorMessage, SteppeError } from '../errors/steppe-error.js';
import { encodingProblem, jsonProblem } from '../json/json-problem.js';
import { similarWord } from '../text/similar-word.js';
import { isObject } from '../types/is-object.js';
import { kindOf } from '../types/kind-of.js';
import { viewOf } from './view.js';

/** Where a value was found. */
export interface Place {
  /** Such as `extension "acme": HealthCheck "disk"`. */
  readonly subject: string;
  /** From the subject to the value, such as `check().ok`. */
  readonly path: string;
}

/**
 * Checks at run time what a type checks at compile time, for code that was written without types.
 * @returns the value, or a view of it whose methods check their results
 * @throws CONTRIBUTION_INVALID, which shows the kind of a wrong value but not the value, because it may be a secret
 */
export type Contract = (value: unknown, at: Place) => unknown;

/** One contract for each member of a type, so that a new member cannot be forgotten. */
type Members<T> = Readonly<Record<keyof T, Contract>>;

type Callable = (...args: unknown[]) => unknown;

export function violation({ subject, path }: Place, problem: string, options?: { readonly cause: unknown }): Error {
  const message = `${subject}${path === '' ? '' : `: ${path}`} ${problem}`;
  return new SteppeError({ code: 'CONTRIBUTION_INVALID' }, message, options);
}

export const inside = ({ subject, path }: Place, step: string): Place => ({
  subject,
  path: path === '' || /^[[(]/.test(step) ? path + step : `${path}.${step}`,
});

/** @param expected - completes "must be" */
export const valid =
  (expected: string, test: (value: unknown) => boolean): Contract =>
  (value, at) => {
    if (test(value)) return value;
    throw violation(at, `must be ${expected}, but is ${kindOf(value)}`);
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

const array = valid('an array', Array.isArray);

export const list =
  (item: Contract): Contract =>
  (value, at) => {
    const items = array(value, at) as readonly unknown[];
    const checked = Array.from(items, (each, index) => item(each, inside(at, `[${index}]`)));
    return checked.every((each, index) => each === items[index]) ? items : checked;
  };

const fieldsOnly = valid('an object', (value) => isObject(value) && !(Symbol.iterator in value) && !isThenable(value));

/** An object with any keys. */
export const record =
  (item: Contract): Contract =>
  (value, at) => {
    const keys = Object.keys(fieldsOnly(value, at) as object);
    return checkMembers(value as object, Object.fromEntries(keys.map((key) => [key, item])), at);
  };

const objectLike = valid('an object', (value) => isObject(value) && !isThenable(value));

/**
 * An object with these members. It may have others, as TypeScript allows, unless one looks like a misspelling of an absent
 * member and would fit there. One whose value is 0 is taken for a counter.
 * @param options - `exact` refuses all other keys, for objects in which a misplaced one would do harm. An instance of a
 * class may always have more fields.
 */
export function object<T = Record<string, unknown>>(members: Members<NoInfer<T>>, { exact = false } = {}): Contract {
  const known: Readonly<Record<string, Contract>> = members;
  return (value, at) => {
    // A class with static members, or a function with properties, has the type of an object too.
    const hasMembers = typeof value === 'function' && Object.keys(known).some((key) => key !== 'name' && key in value);
    const fields = (hasMembers ? value : objectLike(value, at)) as Readonly<Record<string, unknown>>;
    const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(fields) ?? Object.prototype) === null;
    for (const key of isPlain ? Object.keys(fields) : []) {
      if (Object.hasOwn(known, key)) continue;
      const absent = Object.keys(known).filter((name) => !(name in fields));
      const similar = similarWord(key, absent);
      if (!exact && (similar === undefined || fields[key] === 0 || !fits(known[similar], fields[key], at))) continue;
      const guess = similar === undefined ? '' : `; did you mean ${similar}?`;
      const remedy = exact ? '' : ` If not, rename it, or set ${similar} too, if only to undefined`;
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

/** Where a contribution is checked. @param origin - such as `extension "acme"` */
export function placeOf(origin: string, point: string, contribution: unknown): Place {
  const name: unknown = isObject(contribution) ? contribution['name'] : undefined;
  return { subject: `${origin}: ${point}${typeof name === 'string' ? ` "${name}"` : ''}`, path: '' };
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

const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';

/** A function whose calls go through `around`. */
export const intercepted =
  (around: (call: Callable, args: readonly unknown[], at: Place) => unknown): Contract =>
  (value, at) => {
    const method = callable(value, at) as Callable;
    const called = inside(at, '()');
    return function (this: unknown, ...args: unknown[]): unknown {
      return around((...given) => method.apply(this, given), args, called);
    };
  };

/** The result of a synchronous method. */
export const immediate =
  (result: Contract): Contract =>
  (value, at) => {
    if (!isThenable(value)) return result(value, at);
    // Nothing else will handle its rejection, which would end the process.
    value.then(undefined, () => undefined);
    throw violation(at, 'returned a promise, but must be synchronous');
  };

/** A thrown `null` or `undefined` tells nothing. Callers may depend on any other value. */
const thrown = (error: unknown, at: Place): unknown =>
  error ?? violation(at, `threw ${kindOf(error)} instead of an Error`);

function attempt(call: Callable, args: readonly unknown[], at: Place): unknown {
  try {
    return call(...args);
  } catch (error) {
    throw thrown(error, at);
  }
}

const awaited = (value: unknown, result: Contract, at: Place): Promise<unknown> =>
  Promise.resolve(value).then(
    (settled) => result(settled, at),
    (error: unknown) => {
      throw thrown(error, at);
    },
  );

/** A synchronous method. */
export const method = (result: Contract): Contract =>
  intercepted((call, args, at) => immediate(result)(attempt(call, args, at), at));

/** A method that its callers expect to return a promise. It is given one if it is synchronous. */
export const asyncMethod = (result: Contract = anything): Contract =>
  intercepted(async (call, args, at) => {
    try {
      return result(await call(...args), at);
    } catch (error) {
      throw thrown(error, at);
    }
  });

/** A method that may return its result, or a promise of it. */
export const eitherMethod = (result: Contract): Contract =>
  intercepted((call, args, at) => {
    const value = attempt(call, args, at);
    return isThenable(value) ? awaited(value, result, at) : result(value, at);
  });

/** A method whose errors are only shown, so that they can be replaced by ones that name it. */
export const reported = (contract: Contract): Contract => {
  const naming = intercepted((call, args, at) => {
    const fail = (cause: unknown): never => {
      if (cause === undefined || cause === null) throw thrown(cause, at);
      throw violation(at, `failed: ${errorMessage(cause)}`, { cause });
    };
    try {
      const value = call(...args);
      return isThenable(value) ? Promise.resolve(value).catch(fail) : value;
    } catch (error) {
      return fail(error);
    }
  });
  return (value, at) => contract(naming(value, at), at);
};

const thenable = valid('a promise', isThenable);

export const promise =
  (result: Contract): Contract =>
  (value, at) => {
    const checked = Promise.resolve(thenable(value, at)).then((settled) => result(settled, at));
    // It may reject before its reader waits for it.
    checked.catch(() => undefined);
    return checked;
  };

const isIterable = (value: unknown, ...keys: readonly symbol[]): boolean =>
  typeof value === 'object' && value !== null && keys.some((key) => key in value);
const syncItems = valid('an array or another iterable', (value) => isIterable(value, Symbol.iterator));
const asyncItems = valid('an async iterable', (value) => isIterable(value, Symbol.asyncIterator, Symbol.iterator));

/** The items are checked as they are read. */
export const iterable =
  (item: Contract): Contract =>
  (value, at) => {
    const items = syncItems(value, at) as Iterable<unknown>;
    const place = inside(at, '[]');
    return {
      *[Symbol.iterator]() {
        for (const each of items) yield item(each, place);
      },
    };
  };

/** The items are checked as they are read. Not a generator, which would delay `return` until the next item. */
export const asyncIterable =
  (item: Contract): Contract =>
  (value, at) => {
    const items = asyncItems(value, at) as Partial<AsyncIterable<unknown>> & Iterable<unknown>;
    const place = inside(at, '[]');
    const open = (): AsyncIterator<unknown> => {
      const source = items[Symbol.asyncIterator]?.() ?? items[Symbol.iterator]();
      const close = async (): Promise<IteratorResult<unknown>> =>
        (await source.return?.()) ?? { done: true, value: undefined };
      const next = async (): Promise<IteratorResult<unknown>> => {
        const step = await source.next();
        try {
          return step.done === true ? step : { value: item(step.value, place) };
        } catch (error) {
          await close();
          throw error;
        }
      };
      return { next, return: close };
    };
    return viewOf(items, new Map([[Symbol.asyncIterator, open]]));
  };
