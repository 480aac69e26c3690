import { afterEach, expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { jobSpec } from '@steppe/testing';
import { RegionFixture } from '../testing/region-fixture.js';
import { examineJob } from './admit-job.js';

const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 0,
  maxSourceBytes: 1_000_000,
  trackedVersions: 6,
};
const WARNING = 'no Consul is configured: services of this job are registered with Steppe itself';

const region = new RegionFixture();
afterEach(() => region.stop());

test('a job with services for Consul has a warning while no node has Consul', async () => {
  await region.start();
  const warningsOf = (service: object): readonly string[] => {
    const group = {
      Name: 'web',
      Services: [{ Name: 'web', ...service }],
    };
    const job = JOB_WIRE.decode(jobSpec('web', { group }), 'Job');
    return examineJob(region.state.snapshot(), job, SETTINGS).warnings;
  };
  await region.addNode('n1');
  expect(warningsOf({})).toContain(WARNING);
  expect(warningsOf({ Provider: 'nomad' })).not.toContain(WARNING);
  const ofConsul = { Weights: { Passing: 2 }, EnableTagOverride: true };
  const ignored = 'without Consul, these settings of services are ignored: weights, enable_tag_override';
  expect(warningsOf(ofConsul)).toContain(ignored);
  await region.addNode('n2', { attributes: { 'consul.configured': 'true' } });
  expect(warningsOf({})).not.toContain(WARNING);
  expect(warningsOf(ofConsul)).not.toContain(ignored);
});
