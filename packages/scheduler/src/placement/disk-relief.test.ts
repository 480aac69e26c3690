import { expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import { evaluatePlan } from '../plan/evaluate-plan.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { planOf } from '../testing/plan-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const ACCESS = { accessMode: 'single-node-writer', attachmentMode: 'file-system' };

const group = (changes: object = {}, Source = 'data', task: object = {}): object =>
  groupOf({ Count: 1, Volumes: { data: { Name: 'data', Type: 'host', Source } }, ...changes }, task);

/** A region whose only node has started on a full disk. */
function createRegion(): SchedulerHarness {
  const harness = new SchedulerHarness();
  const created = { id: 'volume', namespace: 'default', requestedCapabilities: [ACCESS] };
  harness.node('node-0', {
    attributes: { 'kernel.name': 'linux', 'unique.storage.pressure': 'space' },
    resources: { ...nodeOf('').resources, diskMb: 10 },
    hostVolumes: { data: { path: '/data', readOnly: false, created }, static: { path: '/static', readOnly: false } },
  });
  return harness;
}

/** Evaluates a one-off command of the app `shop`, with changes in the field names of the API. */
function dispatch(harness: SchedulerHarness, changes: object = {}): Promise<Evaluation> {
  const command = { ID: 'shop/run/dispatch-1', Dispatched: true, Meta: { steppe_deploy_app: 'shop' } };
  const { namespace, id, type } = harness.job(jobOf({ ...command, Type: 'batch', TaskGroups: [group()], ...changes }));
  return harness.process({ namespace, jobId: id, type });
}

const causesOf = ({ failedTgAllocs }: Evaluation): string => JSON.stringify(failedTgAllocs);

test.each([
  ['a command of an app with a volume there', {}],
  [
    'a run of the backups',
    { ID: 'trial', Namespace: 'steppe.backups', Dispatched: false, TaskGroups: [group({ Volumes: {} })] },
  ],
])('a node under disk pressure takes %s', async (_, changes) => {
  const harness = createRegion();
  await dispatch(harness, changes);
  expect(harness.region.allocations()).toHaveLength(1);
});

test.each([
  ['has no volume', { TaskGroups: [group({ Volumes: {} })] }],
  ['has only a static volume', { TaskGroups: [group({}, 'static')] }],
  ['is in another namespace', { Namespace: 'team' }],
  ['is a cron task', { ID: 'shop/cron-daily/periodic-1' }],
  ['was not dispatched', { Dispatched: false }],
  ['lacks the mark of its app', { Meta: {} }],
  ['is a service', { Type: 'service' }],
  ['has two instances', { TaskGroups: [group({ Count: 2 })] }],
  ['has two groups', { TaskGroups: [group(), group({ Name: 'second' })] }],
  ['asks for more disk', { TaskGroups: [group({ EphemeralDisk: { SizeMB: 301 } })] }],
])('a node under disk pressure takes no command that %s', async (_, changes) => {
  const harness = createRegion();
  expect(causesOf(await dispatch(harness, changes))).toContain('1 node is under disk pressure');
  expect(harness.region.allocations()).toEqual([]);
});

test('a volume admits two commands at once, also to the plan applier', async () => {
  const harness = createRegion();
  for (const id of [1, 2, 3]) await dispatch(harness, { ID: `shop/run/dispatch-${id}` });
  const [first, ...others] = harness.region.allocations();
  expect(others).toHaveLength(1);
  const job = harness.region.state().job('default', 'shop/run/dispatch-3')!;
  const plan = planOf({
    job,
    place: [{ ...first!, id: 'third', name: 'third', jobId: job.id, jobModifyIndex: job.jobModifyIndex }],
  });
  const refusals = (): readonly string[] => [...evaluatePlan(harness.region.state(), plan).refusals.values()];
  expect(refusals()).toEqual(['node is under disk pressure']);
  harness.end([first!], 'complete');
  expect(refusals()).toEqual([]);
});

test('a command that lacks memory is not told that the disk keeps it out', async () => {
  const TaskGroups = [group({}, 'data', { Resources: { CPU: 100, MemoryMB: 9_000 } })];
  const causes = causesOf(await dispatch(createRegion(), { TaskGroups }));
  expect(causes).toContain('Not enough memory');
  expect(causes).not.toContain('disk');
});
