import { errorMessage, isSteppeError } from '@steppe/values';
import {
  ContainerModule,
  type BindingIdentifier,
  type BindToFluentSyntax,
  type Container,
  type ContainerModuleLoadOptions,
  type ServiceIdentifier,
} from 'inversify';
import { contracts } from '../contracts/contracts.js';
import { AddedBinding, type Callback, type Handler } from './added-binding.js';
import type { AddedServices } from './added-services.js';
import { ownCopy, publishedClasses } from './class-copies.js';
import { pointName, serviceName } from './service-names.js';
import { ASYNC_ADVICE, refusePromise, WiringProblem } from './wiring-problem.js';
import { checkReplacement, watchRebound } from './wrappers.js';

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
  /** The targets of built-in bindings with `toService`. */
  readonly #aliases = new Map<ServiceIdentifier, ServiceIdentifier>();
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
            const syntax = options.bind(service);
            const toService = syntax.toService.bind(syntax);
            syntax.toService = (target) => {
              this.#aliases.set(service, target);
              toService(target);
            };
            return syntax;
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

  /** Call after the last module, so that a class of an installed package also injects the agent's own service. */
  bindClassCopies(): void {
    for (const copy of publishedClasses()) {
      const own = ownCopy(copy, this.builtIn);
      if (own !== copy && this.bound.has(own)) this.#container.bind(copy).toService(own);
    }
  }

  /**
   * Installs the checks of rebound services. Call it after the last module is loaded, so that the checks run after the
   * activation handlers of all modules.
   */
  watchRebound(): void {
    for (const binding of this.bindings)
      if (this.#mayBeBuiltIn(binding.service)) watchRebound(this.#container, binding);
  }

  #observe(options: ContainerModuleLoadOptions, origin: string): ContainerModuleLoadOptions {
    const note = (call: Override['call'], service: ServiceIdentifier): Override => {
      const override = { call, service, origin };
      if (!this.bound.has(service)) this.misses.push(override);
      return override;
    };
    const own = <T>(service: ServiceIdentifier<T>): ServiceIdentifier<T> => ownCopy(service, this.builtIn);
    const bind = <T>(service: ServiceIdentifier<T>): BindToFluentSyntax<T> =>
      this.#add(own(service), origin).observe(options.bind(own(service)), own);
    const remove = (call: Override['call'], given: BindingIdentifier | ServiceIdentifier): void => {
      const what = typeof given === 'object' ? given : note(call, own(given)).service;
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
      isBound: (service, ...rest) => options.isBound(own(service), ...rest),
      rebind,
      rebindAsync: (service) => Promise.resolve(rebind(service)),
      unbind: (what) => remove('unbind', what),
      unbindAsync: (what) => Promise.resolve(remove('unbind', what)),
      onActivation: (service, activation) => {
        this.#makeObservable(note('onActivation', own(service)).service);
        options.onActivation(
          own(service),
          this.#activation(service, activation as Callback, origin) as typeof activation,
        );
      },
      onDeactivation: (service, handler) => {
        this.#makeObservable(own(service));
        this.#deactivations.push({ ...note('onDeactivation', own(service)), handler: handler as Handler });
      },
    };
  }

  /** The container activates no alias, so a service that is one gets a binding of its own. */
  #makeObservable(service: ServiceIdentifier): void {
    const target = this.#aliases.get(service);
    if (target === undefined || contracts().has(service) || !this.bound.has(target)) return;
    this.#aliases.delete(service);
    this.#container.rebind(service).toResolvedValue((instance: unknown) => instance, [target]);
  }

  /** A replacement that the handler returns is attributed to the handler's module. */
  #activation(service: ServiceIdentifier, handler: Callback, origin: string): Callback {
    const what = `onActivation of ${serviceName(service)}`;
    const guarded = this.#guarded(handler, origin, what);
    return (context, instance) => {
      const result = guarded(context, instance);
      if (result === instance) return result;
      if (result === undefined) throw new WiringProblem(`${origin}: ${what} must return the instance or a replacement`);
      const own = ownCopy(service, this.builtIn);
      if (this.#mayBeBuiltIn(own)) checkReplacement({ service: own, origin }, result, () => instance);
      this.#services.created(origin, result);
      return result;
    };
  }

  /**
   * Whether a token may be built in. A user's own class can be a token too, and `composeAgent` cannot tell it from a
   * built-in class.
   */
  #mayBeBuiltIn(service: ServiceIdentifier): boolean {
    return typeof service !== 'function' || this.builtIn.size === 0 || this.builtIn.has(service);
  }

  #add(service: ServiceIdentifier, origin: string): AddedBinding {
    this.#checkToken(service, origin);
    const binding: AddedBinding = new AddedBinding(service, origin, {
      guard: (callback, what) => this.#guarded(callback, origin, what),
      onCreated: (instance) => this.#handleCreated(binding, instance),
    });
    this.bound.add(service);
    this.#aliases.delete(service);
    this.bindings.push(binding);
    return binding;
  }

  /** Finds a mistake that the type checker would have found, for extensions in JavaScript. */
  #checkToken(service: unknown, origin: string): void {
    if (service === undefined)
      throw new WiringProblem(`${origin}: a token is undefined; check the spelling of its import`);
    if (typeof service !== 'string' || ![...contracts().keys()].some((point) => pointName(point) === service)) return;
    throw new WiringProblem(`${origin}: "${service}" is a string; import the token ${service} instead`);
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
    this.#aliases.delete(what);
    this.bindings = this.bindings.filter(({ service }) => service !== what);
    this.#deactivations = this.#deactivations.filter(({ service }) => service !== what);
  }

  #handleCreated(binding: AddedBinding, instance: unknown): void {
    const { origin, name, identifier, type, onDeactivation } = binding;
    this.#services.created(origin, instance);
    // Also for services that collect contributions without `many`.
    this.#services.checked(binding.service, instance);
    if (!binding.isSingleton) return;
    if (onDeactivation !== undefined) this.#services.runAtStop(origin, name, () => onDeactivation(instance));
    // Only unbinding makes the container call the `@preDestroy` methods of a class.
    if (type !== undefined && identifier !== undefined) {
      this.#services.runAtStop(origin, name, () => this.#container.unbindAsync(identifier));
    }
  }
}

const attributed = (cause: unknown, prefix: string): WiringProblem =>
  cause instanceof WiringProblem
    ? cause
    : isSteppeError(cause, 'CONTRIBUTION_INVALID')
      ? new WiringProblem(cause.message, { cause })
      : new WiringProblem(`${prefix}: ${errorMessage(cause)}`, { cause });
