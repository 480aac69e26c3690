import type { BindingIdentifier, BindToFluentSyntax, BindWhenOnFluentSyntax, ServiceIdentifier } from 'inversify';
import { serviceName } from './service-names.js';
import { ASYNC_ADVICE, refusePromise } from './wiring-problem.js';

export type Callback = (...args: unknown[]) => unknown;
export type Handler = (instance: unknown) => unknown;

interface AddedBindingDeps {
  /** Wraps a function of the module. @param what - names it in errors */
  readonly guard: (callback: Callback, what: string) => Callback;
  readonly onCreated: (instance: unknown) => void;
}

/** A binding of a module that is not built in. It observes its fluent syntax, because the container tells nothing about it. */
export class AddedBinding {
  readonly service: ServiceIdentifier;
  /** Such as `extension "policy"` or `modules[0]`. */
  readonly origin: string;
  readonly #deps: AddedBindingDeps;
  #onActivation: Callback | undefined;
  /** The names of the services that its factory is given; `undefined` if they are not known. */
  needs: readonly string[] | undefined;
  /** The service of `toService`. */
  target: ServiceIdentifier | undefined;
  /** The class of `to` or `toSelf`. */
  type: { readonly name: string } | undefined;
  identifier: BindingIdentifier | undefined;
  onDeactivation: Handler | undefined;
  /** The container deactivates only singletons. */
  isSingleton = true;
  isCreated = false;

  constructor(service: ServiceIdentifier, origin: string, deps: AddedBindingDeps) {
    this.service = service;
    this.origin = origin;
    this.#deps = deps;
  }

  get name(): string {
    return serviceName(this.service);
  }

  /**
   * @param own - translates a token to the one that the agent has bound
   * @returns the syntax to hand to the module
   */
  observe<T>(
    syntax: BindToFluentSyntax<T>,
    own: (service: ServiceIdentifier) => ServiceIdentifier,
  ): BindToFluentSyntax<T> {
    return intercept(syntax, (method, given, call) => {
      const args = method === 'toService' ? [own(given[0] as ServiceIdentifier)] : given;
      const next = call(...this.#interceptArguments(method, args)) as BindWhenOnFluentSyntax<T> | undefined;
      if (next === undefined) return undefined;
      this.identifier = next.getIdentifier();
      next.onActivation((context, instance) => this.#activate(context, instance) as T);
      return this.#withOwnHandlers(next);
    });
  }

  #interceptArguments(method: string, args: readonly unknown[]): readonly unknown[] {
    const [first, second] = args;
    if (method === 'toService') this.target = first as ServiceIdentifier;
    if (method === 'to' || method === 'toSelf') this.type = (first ?? this.service) as { readonly name: string };
    if (method === 'toResolvedValue') this.needs = ((second ?? []) as readonly Injected[]).map(injectedName);
    if (method === 'toConstantValue')
      refusePromise(first, `${this.origin}: the value of ${this.name} is a promise: ${ASYNC_ADVICE}`);
    if (!['toResolvedValue', 'toDynamicValue', 'toFactory'].includes(method)) return args;
    return [this.#deps.guard(first as Callback, `the factory of ${this.name}`), second];
  }

  /** A binding has one handler of each kind, so those of the module are kept here. */
  #withOwnHandlers<Syntax extends object>(syntax: Syntax): Syntax {
    return intercept(syntax, (method, args, call) => {
      if (method === 'getIdentifier') return call();
      if (method.endsWith('Scope')) this.isSingleton = method === 'inSingletonScope';
      if (method === 'onDeactivation') this.onDeactivation = args[0] as Handler;
      else if (method !== 'onActivation') return this.#withOwnHandlers(call(...args) as object);
      else this.#onActivation = this.#deps.guard(args[0] as Callback, `onActivation of ${this.name}`);
      return this.#withOwnHandlers(syntax);
    });
  }

  #activate(context: unknown, created: unknown): unknown {
    const instance = this.#onActivation === undefined ? created : this.#onActivation(context, created);
    this.isCreated = true;
    this.#deps.onCreated(instance);
    return instance;
  }
}

type Injected = ServiceIdentifier | { readonly serviceIdentifier: ServiceIdentifier };

const injectedName = (injected: Injected): string =>
  serviceName(typeof injected === 'object' ? injected.serviceIdentifier : injected);

function intercept<T extends object>(
  target: T,
  around: (method: string, args: unknown[], call: Callback) => unknown,
): T {
  return new Proxy(target, {
    get: (_, name): unknown => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => around(String(name), args, (member as Callback).bind(target));
    },
  });
}
