import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EVALUATIONS } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { secretOf } from '../kit/test-agent.js';
import {
  nodeOf,
  SAMPLE_TASK,
  sampleJob,
  startSchedulingAgent,
  uuidOf,
  type SchedulingAgent,
} from './scheduling-agent.js';

const NODE = uuidOf(1);
const TaskGroups = [{ Name: 'front', Tasks: [{ ...SAMPLE_TASK, Resources: { CPU: 3_000, MemoryMB: 300 } }] }];
const LOW = sampleJob('low', { Namespace: 'other', Priority: 20, TaskGroups });
const HIGH = sampleJob('high', { Type: 'system', Priority: 90, TaskGroups });
const writer = (namespace: string): string => `namespace "${namespace}" { policy = "write" } node { policy = "read" }`;

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({ settings: {}, tokens: { default: writer('default'), other: writer('other') } });
  await agent.put('/v1/namespace/other', { Name: 'other' }, 'root');
  await agent.state.transact((tx) => tx.put(NODES, nodeOf(NODE)));
});
afterAll(() => agent.stop());

async function run(Job: { readonly ID: string }) {
  await agent.put('/v1/jobs', { Job }, 'root');
  return eventually(() => {
    const snapshot = agent.state.snapshot();
    const allocation = snapshot.rows(ALLOCATIONS).find(({ jobId }) => jobId === Job.ID);
    expect(snapshot.get(EVALUATIONS, allocation?.evalId ?? '')?.status).toBe('complete');
    return allocation!;
  });
}

const read = async (path: string, token: string): Promise<string> => JSON.stringify(await agent.get(path, token));

async function readEvents(namespace: string, until: RegExp): Promise<string> {
  const url = `${agent.url}/v1/event/stream?index=1&topic=Allocation&topic=Evaluation&namespace=${namespace}`;
  const { body } = await fetch(url, { headers: { 'X-Nomad-Token': secretOf(namespace) } });
  let text = '';
  for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (until.test(text) && text.endsWith('\n')) break;
  }
  expect(text).toMatch(until);
  return text;
}

test('a preemption names allocations only to those who may read their namespace', async () => {
  const low = await run(LOW);
  expect((await agent.put('/v1/job/high/plan', { Job: HIGH }, 'root')).text).toContain(low.id);
  expect((await agent.put('/v1/job/high/plan', { Job: HIGH }, 'default')).json()).toMatchObject({
    Annotations: { PreemptedAllocs: null, DesiredTGUpdates: { front: { Preemptions: 1 } } },
    Warnings: expect.stringContaining('where you lack read-job: 1'),
  });

  const high = await run(HIGH);
  for (const [own, foreign] of [
    [high, low],
    [low, high],
  ] as const) {
    const { id, evalId, jobId, namespace } = own;
    for (const path of [
      `allocation/${id}`,
      'allocations',
      `evaluation/${evalId}`,
      `evaluation/${evalId}/allocations`,
      'evaluations',
      `job/${jobId}/allocations`,
      `job/${jobId}/evaluations`,
      `node/${NODE}/allocations`,
    ]) {
      // A reply that is cached for one caller must not reach the next.
      await read(`/v1/${path}?namespace=${namespace}`, 'root');
      expect(`${path} ${await read(`/v1/${path}?namespace=${namespace}`, namespace)}`).not.toContain(foreign.id);
    }
    const filter = encodeURIComponent(`PreemptedAllocations is not empty or PreemptedByAllocation == "${foreign.id}"`);
    expect(await read(`/v1/allocations?namespace=${namespace}&filter=${filter}`, namespace)).toBe('[]');
    expect(await readEvents(namespace, /"evict"|"Preemptions":1/)).not.toContain(foreign.id);
    expect(await read(`/v1/allocation/${id}`, 'root')).toContain(foreign.id);
  }
  expect(await read(`/v1/evaluation/${high.evalId}`, 'root')).toContain(low.id);
});
