import { expect, jest, test } from '@jest/globals';
import { Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { createServerAgent } from './create-server-agent.js';

test('the first phase has begun when start returns', async () => {
  const start = jest.fn(async () => undefined);
  const own = new ContainerModule(({ bind }) => {
    bind(Startable).toConstantValue({ name: 'own', phase: 'storage', start, stop: async () => undefined });
  });
  const settings = { logLevel: 'off', ports: { rpc: 0, serf: 0 }, client: { enabled: false } } as const;
  const agent = createServerAgent({ dev: true, settings, modules: [own], httpListener: false });
  await Promise.allSettled([agent.start(), agent.stop()]);
  expect(start).toHaveBeenCalledTimes(1);
});
