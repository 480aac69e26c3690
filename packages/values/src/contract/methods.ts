import { errorMessage } from '../errors/steppe-error.js';
import { kindOf } from '../types/kind-of.js';
import { anything, callable, isThenable, valid, wrongKind, type Contract } from './contract.js';
import { inside, violation, type Place } from './place.js';
import { viewOf } from './view.js';

type Callable = (...args: unknown[]) => unknown;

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

/** The items are checked as they are read. */
export const iterable =
  (item: Contract): Contract =>
  (value, at) => {
    if (!isIterable(value, Symbol.iterator)) throw wrongKind('an array or another iterable', value, at);
    const items = value as Iterable<unknown>;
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
    if (!isIterable(value, Symbol.asyncIterator, Symbol.iterator)) throw wrongKind('an async iterable', value, at);
    const items = value as Partial<AsyncIterable<unknown>> & Iterable<unknown>;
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
