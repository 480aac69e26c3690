import { types } from 'node:util';

type Members = Record<string | symbol, unknown>;

/** The members that wrappers have got from the services of some agent, in whose place no other agent may use them. */
const INHERITED = new WeakMap<object, { readonly agent: object; readonly keys: ReadonlySet<string | symbol> }>();

/** A proxy without a `has` trap has members that only reading finds. */
export function lacks(value: object, key: string | symbol): boolean {
  try {
    return !(key in value) && Reflect.get(value, key) === undefined;
  } catch {
    return false;
  }
}

/**
 * Gives a wrapper the members that it lacks. It stays the same object unless it cannot take them, because programs compare
 * their wrappers and spy on them. The members are not enumerable.
 * @param agent - tells agents apart that share a wrapper
 */
export function inheritMembers(wrapper: object, inner: object, keys: readonly string[], agent: object): object {
  const earlier = INHERITED.get(wrapper) ?? { agent, keys: new Set() };
  if (earlier.agent !== agent) return withFallback(wrapper, inner, earlier.keys);
  if (keys.length === 0) return wrapper;
  // A proxy could pass the members on to the very service that they delegate to.
  if (types.isProxy(wrapper) || !Object.isExtensible(wrapper)) return withFallback(wrapper, inner, new Set());
  INHERITED.set(wrapper, { agent, keys: new Set([...earlier.keys, ...keys]) });
  for (const key of keys) {
    const set = (value: unknown): boolean => Reflect.defineProperty(wrapper, key, { value, writable: true });
    Reflect.defineProperty(wrapper, key, { get: () => readMember(inner, key), set, configurable: true });
    // Spies replace only members that have a value.
    if (isMethod(inner, key)) set((...args: unknown[]) => (readMember(inner, key) as CallableFunction)(...args));
  }
  return wrapper;
}

function isMethod(owner: object | null, key: string): boolean {
  if (owner === null) return false;
  const own = Reflect.getOwnPropertyDescriptor(owner, key);
  return own === undefined ? isMethod(Reflect.getPrototypeOf(owner), key) : typeof own.value === 'function';
}

/** Methods run on their owner, which has the private fields. Not `bind`, which drops the records of a spy. */
function readMember(owner: object, key: string | symbol): unknown {
  const member = (owner as Members)[key];
  // An Express app is a function, but no method.
  if (typeof member !== 'function' || key === 'constructor' || Object.hasOwn(member, 'use')) return member;
  return new Proxy(member, { apply: (method, _, args): unknown => Reflect.apply(method, owner, args) });
}

function withFallback(wrapper: object, inner: object, ignored: ReadonlySet<string | symbol>): object {
  const ownerOf = (key: string | symbol): object => (ignored.has(key) || lacks(wrapper, key) ? inner : wrapper);
  // An empty target, because a proxy may not replace the members of a frozen one.
  return new Proxy(
    {},
    {
      has: (_, key) => !lacks(ownerOf(key), key),
      get: (_, key) => readMember(ownerOf(key), key),
      // Later wrappers may patch or spread this one.
      set: (_, key, value) => Reflect.set(wrapper, key, value),
      getPrototypeOf: () => Reflect.getPrototypeOf(wrapper),
      ownKeys: () => Reflect.ownKeys(wrapper),
      getOwnPropertyDescriptor: (_, key) => {
        const descriptor = Reflect.getOwnPropertyDescriptor(wrapper, key);
        return descriptor && { ...descriptor, configurable: true };
      },
    },
  );
}
