import { expect, jest, test } from '@jest/globals';
import { STORED_ALLOCATION_WIRE } from '@steppe/domain';
import { ACL_POLICIES, ALLOCATIONS } from '@steppe/state/internal';
import { RegionFixture } from '../../testing/region-fixture.js';
import { exposuresOf } from './exposures.js';

test('searches the policies once for each task of a job, however many allocations it has had', async () => {
  const region = new RegionFixture({ isScheduling: false });
  await region.start();
  const { jobModifyIndex } = await region.run();
  const { value } = await region.state.transact((tx) => {
    const allocation = { nodeId: 'n1', namespace: 'default', jobId: 'web', taskGroup: 'front', jobModifyIndex };
    for (let at = 0; at < 50; at += 1)
      tx.put(ALLOCATIONS, { ...STORED_ALLOCATION_WIRE.empty, ...allocation, id: `a${at}` });
    const rows = jest.spyOn(tx, 'rows');
    const exposures = exposuresOf(tx, 'n1');
    return { exposures, searches: rows.mock.calls.filter(([table]) => table.name === ACL_POLICIES.name).length };
  });
  await region.stop();
  expect(value).toEqual({ exposures: [{ kind: 'job', namespace: 'default', name: 'web' }], searches: 1 });
});
