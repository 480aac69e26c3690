import { expect, test } from '@jest/globals';
import { PlacementRule } from '@steppe/extension';
import { NODES } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { sampleJob, nodeOf, startSchedulingAgent, uuidOf } from './scheduling-agent.js';

const startWith = (rule: PlacementRule) =>
  startSchedulingAgent({
    settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 1 } },
    modules: [new ContainerModule(({ bind }) => void bind(PlacementRule).toConstantValue(rule))],
  });

test('a rule from a plain module steers placement', async () => {
  const agent = await startWith({ name: 'seventh', isFeasible: ({ node }) => node.id === uuidOf(7) });
  try {
    await agent.state.transact((tx) => {
      for (let n = 0; n < 10; n += 1) tx.put(NODES, nodeOf(uuidOf(n)));
    });
    await agent.put('/v1/jobs', { Job: sampleJob('web') });
    await eventually(async () => {
      expect(await agent.get('/v1/job/web/allocations')).toMatchObject([{ NodeID: uuidOf(7) }, { NodeID: uuidOf(7) }]);
    });
  } finally {
    await agent.stop();
  }
});

test('a server does not start with an invalid rule', async () => {
  await expect(startWith({ name: 'empty' })).rejects.toThrow('placement rule "empty" needs isFeasible or score');
});
