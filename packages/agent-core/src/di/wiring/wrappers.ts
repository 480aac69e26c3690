import type { Container } from 'inversify';
import { types } from 'node:util';
import type { AddedBinding } from './added-binding.js';
import { requiredMembers } from './service-members.js';
import { pointName, serviceName } from './service-names.js';
import { WiringProblem } from './wiring-problem.js';

type Replacing = Pick<AddedBinding, 'service' | 'origin'>;

/**
 * Checks that the replacement of a built-in service has all required members.
 * @param readInner - returns what it replaces, or `undefined` if that is not known
 * @throws WiringProblem naming the members that it lacks
 */
export function checkReplacement({ service, origin }: Replacing, replacement: unknown, readInner: () => unknown): void {
  const wrapper = Object(replacement) as object;
  // If a proxy forwards a member whose value is `undefined`, the member looks missing although it is not.
  const isForwarded = (key: string): boolean => types.isProxy(wrapper) && isUnset(readInner(), key);
  const lost = requiredMembers(service, readInner).filter((key) => lacks(wrapper, key) && !isForwarded(key));
  if (lost.length === 0) return;
  throw new WiringProblem(
    `${origin}: the replacement of ${serviceName(service)} lacks ${lost.join(', ')}; implement or delegate each, because a replacement inherits nothing, and a spread copies no methods of a class`,
  );
}

/**
 * Checks the replacement of a rebound service when the container creates it. The replacement may wrap `DefaultNAME`.
 */
export function watchRebound(container: Container, binding: AddedBinding): void {
  const { service, target } = binding;
  // inversify runs no activation handler for an alias.
  if (target !== undefined) return;
  const builtIn = Symbol.for(serviceName(service).replace(/(?<!\w)\w+$/, `Default${pointName(service)}`));
  container.onActivation(service, (context, replacement) => {
    checkReplacement(binding, replacement, () => context.get(builtIn, { optional: true }));
    return replacement;
  });
}

/** Also reads the member, because `in` misses the members of a proxy without a `has` trap. */
const lacks = (value: object, key: string): boolean => !(key in value) && isUnset(value, key);

/** A getter that throws counts as set, because it may have a value once the agent has started. */
function isUnset(owner: unknown, key: string): boolean {
  try {
    return Reflect.get(owner as object, key) === undefined;
  } catch {
    return false;
  }
}
