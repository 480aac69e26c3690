import {
  Authenticator,
  ConsoleEntry,
  EventSubscriber,
  JobAdmission,
  PlacementRule,
  SecretProvider,
  TemplateFunction,
} from '@steppe/extension';
import { errorMessage, similarWord } from '@steppe/values';
import {
  ContainerModule,
  type BindingIdentifier,
  type BindToFluentSyntax,
  type Container,
  type ContainerModuleLoadOptions,
  type ServiceIdentifier,
} from 'inversify';
import { HttpRouteContribution } from '../tokens.js';
import { AddedBinding, type Callback, type Handler } from './added-binding.js';
import type { AddedServices } from './added-services.js';
import { serviceName } from './service-names.js';
import { ASYNC_ADVICE, refusePromise, WiringProblem } from './wiring-problem.js';

interface Members {
  readonly method?: string;
  /** Members whose absence is not an error, so that a misspelling would go unnoticed. */
  readonly optional: readonly string[];
}

const POINTS: ReadonlyMap<ServiceIdentifier, Members> = new Map<ServiceIdentifier, Members>([
  [Authenticator, { method: 'authenticate', optional: ['order'] }],
  [ConsoleEntry, { optional: ['requires', 'group', 'order'] }],
  [EventSubscriber, { method: 'handle', optional: ['handleGap', 'timeoutMs'] }],
  [JobAdmission, { method: 'admit', optional: ['order', 'timeoutMs'] }],
  [PlacementRule, { optional: ['appliesTo', 'isFeasible', 'score'] }],
  [SecretProvider, { method: 'read', optional: ['version'] }],
  [TemplateFunction, { method: 'call', optional: ['ttlMs'] }],
]);
const ROUTE: Members = { optional: ['acl', 'answeredBy', 'confidential', 'describes', 'mutates', 'revealsSecrets'] };

const TOKEN_NAMES: ReadonlySet<string> = new Set(
  [...POINTS.keys(), HttpRouteContribution].map((token) => /\b(\w+)\)$/.exec(String(token))?.[1] ?? ''),
);

/** A call that only has an effect if its service is bound. */
export interface Override {
  readonly call: 'rebind' | 'unbind' | 'onActivation' | 'onDeactivation';
  readonly service: ServiceIdentifier;
  readonly origin: string;
}

/** The bindings and overrides that the modules have made. */
export interface Wiring {
  readonly bound: ReadonlySet<ServiceIdentifier>;
  /** The services that built-in modules have bound. */
  readonly builtIn: ReadonlySet<ServiceIdentifier>;
  /** The bindings that are not built in and still exist. */
  readonly bindings: readonly AddedBinding[];
  /** The calls whose service was not bound at the time. */
  readonly misses: readonly Override[];
}

/** Loads modules into a container, and records what they do. */
export class ModuleLoader implements Wiring {
  readonly bound = new Set<ServiceIdentifier>();
  readonly builtIn = new Set<ServiceIdentifier>();
  readonly misses: Override[] = [];
  bindings: AddedBinding[] = [];
  /** Until the agent is resolved. Later, a service may ask its context for an asynchronous one. */
  isComposing = true;
  readonly #container: Container;
  readonly #services: AddedServices;
  #deactivations: (Override & { readonly handler: Handler })[] = [];

  constructor(container: Container, services: AddedServices) {
    this.#container = container;
    this.#services = services;
  }

  loadBuiltIn(module: ContainerModule): void {
    this.#container.load(
      new ContainerModule((options) =>
        module.load({
          ...options,
          bind: (service) => {
            this.bound.add(service);
            this.builtIn.add(service);
            return options.bind(service);
          },
        }),
      ),
    );
  }

  /** @param origin - names the module in messages */
  load(module: ContainerModule, origin: string): void {
    const load = (options: ContainerModuleLoadOptions): void => {
      // Not `instanceof`: the module may come from another copy of inversify.
      if (typeof (module as Partial<ContainerModule> | undefined)?.load !== 'function') {
        throw new Error('expected a ContainerModule');
      }
      refusePromise(
        module.load(this.#observe(options, origin)),
        `${origin}: the module is asynchronous; wait before you create it, for example in the function of an extension`,
      );
    };
    try {
      this.#container.load(new ContainerModule(load));
    } catch (error) {
      throw attributed(error, origin);
    }
  }

  /** Call after the last module, so that the handlers of `onDeactivation` get what all activations have returned. */
  registerDeactivations(): void {
    for (const { service, origin, handler } of this.#deactivations) {
      this.#container.onActivation(service, (_, instance) => {
        this.#services.runAtStop(origin, serviceName(service), () => handler(instance));
        return instance;
      });
    }
  }

  #observe(options: ContainerModuleLoadOptions, origin: string): ContainerModuleLoadOptions {
    const note = (call: Override['call'], service: ServiceIdentifier): Override => {
      const override = { call, service, origin };
      if (!this.bound.has(service)) this.misses.push(override);
      return override;
    };
    const bind = <T>(service: ServiceIdentifier<T>): BindToFluentSyntax<T> =>
      this.#add(service, origin).observe(options.bind(service));
    const remove = (call: Override['call'], what: BindingIdentifier | ServiceIdentifier): void => {
      if (typeof what !== 'object') note(call, what);
      options.unbind(what);
      this.#forget(what);
    };
    const rebind = <T>(service: ServiceIdentifier<T>): BindToFluentSyntax<T> => {
      remove('rebind', service);
      return bind(service);
    };
    return {
      ...options,
      bind,
      rebind,
      rebindAsync: (service) => Promise.resolve(rebind(service)),
      unbind: (what) => remove('unbind', what),
      unbindAsync: (what) => Promise.resolve(remove('unbind', what)),
      onActivation: (service, activation) => {
        note('onActivation', service);
        const what = `onActivation of ${serviceName(service)}`;
        options.onActivation(service, this.#guarded(activation as Callback, origin, what) as typeof activation);
      },
      onDeactivation: (service, handler) =>
        void this.#deactivations.push({ ...note('onDeactivation', service), handler: handler as Handler }),
    };
  }

  #add(service: ServiceIdentifier, origin: string): AddedBinding {
    const problem = tokenProblem(service);
    if (problem !== undefined) throw new WiringProblem(`${origin}: ${problem}`);
    const binding: AddedBinding = new AddedBinding(service, origin, {
      guard: (callback, what) => this.#guarded(callback, origin, what),
      onCreated: (instance) => this.#handleCreated(binding, instance),
    });
    this.bound.add(service);
    this.bindings.push(binding);
    return binding;
  }

  /** Makes a function of a module fail with its origin if it throws or is asynchronous. */
  #guarded(callback: Callback, origin: string, what: string): Callback {
    return (...args) => {
      if (!this.isComposing) return callback(...args);
      try {
        const result = callback(...args);
        refusePromise(result, `${origin}: ${what} is asynchronous: ${ASYNC_ADVICE}`);
        return result;
      } catch (error) {
        throw attributed(error, `${origin}: ${what} failed`);
      }
    };
  }

  #forget(what: BindingIdentifier | ServiceIdentifier): void {
    if (typeof what === 'object') {
      this.bindings = this.bindings.filter(({ identifier }) => identifier?.id !== what.id);
      return;
    }
    this.bound.delete(what);
    this.bindings = this.bindings.filter(({ service }) => service !== what);
    this.#deactivations = this.#deactivations.filter(({ service }) => service !== what);
  }

  #handleCreated(binding: AddedBinding, instance: unknown): void {
    const { origin, name, identifier, type, onDeactivation } = binding;
    const problem = contributionProblem(binding.service, instance);
    if (problem !== undefined) throw new WiringProblem(`${origin}: ${name}: ${problem}`);
    this.#services.created(origin, instance);
    if (!binding.isSingleton) return;
    if (onDeactivation !== undefined) this.#services.runAtStop(origin, name, () => onDeactivation(instance));
    // Only unbinding makes the container call the `@preDestroy` methods of a class.
    if (type !== undefined && identifier !== undefined) {
      this.#services.runAtStop(origin, name, () => this.#container.unbindAsync(identifier));
    }
  }
}

const attributed = (cause: unknown, prefix: string): WiringProblem =>
  cause instanceof WiringProblem ? cause : new WiringProblem(`${prefix}: ${errorMessage(cause)}`, { cause });

/** Finds a mistake that the type checker would have found, for extensions in JavaScript. */
function tokenProblem(service: unknown): string | undefined {
  if (service === undefined) return 'a token is undefined; check the spelling of its import';
  if (typeof service !== 'string' || !TOKEN_NAMES.has(service)) return undefined;
  return `"${service}" is a string; import the token ${service} instead`;
}

/** Finds a missing method or a misspelt member of a contribution. */
function contributionProblem(service: ServiceIdentifier, contribution: unknown): string | undefined {
  if (service !== HttpRouteContribution) return memberProblem(contribution, POINTS.get(service));
  const { routes } = Object(contribution) as { readonly routes?: unknown };
  if (!Array.isArray(routes)) return undefined;
  return routes.map((route) => memberProblem(route, ROUTE)).find((problem) => problem !== undefined);
}

function memberProblem(value: unknown, members: Members | undefined): string | undefined {
  if (members === undefined || typeof value !== 'object' || value === null) return undefined;
  const { method, optional } = members;
  if (method !== undefined && typeof Reflect.get(value, method) !== 'function') return `${method} must be a function`;
  // An instance of a class has fields of its own, which may resemble any name.
  if (value.constructor?.name !== 'Object') return undefined;
  const absent = optional.filter((name) => !(name in value));
  for (const key of Object.keys(value).filter((name) => !optional.includes(name) && name !== method)) {
    const similar = similarWord(key, absent);
    if (similar !== undefined) return `unknown member ${key}; did you mean ${similar}?`;
  }
  return undefined;
}
