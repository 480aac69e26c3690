import { describe, expect, test } from '@jest/globals';
import { ExpressApp, HealthCheck } from '@steppe/agent/di';
import { devAgentConfig } from '@steppe/config';
import { JobRegistry } from '@steppe/region';
import { RpcContribution } from '@steppe/rpc/di';
import { Clock, Logger, provide, Startable, token } from '@steppe/runtime/di';
import { createServerAgent, startTestAgent } from '@steppe/server';
import { StateStore } from '@steppe/state/di';
import { eventually, SimClock } from '@steppe/testing';
import { createWorkerAgent } from '@steppe/worker';
import express from 'express';
import { ContainerModule, postConstruct, preDestroy, type ContainerModuleLoadOptions } from 'inversify';
import { existsSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';

type Load = (options: ContainerModuleLoadOptions) => unknown;

const settings = { logLevel: 'off', ports: { http: 0, rpc: 0, serf: 0 }, client: { enabled: false } };
const workerConfig = devAgentConfig(settings, { server: { enabled: false }, client: { enabled: true } });
const createModule = (load: Load): ContainerModule => new ContainerModule(load as () => void);
const loaded = (load: Load) => ({ name: 'acme', module: '', config: {}, modules: [createModule(load)] });
const serverWith = (load: Load) => createServerAgent({ dev: true, settings, extensions: [loaded(load)] });
const workerWith = (load: Load) => createWorkerAgent({ config: workerConfig, modules: [createModule(load)] });

const Own = token<unknown>('@acme/Own');
const Copy = {
  JobRegistry: class {
    readonly isOwn = true;
  },
}.JobRegistry;
const idle = { name: 'mailer', phase: 'work', start: async () => undefined, stop: async () => undefined } as const;
const fail = (): never => {
  throw new Error('no disk');
};
/** Makes the agent resolve a service. */
const use = ({ bind }: ContainerModuleLoadOptions, service: typeof Own): void =>
  provide(bind(Startable), { service }, () => idle);

class Failing {
  readonly disk = fail();
}
class Slow {
  async open(): Promise<void> {}
}
postConstruct()(Slow.prototype, 'open', { value: async () => undefined });

describe('wiring', () => {
  test.each<[string, Load]>([
    ['rebind(@acme/Own) has no effect, because @acme/Own is not bound', (o) => o.rebind(Own).toConstantValue(1)],
    ['unbind(@acme/Own) has no effect', (o) => o.unbind(Own)],
    ['onActivation(@acme/Own) has no effect', (o) => o.onActivation(Own, fail)],
    ['onDeactivation(@acme/Own) has no effect', (o) => o.onDeactivation(Own, fail)],
    [
      'rebind(JobRegistry) has no effect, because JobRegistry is not bound. Another class',
      (o) => o.rebind(Copy).toSelf(),
    ],
    [
      'onActivation(JobRegistry) has no effect, because JobRegistry is not bound. Another',
      (o) => o.onActivation(Copy, fail),
    ],
    ['bind(JobRegistry) has no effect, because nothing uses it. Another class', (o) => o.bind(Copy).toSelf()],
    ['@steppe/runtime/Startable needs JobRegistry, which is not bound. Another class', (o) => use(o, Copy)],
    ['@steppe/runtime/Startable needs @acme/Own, which is not bound', (o) => use(o, Own)],
    ['@steppe/runtime/Startable needs @acme/Own, which is not bound', (o) => o.bind<unknown>(Startable).toService(Own)],
    ['@steppe/runtime/Clock is bound more than once', (o) => o.bind(Clock).toConstantValue(new SimClock())],
    ['no disk', fail],
    ['the module is asynchronous', async () => fail()],
    ['the factory of @steppe/agent/HealthCheck failed: no disk', (o) => provide(o.bind(HealthCheck), {}, fail)],
    [
      'the factory of @steppe/runtime/Startable is asynchronous',
      (o) => o.bind(Startable).toDynamicValue(async () => fail()),
    ],
    ['the value of @acme/Own is a promise', (o) => o.bind(Own).toConstantValue(Promise.resolve())],
    ['onActivation of JobRegistry failed: no disk', (o) => o.onActivation(JobRegistry, fail)],
    ['failed to create Failing: no disk', (o) => [o.bind(Failing).toSelf(), use(o, Failing)]],
    ['@postConstruct of Slow is asynchronous', (o) => [o.bind(Slow).toSelf(), use(o, Slow)]],
  ])('names the extension: %s', (message, load) => {
    expect(() => serverWith(load)).toThrow(
      expect.objectContaining({
        code: 'AGENT_WIRING_INVALID',
        message: expect.stringContaining(`cannot compose the agent: extension "acme": ${message}`),
      }),
    );
  });

  test('names the position of a module, and the role that the agent lacks', () => {
    expect(() => workerWith((o) => o.onActivation(StateStore, fail))).toThrow(
      /modules\[0\]: onActivation\(.*StateStore\) has no effect.* no server role.*isBound/,
    );
  });

  test.each<[string, Load]>([
    ['an override behind isBound', (o) => o.isBound(StateStore) && o.onActivation(StateStore, fail)],
    ['a binding that this role does not use', (o) => provide(o.bind(Own), { state: StateStore }, fail)],
    ['rebind of an optional service', (o) => o.rebind(ExpressApp).toConstantValue(express())],
    ['a handler before its binding', (o) => [o.onActivation(Own, fail), o.bind(Own).toConstantValue(1)]],
    [
      'an own class with the name of a built-in one',
      (o) => {
        const { Lifecycle } = {
          Lifecycle: class {
            readonly isOwn = true;
          },
        };
        o.bind(Lifecycle).toSelf();
        use(o, Lifecycle);
      },
    ],
  ])('accepts %s', async (_, load) => {
    await expect(workerWith(load).stop()).resolves.toBeUndefined();
  });

  test('refuses RPC methods without a schema, also with extensions', () => {
    const method = { kind: 'unary', name: 'Acme.Open', callers: ['client'] };
    const endpoints = [{ method, handle: async () => ({}) }];
    expect(() => serverWith((o) => o.bind(RpcContribution).toConstantValue({ endpoints } as never))).toThrow(
      'without a schema for their requests: Acme.Open',
    );
  });
});

describe('options', () => {
  test.each<[object, string]>([
    [{ dev: true, module: [] }, 'createServerAgent has no option module; did you mean modules?'],
    [{ dev: true, modules: createModule(fail) }, 'the option modules of createServerAgent must be a list'],
    [{ dev: true, modules: [{}] }, 'modules[0]: expected a ContainerModule'],
    [{ dev: true, config: workerConfig }, 'the options dev and config exclude each other'],
    [{ config: workerConfig, settings }, 'the option settings needs dev: true'],
    [{ dev: true, settings: { acl: { enabeld: true } } }, 'settings.acl.enabeld is not a setting'],
    [
      { dev: true, settings: { extension: [{ name: 'a' }] } },
      'extension "a" is in the configuration, but was not loaded',
    ],
    [{ dev: true, extensions: [loaded(fail), loaded(fail)] }, 'extension "acme" is loaded twice'],
    [{ dev: true, extensions: [fail] }, 'extensions[0] must be a loaded extension'],
  ])('case %# is refused', (options, message) => {
    expect(() => createServerAgent(options as never)).toThrow(message);
  });

  test('of the worker are checked too', () => {
    expect(() => createWorkerAgent({ config: workerConfig, httpListner: false } as never)).toThrow(
      expect.objectContaining({ code: 'AGENT_OPTIONS_INVALID', message: expect.stringContaining('httpListener?') }),
    );
  });

  test('dev needs no other', () => {
    expect(createServerAgent({ dev: true }).identity.roles).toEqual({ server: true, client: true });
  });
});

describe('deactivation', () => {
  function recording(start: () => Promise<void> = idle.start) {
    const calls: string[] = [];
    const later = (call: string) => async (): Promise<void> => {
      await setImmediate();
      calls.push(call);
    };
    class Pool {
      close(): Promise<void> {
        return later('preDestroy')();
      }
    }
    preDestroy()(Pool.prototype, 'close', { value: later('') });
    const load: Load = ({ bind, onDeactivation }) => {
      onDeactivation(Logger, later('built-in service'));
      bind(Pool).toSelf();
      bind(Own).toConstantValue(1).onDeactivation(fail);
      bind(Startable)
        .toResolvedValue((_pool: Pool, _own: unknown) => ({ ...idle, start, stop: later('stop') }), [Pool, Own])
        .onDeactivation(later('dependent'));
    };
    return { calls, load };
  }
  const ALL = ['stop', 'dependent', 'preDestroy', 'built-in service'];

  test('follows the stop, once, in reverse order of creation, and logs errors', async () => {
    const { calls, load } = recording();
    const agent = await startTestAgent({ modules: [createModule(load)], settings: { client: { enabled: false } } });
    await Promise.all([agent.stop(), agent.stop()]);
    expect(calls).toEqual(ALL);
    expect(agent.log.join('')).toMatch(/failed to deactivate service.*modules\[0\].*@acme\/Own.*no disk/);
  });

  test('follows a failed start, whose error names the extension', async () => {
    const { calls, load } = recording(async () => fail());
    const agent = serverWith(load);
    await expect(agent.start()).rejects.toThrow('extension "acme": mailer failed to start: no disk');
    expect(calls).toEqual(ALL);
    await agent.stop();
    expect(calls).toEqual(ALL);
  });

  test('gives up on a handler that hangs', async () => {
    const clock = new SimClock();
    let isStopped = false;
    const agent = serverWith(({ rebind, onDeactivation }) => {
      rebind(Clock).toConstantValue(clock);
      onDeactivation(Logger, () => new Promise(() => undefined));
    });
    void agent.stop().then(() => (isStopped = true));
    await eventually(async () => {
      await clock.advance(5_000);
      expect(isStopped).toBe(true);
    });
  });
});

describe('startTestAgent', () => {
  test('is ready, has a management token, and leaves no directory', async () => {
    const agent = await startTestAgent({ settings: { acl: { enabled: true } } });
    try {
      expect(await agent.request('/v1/nodes')).toMatchObject({ status: 200, body: [{ Status: 'ready' }] });
      expect(await agent.request('/v1/nodes', { token: '' })).toMatchObject({ status: 403, body: 'Permission denied' });
      expect(await agent.request('/v1/namespace', { body: { Name: 'a' } })).toMatchObject({ status: 200 });
    } finally {
      await agent.stop();
    }
    expect(existsSync(agent.directory)).toBe(false);
  });

  test('names an extension that fails', async () => {
    await expect(startTestAgent({ extensions: [{ extension: fail, name: 'a' }] })).rejects.toThrow(
      'extension "a": no disk',
    );
  });
});
