type Method = (...args: unknown[]) => unknown;

/**
 * Lets callers destructure methods, or pass them as callbacks. The bound functions are not enumerable, because an object with such
 * functions cannot be cloned and equals no other. They look their method up for each call, so subclasses and spies on the prototype work.
 */
export function bindMethods<Name extends string>(
  object: Readonly<Record<NoInfer<Name>, (...args: never[]) => unknown>>,
  names: readonly Name[],
): void {
  for (const name of names) {
    // The key gives the function its name.
    const { [name]: value } = {
      [name]: (...args: unknown[]) => (Object.getPrototypeOf(object) as Record<Name, Method>)[name].apply(object, args),
    };
    Object.defineProperty(object, name, { value, writable: true, configurable: true });
  }
}
