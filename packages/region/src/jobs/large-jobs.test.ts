import { afterEach, expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import { EVALUATIONS, MemoryEngine } from '@steppe/state';
import { ALLOCATIONS, SCALING_EVENTS } from '@steppe/state/internal';
import { allocationRow, evaluationRow } from '../testing/job-rows-of.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { JobRegistry } from './job-registry.js';

/** Limits the size of a transaction, as etcd does. */
class SmallEngine extends MemoryEngine {
  override readonly limits = { mutations: 127, bytes: 1_048_576 };
}

const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 0,
  maxSourceBytes: 1_000_000,
  trackedVersions: 6,
};

let region: RegionFixture;
afterEach(() => region.stop());

/** Stores a job with 600 allocations and as many evaluations. */
async function startWith(status: Evaluation['status']): Promise<void> {
  region = new RegionFixture({ engine: new SmallEngine(), isScheduling: false });
  await region.start();
  await region.run();
  for (let at = 0; at < 600; at += 1) {
    await region.state.transact((tx) => {
      tx.put(ALLOCATIONS, allocationRow(`a${at}`));
      tx.put(EVALUATIONS, evaluationRow(`e${at}`, { status }));
    });
  }
}

const idsWith = (wanted: string): readonly string[] =>
  region.evaluations().flatMap(({ id, status }) => (status === wanted ? [id] : []));

test('purges a job with more pending evaluations than fit in one commit', async () => {
  await startWith('pending');
  const options = { purge: true, evalPriority: 0, noShutdownDelay: false };
  const { evalId } = await new JobRegistry(SETTINGS, region).deregister({ namespace: 'default', id: 'web' }, options);
  expect([region.job(), region.allocations(), idsWith('pending')]).toEqual([undefined, [], [evalId]]);
});

test('an evaluation cancels more blocked ones than fit in one commit', async () => {
  await startWith('blocked');
  await region.store.writeEvaluations([evaluationRow('successful')]);
  expect([idsWith('blocked').length, idsWith('canceled').length]).toEqual([0, 600]);
});

test.each([true, false])('deletes a job with more scaled groups than fit in one commit; purge: %p', async (purge) => {
  region = new RegionFixture({ engine: new SmallEngine(), isScheduling: false });
  await region.start();
  await region.run();
  const key = { namespace: 'default', id: 'web' };
  for (let at = 0; at < 200; at += 1) {
    await region.state.transact((tx) => tx.put(SCALING_EVENTS, { ...key, group: `g${at}`, events: [] }));
  }
  await new JobRegistry(SETTINGS, region).deregister(key, { purge, evalPriority: 0, noShutdownDelay: false });
  await region.store.writeEvaluations(region.evaluations().map((each) => ({ ...each, status: 'complete' })));
  await region.store.deleteJobs([key]);
  expect([region.job(), region.state.snapshot().count(SCALING_EVENTS)]).toEqual([undefined, 0]);
});
