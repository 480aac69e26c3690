import { expect, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { UNHEARD_DESCRIPTION } from '@steppe/domain/internal';
import { NODES } from '@steppe/state';
import { nodeOf, startSchedulingAgent, uuidOf } from './scheduling-agent.js';

const driver = (detected: boolean): Partial<Node> => ({
  drivers: { docker: { attributes: {}, detected, healthy: false, healthDescription: '', updateTimeMs: 0 } },
});

test('counts each node once, in its worst condition', async () => {
  const agent = await startSchedulingAgent();
  try {
    const nodes: readonly Partial<Node>[] = [
      {},
      driver(false),
      driver(true),
      { schedulingEligibility: 'ineligible' },
      { schedulingEligibility: 'ineligible', status: 'down' },
    ];
    await agent.state.transact((tx) => {
      for (const [at, changes] of nodes.entries()) tx.put(NODES, nodeOf(uuidOf(at + 1), changes));
    });
    expect(await agent.get('/v1/nodes/counts')).toEqual([
      { Status: 'ready', Count: 2 },
      { Status: 'unhealthy', Count: 1 },
      { Status: 'ineligible', Count: 1 },
      { Status: 'down', Count: 1 },
    ]);
  } finally {
    await agent.stop();
  }
});

test('filters by Unheard, although only unheard nodes show that field', async () => {
  const agent = await startSchedulingAgent();
  try {
    await agent.state.transact((tx) => {
      tx.put(NODES, nodeOf(uuidOf(1)));
      tx.put(NODES, nodeOf(uuidOf(2), { statusDescription: UNHEARD_DESCRIPTION }));
    });
    expect(await agent.get('/v1/nodes?filter=Unheard==true')).toMatchObject([{ ID: uuidOf(2), Unheard: true }]);
    expect(await agent.get('/v1/nodes?filter=Unheard==false')).toMatchObject([{ ID: uuidOf(1) }]);
  } finally {
    await agent.stop();
  }
});
