import { expect, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { DEPLOYMENT_WIRE, UNHEARD_DESCRIPTION } from '@steppe/domain/internal';
import { DEPLOYMENTS, NODES } from '@steppe/state/internal';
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

test('counts all allocations of a node, and sends pages only to callers that ask for them', async () => {
  const agent = await startSchedulingAgent();
  const nodeId = uuidOf(9);
  const place = (n: number, clientStatus: 'running' | 'complete') =>
    agent.placeAllocation({ id: uuidOf(n), nodeId, jobId: 'web', jobType: 'batch', clientStatus, modifyTimeMs: n });
  const read = async (path: string) => {
    const { text, headers } = await agent.request(path);
    const ids = (JSON.parse(text) as { ID: string }[]).map(({ ID }) => Number(ID.at(-1)));
    return { ids, next: headers.get('X-Nomad-NextToken') };
  };
  try {
    for (const n of [1, 2, 3, 4, 5]) {
      await place(n, n === 4 ? 'complete' : 'running');
      await agent.placeEvaluation({ id: uuidOf(n), jobId: 'old', status: 'complete' });
      const deployment = { ...DEPLOYMENT_WIRE.empty, id: uuidOf(n), namespace: 'default', jobId: 'old' };
      await agent.state.transact((tx) => tx.put(DEPLOYMENTS, { ...deployment, status: 'successful' }));
    }
    const path = `/v1/node/${nodeId}/allocations?per_page=2`;
    for (const each of [path, '/v1/job/old/evaluations?per_page=2', '/v1/job/old/deployments?all=true&per_page=2']) {
      expect(await read(each)).toEqual({ ids: [1, 2, 3, 4, 5], next: null });
      expect((await read(`${each}&paged=true`)).ids).toEqual(each === path ? [5, 3] : [5, 4]);
    }
    const first = await read(`${path}&paged=true`);
    // The allocation with which the second page would begin moves to the end.
    await place(2, 'complete');
    const second = await read(`${path}&paged=true&next_token=${first.next}`);
    expect(second.ids).toEqual([1, 4]);
    expect(await read(`${path}&paged=true&next_token=${second.next}`)).toEqual({ ids: [2], next: null });

    const drain = { deadlineMs: 0, ignoreSystemJobs: false, startedAtMs: 3 };
    await agent.state.transact((tx) => tx.put(NODES, nodeOf(nodeId, { drain })));
    expect(await agent.get(`/v1/steppe/node/${nodeId}/allocation-counts`)).toMatchObject([
      { JobType: 'batch', ClientStatus: 'running', Count: 3 },
      { JobType: 'batch', ClientStatus: 'complete', Count: 2, DuringDrain: 1 },
    ]);
  } finally {
    await agent.stop();
  }
});
