import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { newProgress } from '../deployments/group-progress.js';
import { newDeployment } from '../deployments/planned-deployment.js';
import { allocationOf } from '../testing/allocation-of.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { MemoryRegion } from '../testing/memory-region.js';
import { nodeOf } from '../testing/node-of.js';
import { planOf } from '../testing/plan-of.js';
import { evaluatePlan } from './evaluate-plan.js';

const STRATEGY = {
  staggerMs: 0,
  maxParallel: 1,
  healthCheck: 'checks',
  minHealthyTimeMs: 0,
  healthyDeadlineMs: 0,
  progressDeadlineMs: 0,
  canary: 1,
  autoRevert: false,
  autoPromote: false,
};

test('a plan loses only the new canaries of groups that have been promoted since', () => {
  const region = new MemoryRegion(new SimClock());
  const job = region.writeJob(jobOf({ TaskGroups: [groupOf(), groupOf({ Name: 'back' })] }));
  const back = newProgress(STRATEGY, { desiredTotal: 2, desiredCanaries: 1 });
  const groups = { front: { ...back, promoted: true }, back };
  region.writeDeployments([newDeployment(job, { id: 'd', evalPriority: 50 }, groups)]);
  const place = [
    { nodeId: 'late', taskGroup: 'front', canary: true },
    { nodeId: 'plain', taskGroup: 'front', canary: false },
    { nodeId: 'awaited', taskGroup: 'back', canary: true },
  ].map(({ nodeId, taskGroup, canary }) => {
    region.writeNode(nodeOf(nodeId));
    const deploymentStatus = { healthy: undefined, timestampMs: 0, canary, modifyIndex: 0 };
    return allocationOf(nodeId, { nodeId, taskGroup, deploymentId: 'd', deploymentStatus, clientStatus: 'pending' });
  });

  const { result, refusals } = evaluatePlan(region.state(), planOf({ place }));
  expect(Object.fromEntries(refusals)).toEqual({ late: 'canary "web.front[late]" is no longer needed' });
  expect(Object.keys(result.nodeAllocation)).toEqual(['plain', 'awaited']);
});
