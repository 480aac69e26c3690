type Method = (...args: unknown[]) => unknown;

/**
 * The instances whose methods are bound. Unlike a proxy of an instance, they have the private fields that the methods
 * need.
 */
const INSTANCES = new WeakSet<object>();

/**
 * Lets callers destructure methods, or pass them as callbacks. The bound functions are not enumerable, because an object with such
 * functions cannot be cloned and equals no other. They look their method up for each call, so subclasses and spies on the prototype
 * work, and `a.method.call(b)` answers for `b`.
 */
export function bindMethods<Name extends string>(
  object: Readonly<Record<NoInfer<Name>, (...args: never[]) => unknown>>,
  names: readonly Name[],
): void {
  INSTANCES.add(object);
  for (const name of names) {
    // The computed key gives the function its name.
    const { [name]: value } = {
      [name](this: object, ...args: unknown[]): unknown {
        const isSibling = this !== object && INSTANCES.has(this) && this.constructor === object.constructor;
        return (Object.getPrototypeOf(object) as Record<Name, Method>)[name].apply(isSibling ? this : object, args);
      },
    };
    Object.defineProperty(object, name, { value, writable: true, configurable: true });
  }
}
