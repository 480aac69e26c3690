import { ClientRuntime, DefaultClientRuntime } from '@steppe/client/di';
import { token } from '@steppe/runtime/di';
import type { Container, ServiceIdentifier } from 'inversify';

/**
 * Wrappable services whose interfaces have grown since a release, each with its built-in implementation. Task drivers do
 * not belong here: a wrapper that restricts one must not gain its other methods.
 */
const GROWN_SERVICES: readonly (readonly [ServiceIdentifier<object>, ServiceIdentifier<object>])[] = [
  [ClientRuntime, DefaultClientRuntime],
  // By id, because the worker does not contain this package.
  [token('@steppe/state/Leadership'), token('@steppe/state/DefaultLeadership')],
];

/** Lets wrappers inherit the members that they lack from the built-in service. Call it when all modules are loaded. */
export function completeWrappers(container: Container): void {
  for (const [service, builtIn] of GROWN_SERVICES) {
    if (!container.isBound(builtIn)) continue;
    container.onActivation(service, (context, wrapper) => withFallback(wrapper, context.get(builtIn)));
  }
}

function withFallback(wrapper: object, builtIn: object): object {
  if (wrapper === builtIn) return wrapper;
  // An empty target, because a proxy may not replace the members of a frozen one.
  return new Proxy(
    {},
    {
      has: (_, key) => key in wrapper || key in builtIn,
      get: (_, key): unknown => {
        const owner = key in wrapper ? wrapper : builtIn;
        const member: unknown = Reflect.get(owner, key);
        return typeof member === 'function' ? member.bind(owner) : member;
      },
    },
  );
}
