import type { BindToFluentSyntax, ServiceIdentifier } from 'inversify';
import { CONTRIBUTION_GUARD, type ContributionGuard } from '../contribution/guard.js';
import { silentLogger, type Logger as LoggerType } from '../logger/logger.js';
import { Logger } from './tokens.js';

/** A token with injection options. Create one with `many`, `optional`, `withDefault` or `namedLogger`. */
export interface Injection<T> {
  readonly serviceIdentifier: ServiceIdentifier;
  readonly isMultiple?: boolean;
  readonly optional?: boolean;
  readonly map: (resolved: never) => T;
}

/** The dependencies of a binding, by name. */
export type Dependencies = Readonly<Record<string, ServiceIdentifier | Injection<unknown>>>;

/** The services that the container injects for `D`. */
export type Injected<D extends Dependencies> = {
  readonly [Name in keyof D]: D[Name] extends Injection<infer T>
    ? T
    : D[Name] extends ServiceIdentifier<infer T>
      ? T
      : never;
};

/**
 * Completes a binding as a singleton. The types of the factory's dependencies are inferred from their tokens.
 * @example provide(bind(Variables), { state: StateStore, clock: Clock }, (deps) => new Variables(deps));
 */
export function provide<T, const D extends Dependencies>(
  binding: BindToFluentSyntax<T>,
  dependencies: D,
  create: NoInfer<(deps: Injected<D>) => T>,
): void {
  const named = Object.entries(dependencies).map(([name, dependency]) => ({ name, ...toInjection(dependency) }));
  const tokens = named.map(({ serviceIdentifier, isMultiple = false, optional = false }) => ({
    serviceIdentifier,
    isMultiple,
    optional,
  }));
  const isGuarded = tokens.some(({ isMultiple }) => isMultiple);
  if (isGuarded) tokens.push({ serviceIdentifier: CONTRIBUTION_GUARD, isMultiple: false, optional: true });
  const factory = (...resolved: unknown[]): T => {
    const guard = resolved[named.length] as ContributionGuard | undefined;
    const entries = named.map(({ name, map, serviceIdentifier, isMultiple }, at) => {
      const value = resolved[at];
      const isChecked = isMultiple === true && guard !== undefined;
      return [name, map((isChecked ? guard(serviceIdentifier, value as unknown[]) : value) as never)];
    });
    return create(Object.fromEntries(entries) as Injected<D>);
  };
  // inversify types its tokens as a tuple, which a record cannot express.
  binding.toResolvedValue(factory, tokens as never).inSingletonScope();
}

/** Injects all bindings of a contribution point; there may be none. */
export function many<T>(serviceIdentifier: ServiceIdentifier<T>): Injection<T[]> {
  return { serviceIdentifier, isMultiple: true, map: identity };
}

/** Injects `undefined` if the token is not bound. */
export function optional<T>(serviceIdentifier: ServiceIdentifier<T>): Injection<T | undefined> {
  return { serviceIdentifier, optional: true, map: identity };
}

/** Injects the result of `create` if the token is not bound. */
export function withDefault<T>(serviceIdentifier: ServiceIdentifier<T>, create: () => NoInfer<T>): Injection<T> {
  return { serviceIdentifier, optional: true, map: (bound: T | undefined) => bound ?? create() };
}

/** Injects the child of the root logger with this name, or a silent logger if no `Logger` is bound. */
export function namedLogger(name: string): Injection<LoggerType> {
  return {
    serviceIdentifier: Logger,
    optional: true,
    map: (root: LoggerType | undefined) => (root ?? silentLogger).named(name),
  };
}

const identity = <T>(value: T): T => value;

function toInjection(dependency: ServiceIdentifier | Injection<unknown>): Injection<unknown> {
  return typeof dependency === 'object' ? dependency : { serviceIdentifier: dependency, map: identity };
}
