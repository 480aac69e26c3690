const ORIGINAL = Symbol.for('@steppe/runtime/Original');

/** The same object with some members replaced. Methods and getters run on the original, which has the private fields. */
export function viewOf<T extends object>(original: T, replaced: ReadonlyMap<PropertyKey, unknown>): T {
  const read = (key: PropertyKey): unknown => {
    const member: unknown = replaced.has(key) ? replaced.get(key) : Reflect.get(original, key);
    if (typeof member !== 'function' || key === 'constructor') return member;
    // Not `bind`, which drops the properties of a function. Placement rules are compared by their `toString`.
    return new Proxy(member, {
      apply: (method, _, args): unknown => Reflect.apply(method, original, args),
      get: (method, name): unknown =>
        name === 'toString' ? () => String(Reflect.get(original, key)) : Reflect.get(method, name),
    });
  };
  const methods = new Map<PropertyKey, unknown>();
  // An empty target, because a proxy may not replace the members of a frozen one.
  return new Proxy({} as T, {
    get: (_, key) => {
      if (key === ORIGINAL) return original;
      const member = methods.get(key) ?? read(key);
      if (typeof member === 'function' && replaced.has(key)) methods.set(key, member);
      return member;
    },
    set: (_, key, value) => Reflect.set(original, key, value),
    has: (_, key) => key in original,
    ownKeys: () => Reflect.ownKeys(original),
    getPrototypeOf: () => Reflect.getPrototypeOf(original),
    getOwnPropertyDescriptor: (_, key) => {
      const own = Reflect.getOwnPropertyDescriptor(original, key);
      return own && { value: read(key), enumerable: own.enumerable === true, configurable: true, writable: true };
    },
  });
}

/** The object behind a view, for comparisons by identity; any other object itself. */
export const originalOf = <T extends object>(value: T): T => (Reflect.get(value, ORIGINAL) as T | undefined) ?? value;
