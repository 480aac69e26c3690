/**
 * Wraps a method in `around`, on an object that a program can see. The method keeps its name and its properties, such
 * as those of a spy, and an inherited method can still be replaced on the prototype.
 */
export function intercept<Name extends string, Given extends unknown[], Result>(
  owner: Record<Name, (...given: Given) => Result>,
  name: Name,
  around: (proceed: (...given: Given) => Result, ...given: Given) => Result,
): void {
  const isOwn = Object.hasOwn(owner, name);
  const value = new Proxy(owner[name], {
    apply(own, self: unknown, given: Given) {
      const method = isOwn ? own : (Reflect.getPrototypeOf(owner) as typeof owner)[name];
      return around((...passed) => method.apply(self ?? owner, passed), ...given);
    },
  });
  Object.defineProperty(owner, name, { value, configurable: true, writable: true });
}
