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
  // A proxy that forwards a member without a value looks like one that lacks it.
  const isForwarded = (key: string): boolean => types.isProxy(wrapper) && isUnset(readInner(), key);
  const lost = requiredMembers(service, readInner).filter((key) => lacks(wrapper, key) && !isForwarded(key));
  if (lost.length === 0) return;
  throw new WiringProblem(
    `${origin}: the replacement of ${serviceName(service)} lacks ${lost.join(', ')}; implement or delegate each, because a replacement inherits nothing, and a spread copies no methods of a class`,
  );
}

/** Checks a service that was bound anew when it is created. It may wrap `DefaultNAME`. */
export function watchRebound(container: Container, binding: AddedBinding): void {
  const { service, target } = binding;
  // The container activates no alias.
  if (target !== undefined) return;
  const builtIn = Symbol.for(serviceName(service).replace(/(?<!\w)\w+$/, `Default${pointName(service)}`));
  container.onActivation(service, (context, replacement) => {
    checkReplacement(binding, replacement, () => context.get(builtIn, { optional: true }));
    return replacement;
  });
}

/** A proxy without a `has` trap has members that only reading finds. */
const lacks = (value: object, key: string): boolean => !(key in value) && isUnset(value, key);

/** A getter that throws before the start has a value later. */
function isUnset(owner: unknown, key: string): boolean {
  try {
    return Reflect.get(owner as object, key) === undefined;
  } catch {
    return false;
  }
}
