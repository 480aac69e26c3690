import { errorMessage, isSteppeError } from '@steppe/values';
import type { ServiceIdentifier } from 'inversify';
import type { AddedBinding } from './added-binding.js';
import type { Override, Wiring } from './module-loader.js';
import { isSameClassName, pointName, serviceName } from './service-names.js';
import { ASYNC_ADVICE, RENAME_ADVICE, WiringProblem } from './wiring-problem.js';

export type Role = 'server' | 'client';

/** Finds calls of modules that have no effect, and traces errors of the container back to a module. */
export class Diagnosis {
  readonly #wiring: Wiring;
  readonly #missingRole: () => Role | undefined;

  constructor(wiring: Wiring, missingRole: () => Role | undefined) {
    this.#wiring = wiring;
    this.#missingRole = missingRole;
  }

  /** Call after the last module. A handler may precede the binding of its service. @throws WiringProblem */
  checkOverrides(): void {
    const { misses, bound } = this.#wiring;
    const miss = misses.find(({ call, service }) =>
      call === 'rebind' ? this.#isCopy(service) : call === 'unbind' || !bound.has(service),
    );
    if (miss !== undefined) throw this.#notBound(miss);
    // The container skips a contribution that is an alias of nothing. Built-in services may belong to the other role.
    for (const { origin, name, target } of this.#wiring.bindings) {
      if (target === undefined || bound.has(target) || serviceName(target).startsWith('@steppe/')) continue;
      throw new WiringProblem(
        `${origin}: ${name} needs ${serviceName(target)}, which is not bound${this.#hint(target)}`,
      );
    }
  }

  /** Call once the agent is resolved. `rebind` of an optional service is like `bind`, if the agent uses it. @throws WiringProblem */
  checkUse(): void {
    const { misses, bindings } = this.#wiring;
    const miss = misses.find(({ call, service }) => call === 'rebind' && !this.#isUsed(service));
    if (miss !== undefined) throw this.#notBound(miss);
    const copy = bindings.find(({ service }) => this.#isCopy(service) && !this.#isUsed(service));
    if (copy === undefined) return;
    throw new WiringProblem(`${copy.origin}: bind(${copy.name}) has no effect, because nothing uses it${COPY_HINT}`);
  }

  /** Shortens the container's long message to the problem, the service and the modules that are involved. */
  explain(error: unknown): string {
    const text = errorMessage(error);
    if (error instanceof WiringProblem || isSteppeError(error, 'CONTRIBUTION_INVALID')) return text;
    const { bindings } = this.#wiring;
    const problem = text.split('\n')[0]?.trim() ?? text;
    const missing = quotedService(/^No bindings found for service: "(.*)"/, text);
    if (missing !== undefined) return this.#missing(missing, text) ?? problem;
    const ambiguous = quotedService(/^Ambiguous bindings found for service: "(.*)"/, text);
    const duplicates = bindings.filter(({ name }) => name === ambiguous);
    if (duplicates.length > 0)
      return `${originsOf(duplicates)}: ${ambiguous} is bound more than once; use rebind to replace it`;
    const point = pointOf(problem);
    const remedy = problem.startsWith('two ') ? `. ${RENAME_ADVICE}` : '';
    const contributors = bindings.filter(
      ({ service }) => pointName(service).replace(/^(Reverse)?RpcContribution$/, 'RpcEndpoint') === point,
    );
    if (contributors.length > 0) return `${problem}; ${point} is bound by ${originsOf(contributors)}${remedy}`;
    const classes = bindings.filter(({ type, isCreated }) => type !== undefined && !isCreated);
    if (text.startsWith('Unexpected asynchronous service') && classes.length > 0) {
      const names = classes.map(({ name }) => name).join(' or ');
      return `${originsOf(classes)}: @postConstruct of ${names} is asynchronous: ${ASYNC_ADVICE}`;
    }
    const failed = classes.find(({ type }) => isThrownBy(error, type?.name ?? ''));
    if (failed !== undefined) return `${failed.origin}: failed to create ${failed.name}: ${problem}`;
    const service = /@steppe\/[\w./-]+|Symbol\([^()]+\)/.exec(text)?.[0];
    return service === undefined || problem.includes(service) ? problem : `${problem} (${service})`;
  }

  #missing(missing: string, text: string): string | undefined {
    const { bindings } = this.#wiring;
    const parent = quotedService(/Trying to resolve bindings for "(.*)"/, text);
    const named = bindings.filter(({ name }) => name === parent);
    const known = named.filter(
      ({ needs, target }) => needs?.includes(missing) ?? (target !== undefined && serviceName(target) === missing),
    );
    const users = known.length > 0 ? known : named.filter(({ type }) => type !== undefined);
    if (users.length === 0) return undefined;
    const hint = hasClass(this.#wiring.bound, missing) ? COPY_HINT : this.#roleHint();
    return `${originsOf(users)}: ${parent} needs ${missing}, which is not bound${hint}`;
  }

  #notBound({ origin, call, service }: Override): WiringProblem {
    const name = serviceName(service);
    return new WiringProblem(
      `${origin}: ${call}(${name}) has no effect, because ${name} is not bound${this.#hint(service)}`,
    );
  }

  #hint(service: ServiceIdentifier): string {
    const others = [...this.#wiring.bound].filter((each) => each !== service);
    return typeof service === 'function' && hasClass(others, service.name) ? COPY_HINT : this.#roleHint();
  }

  #roleHint(): string {
    const role = this.#missingRole();
    if (role === undefined) return '';
    return `. This agent has no ${role} role; if the service belongs to it, ask isBound() or the extension's roles.${role} first`;
  }

  /** Whether it is another class with the name of one of the agent's own. */
  #isCopy(service: ServiceIdentifier): boolean {
    const { builtIn } = this.#wiring;
    return typeof service === 'function' && !builtIn.has(service) && hasClass(builtIn, service.name);
  }

  #isUsed(service: ServiceIdentifier): boolean {
    const bindings = this.#wiring.bindings.filter((binding) => binding.service === service);
    // An alias has no instance of its own. One of a built-in service counts as used, because that cannot be observed.
    return bindings.every(({ isCreated, target }) => isCreated || (target !== undefined && this.#isUsed(target)));
  }
}

const COPY_HINT =
  '. Another class of that name is bound, so this one probably comes from a second copy of its package. Install the packages in the version of the app';

const hasClass = (services: Iterable<ServiceIdentifier>, name: string): boolean =>
  [...services].some((each) => typeof each === 'function' && isSameClassName(each.name, name));

/** The contribution point whose collector has reported a problem. */
const pointOf = (problem: string): string | undefined =>
  problem.startsWith('two tables have the same name')
    ? 'StateTable'
    : /^(?:two contributions|a contribution|the contribution "[^"]*") to (\w+) /.exec(problem)?.[1];

const originsOf = (bindings: readonly AddedBinding[]): string =>
  [...new Set(bindings.map(({ origin }) => origin))].join(', ');

const quotedService = (pattern: RegExp, text: string): string | undefined =>
  pattern.exec(text)?.[1]?.replace(/^Symbol\((.*)\)$/, '$1');

/** The container does not say which constructor threw, but the stack does. Its own errors quote the class. */
function isThrownBy(error: unknown, className: string): boolean {
  const stack = (error as Partial<Error> | undefined)?.stack ?? '';
  return [`at new ${className} `, `at ${className}.`, `"${className}"`].some((part) => stack.includes(part));
}
