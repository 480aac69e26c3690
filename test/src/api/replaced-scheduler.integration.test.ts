import { expect, test } from '@jest/globals';
import { PlacementRule } from '@steppe/extension';
import { Clock, provide, Random } from '@steppe/runtime/di';
import { builtInScheduler } from '@steppe/scheduler';
import { BatchScheduler } from '@steppe/scheduler/di';
import { ContainerModule } from 'inversify';
import { startServerAgent } from '../kit/test-agent.js';

const rule = new ContainerModule(({ bind }) => {
  bind(PlacementRule).toConstantValue({ name: 'never', isFeasible: () => false });
});
const scheduler = new ContainerModule(({ rebind }) => {
  provide(rebind(BatchScheduler), { clock: Clock, random: Random }, (deps) => builtInScheduler('batch', deps));
});

test.each([
  ['a rule and a replaced scheduler', [rule, scheduler], true],
  ['only a rule', [rule], false],
  ['only a replaced scheduler', [scheduler], false],
])('a server with %s warns only if the rule may be skipped', async (_, modules, warns) => {
  const agent = await startServerAgent({ modules });
  await agent.stop();
  expect(/a replaced scheduler applies .*batch/.test(agent.log.join(''))).toBe(warns);
});
