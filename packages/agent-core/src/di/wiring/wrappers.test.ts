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
  readonly leader = undefined;
  peers(): void {}
  onDidChange(): void {}
  create(): void {}
  remove(): void {}
}
type Wrap = (inner: Service) => object;

describe.each(['onActivation', 'rebind'] as const)('a wrapper from %s', (way) => {
  function compose(name: string, wrap: Wrap) {
    const [token, builtIn] = [Symbol.for(`@steppe/test/${name}`), Symbol.for(`@steppe/test/Default${name}`)];
    const container = new Container({ defaultScope: 'Singleton' });
    const services = new AddedServices(new CallWatch(jest.fn<never>()), { knowsBuiltIns: true });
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
    return { service, given };
  }

  test('may be a proxy with only a get trap, also if a member has no value', () => {
    const term = jest.fn();
    const get = (inner: Service) => (_: object, key: string) => (key === 'term' ? term : Reflect.get(inner, key));
    const { service, given } = compose('Leadership', (inner) => new Proxy({}, { get: get(inner) }));
    service.term();
    expect([service === given, term.mock.calls]).toEqual([true, [[]]]);
  });

  test.each<[string, string, Wrap]>([
    ['Leadership', 'isLeader, peers, term, onDidChange', () => ({ leader: undefined })],
    ['Leadership', 'isLeader, peers, term, onDidChange', () => new Proxy({}, {})],
    ['GroupNetworks', 'create, remove', (inner) => ({ ...(inner as object) })],
    ['GroupNetworks', 'remove', () => ({ create: jest.fn() })],
    ['EvalBroker', 'isLeader, term, peers, onDidChange, create, remove', (inner) => ({ ...(inner as object) })],
  ])('of %s is refused if it lacks %s', (name, lost, wrap) => {
    expect(() => compose(name, wrap)).toThrow(`acme: the replacement of @steppe/test/${name} lacks ${lost}; implement`);
  });

  test('needs only the members of the interface', () => {
    const { service, given } = compose('GroupNetworks', () => Object.freeze({ create: jest.fn(), remove: jest.fn() }));
    expect(service).toBe(given);
  });
});
