import { afterEach, describe, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { root } from '../workspace/workspace-dirs.js';
import { RegionOperator } from './region-operator.js';
import { startRelease } from './release-agents.js';
import { REMOVING_RELEASES, replayed } from './releases.js';
import { serverOf } from './removal-workload.js';
import { removeRegion } from './stored-content.js';
import { extract, removedArchiveOf } from './stored-regions.js';

describe.each(replayed(REMOVING_RELEASES))('a server that %s has removed', (release) => {
  let region: RegionOperator;
  afterEach(() => removeRegion(region));

  test('stays held back, although no state tells it so', async () => {
    const plan = serverOf(release, 2);
    region = new RegionOperator(extract(removedArchiveOf(release)), plan.host);
    await startRelease(region.cluster, root, plan);
    await eventually(async () =>
      expect((await region.request('/v1/agent/health')).text).toContain('was removed from its region'),
    );
  });
});
