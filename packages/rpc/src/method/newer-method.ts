const NEWER = Symbol.for('@steppe/rpc/NewerMethod');

/**
 * Marks a built-in method whose name an extension could have before it. Its callers say that they mean the built-in one,
 * which an agent with such an extension serves under its reserved name.
 */
export const newerMethod = <Method extends object>(method: Method): Method =>
  Object.freeze({ ...method, [NEWER]: true });

export const isNewerMethod = (method: object): boolean => NEWER in method;
