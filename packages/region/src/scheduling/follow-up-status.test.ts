import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RegionFixture } from '../testing/region-fixture.js';

const DAY_NS = 86_400e9;
const LATER = { ReschedulePolicy: { Unlimited: true, Delay: DAY_NS / 2, DelayFunction: 'constant' } };
const NEVER = { ReschedulePolicy: { Attempts: 0 } };

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
});
afterEach(() => region.stop());

async function run(group: object, job: object = {}): Promise<void> {
  await region.run({ Type: 'batch', ...job }, group);
  await region.settle();
  await region.startAll();
}

test.each([
  ['complete', 'dead', {}],
  ['complete', 'dead', LATER],
  ['failed', 'dead', NEVER],
  ['failed', 'pending', LATER],
] as const)('a job whose task is %s after a disconnect is %s', async (outcome, status, policy) => {
  await run({ Disconnect: { LostAfter: DAY_NS }, ...policy });
  await region.settle(45_000);
  expect(region.live()).toMatchObject([{ clientStatus: 'unknown' }]);
  await region.addNode('n1');
  for (const each of region.live()) await region.report(each, outcome);
  await region.settle();
  expect(region.job()?.status).toBe(status);
});

test.each([
  [{ Stop: true }, {}],
  [{}, { Count: 0 }],
  [{ Meta: { fixed: 'yes' } }, {}],
])('a delayed reschedule holds up no job after %j %j', async (job, group) => {
  await run(LATER);
  for (const each of region.live()) await region.report(each, 'failed');
  await region.settle();
  expect(region.job()?.status).toBe('pending');
  await run({ ...LATER, ...group }, job);
  for (const each of region.live()) await region.report(each, 'complete');
  expect(region.job()?.status).toBe('dead');
});
