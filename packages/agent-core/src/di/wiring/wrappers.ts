import type { Container, ServiceIdentifier } from 'inversify';
import { types } from 'node:util';
import type { AddedBinding } from './added-binding.js';
import type { ExtensionWarnings } from './extension-warnings.js';
import { inheritMembers, lacks } from './inherit-members.js';
import { hasGrown, membersOf, requiredMembers } from './service-members.js';
import { pointName, serviceName } from './service-names.js';
import { WiringProblem } from './wiring-problem.js';

/** `{ ...inner }` copies this member, which tells it from a wrapper that leaves members out on purpose. */
const COPIED = Symbol('copied');

type Wrapping = Pick<AddedBinding, 'service' | 'origin'>;

/** Reports the members that wrappers of built-in services lack, and completes the wrappers of services that have grown. */
export class Wrappers {
  readonly #warnings: ExtensionWarnings;
  /** The members of what each wrapper wraps, because a proxy may not list them. */
  readonly #members = new WeakMap<object, readonly string[]>();
  readonly #reported = new Map<ServiceIdentifier, readonly string[]>();
  readonly #marked = new Set<object>();
  #isComposing = true;

  constructor(warnings: ExtensionWarnings) {
    this.#warnings = warnings;
  }

  /** Runs a handler of `onActivation`. @returns the replacement, or whatever else the handler has returned */
  wrap(wrapping: Wrapping, inner: unknown, handler: () => unknown): unknown {
    const isMarked = this.#mark(wrapping, inner);
    const wrapper = handler();
    if (isMarked) Reflect.deleteProperty(inner as object, COPIED);
    return wrapper === undefined ? wrapper : this.#complete(wrapping, wrapper, inner);
  }

  /**
   * Watches the services that were bound anew, which may wrap `DefaultNAME`.
   * @param makeObservable - lets the container activate a service that may be an alias
   */
  watchRebound(
    container: Container,
    bindings: readonly AddedBinding[],
    makeObservable: (service: ServiceIdentifier) => void,
  ): void {
    for (const binding of bindings) {
      const { service, target } = binding;
      if (typeof service !== 'symbol' || target !== undefined) continue;
      const name = pointName(service).replace('MetricsRegistry', 'Metrics');
      const builtIn = Symbol.for(serviceName(service).replace(/(?<!\w)\w+$/, `Default${name}`));
      const inherits = hasGrown(service) && container.isBound(builtIn);
      if (!inherits && requiredMembers(service) === undefined) continue;
      makeObservable(builtIn);
      container.onActivation(builtIn, (_, inner) => {
        this.#mark(binding, inner);
        return inner;
      });
      container.onActivation(service, (context, wrapper) =>
        this.#complete(binding, wrapper, inherits ? context.get(builtIn) : undefined),
      );
    }
  }

  /** Call it when the composition has ended. */
  removeMarks(): void {
    this.#isComposing = false;
    for (const marked of this.#marked) Reflect.deleteProperty(marked, COPIED);
  }

  /** Only where a copy can be an error. */
  #mark({ service, origin }: Wrapping, inner: unknown): boolean {
    if (!this.#isComposing || this.#warnings.toleranceOf(origin) !== undefined || hasGrown(service)) return false;
    if (requiredMembers(service) === undefined || Object(inner) !== inner || types.isProxy(inner)) return false;
    this.#marked.add(inner as object);
    return Reflect.set(inner as object, COPIED, true);
  }

  /** @param inner - `undefined` if it is not known @throws WiringProblem for a copy that has lost members, in strict mode */
  #complete({ service, origin }: Wrapping, given: unknown, inner: unknown): unknown {
    if (given === inner || (!hasGrown(service) && requiredMembers(service) === undefined)) return given;
    const [wrapper, wrapped] = [Object(given) as object, Object(inner) as object];
    const inherits = inner !== undefined && hasGrown(service);
    const known = [...new Set([...(this.#members.get(wrapped) ?? []), ...membersOf(wrapped)])];
    // A proxy that forwards an unset member looks like one that lacks it.
    const isUnset = (key: string): boolean => types.isProxy(wrapper) && Reflect.get(wrapped, key) === undefined;
    const isLost = (key: string): boolean =>
      lacks(wrapper, key) && (inner === undefined || !(lacks(wrapped, key) || isUnset(key)));
    const reported = this.#reported.get(service) ?? [];
    const lost = (requiredMembers(service) ?? (inherits ? known : [])).filter(
      (key) => !reported.includes(key) && isLost(key),
    );
    const isCopy = !types.isProxy(wrapper) && Object.hasOwn(wrapper, COPIED) && !this.#marked.has(wrapper);
    if (isCopy) Reflect.deleteProperty(wrapper, COPIED);
    this.#reported.set(service, [...reported, ...lost]);
    if (lost.length > 0) {
      const problem = `${origin}: the replacement of ${serviceName(service)} lacks ${lost.join(', ')}`;
      if (isCopy && this.#warnings.toleranceOf(origin) === undefined)
        throw new WiringProblem(`${problem}, because a spread copies no methods of a class; delegate them`);
      const effect = inherits ? 'calls of these members bypass it' : 'whatever uses these members fails';
      this.#warnings.membersLacking(`${problem}; ${effect}`);
    }
    const completed = inherits ? inheritMembers(wrapper, wrapped, known.filter(isLost), this) : wrapper;
    this.#members.set(completed, known);
    return inherits ? completed : given;
  }
}
