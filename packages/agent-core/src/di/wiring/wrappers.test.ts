import { describe, expect, jest, test } from '@jest/globals';
import { Container, ContainerModule } from 'inversify';
import { CallWatch } from '../contracts/call-watch.js';
import { AddedServices } from './added-services.js';
import { ModuleLoader } from './module-loader.js';

class Service {
  readonly #owner = {};
  get isLeader(): boolean {
    return true;
  }
  term(): object {
    return this.#owner;
  }
  leader(): void {}
  peers(): void {}
  onDidChange(): void {}
  create(): void {}
  remove(): void {}
}
type Wrap = (inner: Service) => object;

const GROWN = 'Leadership';
const STABLE = 'GroupNetworks';

describe.each(['onActivation', 'rebind'] as const)('a wrapper from %s', (way) => {
  function compose(name: string, wrap: Wrap, { strict = false } = {}) {
    const [token, builtIn] = [Symbol.for(`@steppe/test/${name}`), Symbol.for(`@steppe/test/Default${name}`)];
    const container = new Container({ defaultScope: 'Singleton' });
    const services = new AddedServices(new CallWatch(jest.fn<never>()), { knowsBuiltIns: true });
    if (!strict) services.warnings.tolerate('acme');
    const loader = new ModuleLoader(container, services);
    const inner = new Service();
    let given: object | undefined;
    loader.loadBuiltIn(
      new ContainerModule(({ bind }) => {
        bind(Service).toConstantValue(inner);
        bind(builtIn).toService(Service);
        bind(token).toService(builtIn);
      }),
    );
    const module = new ContainerModule(({ onActivation, rebind }) => {
      if (way === 'onActivation') onActivation(token, (_, wrapped) => (given = wrap(wrapped as Service)));
      else rebind(token).toDynamicValue((context) => (given = wrap(context.get(builtIn))));
    });
    loader.load(module, 'acme');
    loader.watchRebound();
    const service = container.get<Service>(token);
    loader.wrappers.removeMarks();
    return { service, given, inner, warnings: services.warnings.atStart };
  }

  test('gets every call if it is a proxy with only a get trap', () => {
    const term = jest.fn();
    const get = (inner: Service) => (_: object, key: string) => (key === 'term' ? term : Reflect.get(inner, key));
    const { service, given, warnings } = compose(GROWN, (inner) => new Proxy({}, { get: get(inner) }));
    service.term();
    expect([service === given, term.mock.calls, warnings]).toEqual([true, [[]], []]);
  });

  test('keeps its identity, its keys and its spies when it inherits', () => {
    const leader = jest.fn();
    const { service, given, inner, warnings } = compose(GROWN, () => ({ leader }), { strict: true });
    expect([service === given, service.leader === leader, Object.keys(service)]).toEqual([true, true, ['leader']]);
    expect([service.isLeader, service.term() === inner.term()]).toEqual([true, true]);
    expect(warnings).toEqual([expect.stringMatching(/^acme: .*Leadership lacks isLeader, peers, term, onDidChange;/)]);
    expect(Object.getOwnPropertyDescriptor(service, 'term')).toMatchObject({ writable: true, configurable: true });
  });

  test.each([Object.freeze, (own: object) => new Proxy(own, {})])('inherits behind a proxy if it must: %#', (seal) => {
    const { service, inner } = compose(GROWN, () => seal({ leader: jest.fn() }));
    service.leader();
    expect(service.term()).toBe(inner.term());
    expect(Reflect.get(service, 'leader')).toHaveBeenCalledTimes(1);
  });

  test('inherits from each agent that shares it', () => {
    const shared = {};
    for (const { service, inner } of [compose(GROWN, () => shared), compose(GROWN, () => shared)])
      expect(service.term()).toBe(inner.term());
  });

  test('is refused in strict mode if a spread has lost members', () => {
    const copy: Wrap = (inner) => ({ ...(inner as object) });
    expect(() => compose(STABLE, copy, { strict: true })).toThrow(
      /^acme: .*GroupNetworks lacks create, remove, because/,
    );
    expect(compose(STABLE, copy).warnings).toEqual([expect.stringContaining('lacks create, remove;')]);
  });

  test('may leave members out on purpose, and does not gain them', () => {
    const { service, warnings } = compose(STABLE, () => ({ create: jest.fn() }), { strict: true });
    expect(['remove' in service, warnings]).toEqual([false, [expect.stringContaining('lacks remove;')]]);
  });

  test('may be a spread that has every required member', () => {
    const wrap: Wrap = (inner) => ({ ...(inner as object), create: jest.fn(), remove: jest.fn() });
    const { service, inner, warnings } = compose(STABLE, wrap, { strict: true });
    expect([Reflect.ownKeys(service), Reflect.ownKeys(inner), warnings]).toEqual([['create', 'remove'], [], []]);
  });
});
