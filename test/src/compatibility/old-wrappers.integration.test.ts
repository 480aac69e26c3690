import { expect, test } from '@jest/globals';
import { TokenResolver } from '@steppe/acl/di';
import { HealthCheck, HttpRouteContribution } from '@steppe/agent/di';
import { ClientRuntime, DefaultClientRuntime } from '@steppe/client/di';
import { FreshTokenResolver } from '@steppe/region';
import { Clock, provide, Random } from '@steppe/runtime/di';
import { EvalBroker as Broker, GenericScheduler, SystemScheduler } from '@steppe/scheduler';
import { BatchScheduler, EvalBroker, SysbatchScheduler } from '@steppe/scheduler/di';
import { eventually, jobSpec } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, startServerAgent } from '../kit/test-agent.js';

/** The methods of `ClientRuntime` in the first release. */
const METHODS = ['servers', 'setServers', 'allocations', 'files', 'usage', 'restart', 'signal', 'hostUsage'] as const;

const wrap = (inner: ClientRuntime) =>
  Object.freeze({
    ...Object.fromEntries(METHODS.map((name) => [name, inner[name].bind(inner)])),
    nodeId: inner.nodeId,
    nodeSecret: inner.nodeSecret,
    stats: () => ({ ...inner.stats(), wrapped: 'yes' }),
  }) as unknown as ClientRuntime;

test('a wrapper keeps its own methods, and inherits those that were added after it was written', async () => {
  const module = new ContainerModule(({ rebind }) => {
    provide(rebind(ClientRuntime), { inner: DefaultClientRuntime }, ({ inner }) => wrap(inner));
  });
  const agent = await startDevAgent({ modules: [module], settings: { client: { meta: { rack: 'r1' } } } });
  try {
    expect((await agent.request('/v1/agent/self')).json()).toMatchObject({ stats: { client: { wrapped: 'yes' } } });
    expect((await agent.request('/v1/client/metadata')).json()).toMatchObject({ Meta: { rack: 'r1' } });
  } finally {
    await agent.stop();
  }
});

test('a health check may have a `code` of its own, which is not reported', async () => {
  const check = () => ({ ok: true, message: 'slow', code: 200 });
  const module = new ContainerModule(({ bind }) => {
    bind(HealthCheck).toConstantValue({ name: 'upstream', role: 'server', order: -100, check });
  });
  const agent = await startServerAgent({ modules: [module] });
  try {
    expect((await agent.request('/v1/agent/health')).json()).toEqual({ server: { ok: true, message: 'slow' } });
  } finally {
    await agent.stop();
  }
});

test('jobs are placed through a broker of 0.3.0 that the module has created itself', async () => {
  const module = new ContainerModule(({ rebind }) => {
    provide(rebind(EvalBroker), { clock: Clock, random: Random }, (deps) => {
      const inner = new Broker({}, deps);
      const get = (_: object, name: string) => {
        const member: unknown = name === 'opening' ? undefined : Reflect.get(inner, name);
        return typeof member === 'function' ? member.bind(inner) : member;
      };
      return new Proxy({}, { get }) as Broker;
    });
  });
  const agent = await startDevAgent({ modules: [module, realTasksModule] });
  try {
    await agent.request('/v1/jobs', { method: 'PUT', body: JSON.stringify({ Job: jobSpec('one') }) });
    await eventually(async () => expect((await agent.request('/v1/allocations')).json()).toHaveLength(1));
  } finally {
    await agent.stop();
  }
});

test('built-in services are instances of the classes that the packages export', async () => {
  let injected: unknown;
  const module = new ContainerModule(({ bind }) => {
    const tokens = { batch: BatchScheduler, sysbatch: SysbatchScheduler, resolver: TokenResolver };
    provide(bind(HttpRouteContribution), tokens, (services) => {
      injected = services;
      return { routes: [] };
    });
  });
  await (await startServerAgent({ modules: [module], tokens: {} })).stop();
  expect(injected).toEqual({
    batch: expect.any(GenericScheduler),
    sysbatch: expect.any(SystemScheduler),
    resolver: expect.any(FreshTokenResolver),
  });
});

test("a user's own service with the name of a built-in one is replaced, and not completed", async () => {
  let injected: unknown;
  const module = new ContainerModule(({ bind, onActivation }) => {
    bind('Agent').toConstantValue('first');
    onActivation('Agent', () => 'second');
    provide(bind(HttpRouteContribution), { own: 'Agent' }, ({ own }) => {
      injected = own;
      return { routes: [] };
    });
  });
  await (await startServerAgent({ modules: [module] })).stop();
  expect(injected).toBe('second');
});
