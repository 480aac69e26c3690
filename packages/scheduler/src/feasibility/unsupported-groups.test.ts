import { describe, expect, test } from '@jest/globals';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const MESH = { Services: [{ Name: 'web', Connect: { Native: true } }] };
const REASON = { front: { constraintFiltered: { 'connect is not supported': expect.any(Number) } } };

describe.each(['service', 'batch', 'system', 'sysbatch'])('a %s job that needs a missing feature', (type) => {
  const isSystem = type.startsWith('sys');
  const version = (group: object, task: object = {}) =>
    jobOf({ Type: type, TaskGroups: [groupOf({ Count: isSystem ? 1 : 2, ...group }, task)] });
  const running = (harness: SchedulerHarness) =>
    harness.live().map(({ id, jobModifyIndex }) => `${id} ${jobModifyIndex}`);

  async function started(): Promise<SchedulerHarness> {
    const harness = new SchedulerHarness({ nodes: 2 });
    harness.job(version({}));
    await harness.process({ type });
    harness.judge(harness.allocations());
    await harness.process({ type });
    expect(harness.live()).toHaveLength(2);
    return harness;
  }

  test('is not placed, and the evaluation says why', async () => {
    const harness = new SchedulerHarness({ nodes: 2 });
    harness.job(version(MESH));
    expect(await harness.process({ type })).toMatchObject({ failedTgAllocs: REASON });
    expect(harness.allocations()).toEqual([]);
  });

  test.each([
    ['in place', {}],
    ['by replacing them', { Env: { VERSION: '2' } }],
  ])('keeps its allocations if it would update them %s', async (_, task) => {
    const harness = await started();
    const before = running(harness);
    harness.job(version(MESH, task));
    expect(await harness.process({ type })).toMatchObject({ failedTgAllocs: REASON });
    expect(running(harness)).toEqual(before);
  });

  test('keeps the allocations that an earlier release has placed', async () => {
    const harness = await started();
    const { version: jobVersion, jobModifyIndex } = harness.job(version(MESH));
    harness.region.writeAllocations(harness.live().map((each) => ({ ...each, jobVersion, jobModifyIndex })));
    const before = running(harness);
    harness.node('new');
    await harness.process({ type, triggeredBy: 'node-update', nodeId: 'new' });
    expect(running(harness)).toEqual(before);
  });
});
