import { afterEach, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { root } from '../workspace/workspace-dirs.js';
import { RegionOperator } from './region-operator.js';
import { startRelease } from './release-agents.js';
import { REMOVING_RELEASES, replayed } from './releases.js';
import { serverOf } from './removal-workload.js';
import { removeRegion } from './stored-content.js';
import { extract, removedArchiveOf } from './stored-regions.js';

skipUnless(
  describe,
  REMOVING_RELEASES.length > 0,
  'no release removes servers yet',
)('a removed server', () => {
  let region: RegionOperator;
  afterEach(() => removeRegion(region));

  test('stays held back, although no state tells it so', async () => {
    for (const release of replayed(REMOVING_RELEASES)) {
      const plan = serverOf(release, 2);
      region = new RegionOperator(extract(removedArchiveOf(release)), plan.host);
      await startRelease(region.cluster, root, plan);
      await eventually(async () =>
        expect((await region.request('/v1/agent/health')).text).toContain('was removed from its region'),
      );
      await region.cluster.stop();
    }
  });
});
