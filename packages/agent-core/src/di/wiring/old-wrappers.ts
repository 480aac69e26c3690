import type { Container, ServiceIdentifier } from 'inversify';
import { isSameClassName, pointName, serviceName } from './service-names.js';

/**
 * The services whose wrappers inherit what they lack, because the agent needs members that some release did not have. They are
 * listed by name, because the worker does not contain all packages. Task drivers do not belong here: a wrapper that restricts
 * one must not gain its other methods.
 */
const GROWN_SERVICES = [
  'Agent',
  'AllocHealth',
  'ArtifactsHook',
  'ClientRuntime',
  'DefaultClientRuntime',
  'DefaultMembership',
  'DefaultMetrics',
  'DeploymentWatcher',
  'EngineStateStore',
  'EvalBroker',
  'HeapSampler',
  'Leadership',
  'MetricsRegistry',
  'NodeAllocations',
  'ReverseLink',
  'RpcServer',
  'SchedulerThreads',
  'ServicesHook',
  'StateBackups',
  'StateEvents',
  'StateReads',
  'StateTable',
  'TemplatesHook',
];

const hasGrown = (service: ServiceIdentifier): boolean =>
  GROWN_SERVICES.some((name) => isSameClassName(name, pointName(service)));

/** Completes what a handler of `onActivation` has returned in place of a built-in service. */
export const completeWrapper = (service: ServiceIdentifier, wrapper: unknown, inner: unknown): unknown =>
  hasGrown(service) && wrapper !== inner ? withFallback(Object(wrapper) as object, Object(inner) as object) : wrapper;

/** Completes the services that were rebound, from `DefaultNAME`. Call it when all modules are loaded. */
export function completeRebound(container: Container, bound: ReadonlySet<ServiceIdentifier>): void {
  for (const service of bound) {
    if (typeof service !== 'symbol' || !hasGrown(service)) continue;
    const name = pointName(service);
    const builtIn = Symbol.for(
      serviceName(service).replace(name, `Default${name.replace('MetricsRegistry', 'Metrics')}`),
    );
    if (bound.has(builtIn))
      container.onActivation(service, (context, wrapper) => completeWrapper(service, wrapper, context.get(builtIn)));
  }
}

function withFallback(wrapper: object, builtIn: object): object {
  const ownerOf = (key: string | symbol): object => (key in wrapper ? wrapper : builtIn);
  // An empty target, because a proxy may not replace the members of a frozen one.
  return new Proxy(
    {},
    {
      has: (_, key) => key in ownerOf(key),
      get: (_, key): unknown => {
        const owner = ownerOf(key);
        const member: unknown = Reflect.get(owner, key);
        // An Express app is a function, but no method.
        return typeof member === 'function' && !Object.hasOwn(member, 'use') ? member.bind(owner) : member;
      },
      // Later wrappers may patch or spread this one.
      set: (_, key, value) => Reflect.set(wrapper, key, value),
      getPrototypeOf: () => Reflect.getPrototypeOf(wrapper),
      ownKeys: () => Reflect.ownKeys(wrapper),
      getOwnPropertyDescriptor: (_, key) => {
        const descriptor = Reflect.getOwnPropertyDescriptor(wrapper, key);
        return descriptor && { ...descriptor, configurable: true };
      },
    },
  );
}
