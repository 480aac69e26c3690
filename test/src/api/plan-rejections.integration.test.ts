import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import { Clock } from '@steppe/runtime/di';
import type { SchedulerContribution } from '@steppe/scheduler';
import { ServiceScheduler } from '@steppe/scheduler/di';
import { NODES } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { ObservedClock } from '../kit/observed-clock.js';
import { nodeOf, sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

const NODE = uuidOf(1);

/** Places allocations on the node that do not fit. */
const greedy: SchedulerContribution = {
  type: 'service',
  process: async (evaluation, planner) => {
    const job = planner.state.job(evaluation.namespace, evaluation.jobId);
    if (job === undefined) throw new Error('the job is gone');
    const { namespace, id, priority, modifyIndex } = job;
    const tooMuch = {
      ...ALLOCATION_WIRE.empty,
      id: uuidOf(modifyIndex),
      evalId: evaluation.id,
      name: `${id}.front[0]`,
      taskGroup: 'front',
      namespace,
      nodeId: NODE,
      jobId: id,
      jobModifyIndex: job.jobModifyIndex,
      allocatedResources: {
        tasks: { main: { cpu: { cpuShares: 1_000_000 }, memory: { memoryMb: 1, memoryMaxMb: 0 } } },
        shared: { diskMb: 0, networks: [], ports: [] },
      },
    };
    const plan = { priority, allAtOnce: false, job: { namespace, id }, nodeUpdate: {} };
    await planner.submitPlan({ ...plan, nodeAllocation: { [NODE]: [tooMuch] } });
    await planner.updateEval({ ...evaluation, status: 'complete' });
  },
};

const clock = new ObservedClock();
let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    settings: {
      server: {
        enabled: true,
        bootstrapExpect: 1,
        numSchedulers: 1,
        planRejectionTracker: { enabled: true, nodeThreshold: 2, nodeWindowMs: 120_000 },
      },
    },
    modules: [
      new ContainerModule(({ rebind }) => {
        rebind(ServiceScheduler).toConstantValue(greedy);
        rebind(Clock).toConstantValue(clock);
      }),
    ],
  });
  await agent.state.transact((tx) => tx.put(NODES, nodeOf(NODE)));
});
afterAll(() => agent.stop());

/** Causes another rejected plan. */
async function register(id: string): Promise<void> {
  const { EvalID } = (await agent.put('/v1/jobs', { Job: sampleJob(id) })).json() as { EvalID: string };
  await eventually(async () => {
    expect(await agent.get(`/v1/evaluation/${EvalID}`)).toMatchObject({ Status: 'complete' });
  });
}

test('rejections that are older than the window do not count', async () => {
  for (const id of ['old', 'later']) {
    await register(id);
    clock.shift(121_000);
  }
  expect(await agent.get(`/v1/node/${NODE}`)).toMatchObject({ SchedulingEligibility: 'eligible' });
});

test('a node that rejects many plans becomes ineligible and shows the reason', async () => {
  await register('first');
  expect(await agent.get(`/v1/node/${NODE}`)).toMatchObject({ SchedulingEligibility: 'eligible' });
  await register('second');
  await eventually(async () => {
    expect(await agent.get(`/v1/node/${NODE}`)).toMatchObject({
      SchedulingEligibility: 'ineligible',
      Events: [{ Message: 'Node marked as ineligible for scheduling due to multiple plan rejections' }],
    });
  });
});
