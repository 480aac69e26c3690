import type { ServiceIdentifier } from 'inversify';
import { isSameClassName } from './service-names.js';

/** Where the published packages register their classes that are tokens; see `scripts/packaging/service-classes.mjs`. */
const REGISTRY = Symbol.for('@steppe/ServiceClasses');

/** The classes of services in all installed packages that are loaded. The apps contain copies of them. */
export const publishedClasses = (): ReadonlySet<ServiceIdentifier> =>
  (Reflect.get(globalThis, REGISTRY) as ReadonlySet<ServiceIdentifier> | undefined) ?? new Set();

/**
 * Translates a class of an installed package to the copy that the agent has bound. Other tokens stay as they are, also a
 * user's class with the name of a built-in one.
 */
export function ownCopy<T>(
  service: ServiceIdentifier<T>,
  builtIn: ReadonlySet<ServiceIdentifier>,
): ServiceIdentifier<T> {
  if (typeof service !== 'function' || builtIn.has(service) || !publishedClasses().has(service)) return service;
  const own = [...builtIn].find((each) => typeof each === 'function' && isSameClassName(each.name, service.name));
  return (own as ServiceIdentifier<T> | undefined) ?? service;
}
