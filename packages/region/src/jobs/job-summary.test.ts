import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import { EVALUATION_WIRE } from '@steppe/domain/internal';
import { putEvaluations } from '../scheduling/region-writes.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { groupSummaries } from './job-summary.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
});
afterEach(() => region.stop());

const evaluationOf = (id: string, status: string, front: number): Evaluation => ({
  ...EVALUATION_WIRE.empty,
  id,
  namespace: 'default',
  jobId: 'web',
  status,
  queuedAllocations: { front },
});

test('a canceled evaluation no longer counts as queued', async () => {
  const job = await region.run();
  const write = (evaluation: Evaluation) => region.state.transact((tx) => putEvaluations(tx, [evaluation]));
  const queued = () => groupSummaries(region.state.snapshot(), job)['front']?.Queued;
  await write(evaluationOf('waiting', 'blocked', 1));
  expect(queued()).toBe(1);
  // Cancels the blocked evaluation in the same write, so that both have the same index.
  await write(evaluationOf('placed', 'complete', 0));
  expect(region.evaluations().find(({ id }) => id === 'waiting')?.status).toBe('canceled');
  expect(queued()).toBe(0);
});
