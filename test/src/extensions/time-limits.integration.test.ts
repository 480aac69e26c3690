import { expect, test } from '@jest/globals';
import { Reloadable } from '@steppe/agent/di';
import { Clock } from '@steppe/runtime/di';
import { createServerAgent } from '@steppe/server';
import { SimClock } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { ContainerModule } from 'inversify';

test("a call that never settles fails by the agent's clock, and names its extension", async () => {
  const clock = new SimClock();
  const module = new ContainerModule(({ bind, rebind }) => {
    rebind(Clock).toConstantValue(clock);
    bind(Reloadable).toConstantValue({
      name: 'stuck',
      check: () => new Promise(() => undefined),
      reload: async () => undefined,
    });
  });
  const extensions = [{ name: 'acme', module: '', config: {}, modules: [module] }];
  const agent = createServerAgent({ dev: true, settings: { logLevel: 'off' }, extensions });
  const outcome = agent.reload().catch(errorMessage);
  await clock.advance(0);
  await clock.advance(60_000);
  expect(await outcome).toBe('extension "acme": Reloadable "stuck": check() did not finish within 1m0s');
  await agent.stop();
});
