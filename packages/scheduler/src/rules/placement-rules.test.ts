import { expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import { builtInScheduler } from '../evaluation/built-in-scheduler.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';
import type { PlacementRule } from './placement-rule.js';

const only = (id: string): PlacementRule => ({
  name: 'only',
  isFeasible: ({ node }) => node.id === id || { reason: 'wrong node' },
});

/** All nodes have the same computed class. */
function regionWith(nodes: number, ...rules: readonly PlacementRule[]): SchedulerHarness {
  const harness = new SchedulerHarness({ nodes });
  harness.rules = rules;
  return harness;
}

function run(harness: SchedulerHarness, changes: object = {}): Promise<Evaluation> {
  const { id: jobId, type, priority } = harness.job(jobOf(changes));
  return harness.process({ jobId, type, priority });
}

const nodesOf = (harness: SchedulerHarness, job?: string): string[] => harness.live(job).map(({ nodeId }) => nodeId);
const reasonsOf = ({ failedTgAllocs }: Evaluation) => failedTgAllocs['front']?.constraintFiltered;

test.each(['service', 'batch', 'system', 'sysbatch'])(
  'a rule tells apart the nodes of a class for a %s job',
  async (Type) => {
    const harness = regionWith(20, only('node-13'));
    await run(harness, { Type });
    expect(nodesOf(harness)).toEqual(['node-13']);
    harness.rules = [only('none')];
    expect(reasonsOf(await run(harness, { ID: 'other', Type }))).toEqual({ 'rule only: wrong node': 20 });
  },
);

test('a class stays eligible for the blocked evaluation, so that a change of a node unblocks it', async () => {
  const harness = regionWith(2, { name: 'never', isFeasible: () => false });
  expect(reasonsOf(await run(harness))).toEqual({ 'rule never': 2 });
  expect(harness.created).toMatchObject([{ status: 'blocked', classEligibility: { 'v1:linux': true } }]);
});

test('a score finds the one good node among many, and appears in the metrics', async () => {
  const harness = regionWith(90, { name: 'near', score: ({ node }) => (node.id === 'node-41' ? 0.75 : 0) });
  await run(harness, { Type: 'batch' });
  expect(nodesOf(harness)).toEqual(['node-41']);
  const [best, second] = harness.live()[0]?.metrics?.scoreMetaData ?? [];
  expect([best?.scores['near'], second?.scores['near']]).toEqual([0.75, 0]);
  expect(best?.normScore).toBeCloseTo(((best?.scores['binpack'] ?? 0) + 0.75) / 2);
});

test('a rule that does not apply changes nothing', async () => {
  const plain = regionWith(50);
  const ruled = regionWith(50, { name: 'other', appliesTo: () => false, isFeasible: () => false, score: () => 1 });
  for (const harness of [plain, ruled]) await run(harness, { TaskGroups: [groupOf({ Count: 5 })] });
  expect(ruled.plans).toEqual(plain.plans);
});

test('a rule is asked once for each node that passes the built-in checks', async () => {
  const asked: string[] = [];
  const harness = regionWith(3, { name: 'count', isFeasible: ({ node }) => asked.push(node.id) > 0, score: () => 0 });
  harness.node('windows', { drivers: {}, computedClass: 'v1:windows' });
  await run(harness, { TaskGroups: [groupOf({ Count: 10 })] });
  expect(asked.toSorted()).toEqual(['node-0', 'node-1', 'node-2']);
});

test('an allocation is updated in place only where the rules allow the new version', async () => {
  const harness = regionWith(2, { name: 'pin', isFeasible: ({ node, job }) => node.id === job.meta['node'] });
  const version = (node: string, Priority: number) => ({
    Meta: { node },
    Priority,
    TaskGroups: [groupOf({ Update: { MaxParallel: 0 } })],
  });
  await run(harness, version('node-0', 50));
  const id = harness.live()[0]?.id;
  await run(harness, version('node-0', 51));
  expect(harness.live()).toMatchObject([{ id }]);
  harness.rules = [only('node-1')];
  await run(harness, version('node-0', 52));
  expect(nodesOf(harness)).toEqual(['node-1']);
});

test.each<[string, PlacementRule]>([
  ['feasibility', only('node-3')],
  ['a score', { name: 'near', score: ({ node }) => (node.id === 'node-3' ? 1 : -1) }],
  ['a score that fails elsewhere', { name: 'near', score: ({ node }) => (node.id === 'node-3' ? -1 : 7) }],
])('preemption follows %s', async (_, rule) => {
  const harness = regionWith(8);
  const whole = (Count: number) => [groupOf({ Count }, { Resources: { CPU: 4_000, MemoryMB: 100 } })];
  await run(harness, { ID: 'low', Priority: 10, TaskGroups: whole(8) });
  harness.region.configure({ preemption: { service: true, batch: true, system: true, sysbatch: true } });
  harness.rules = [rule];
  await run(harness, { Priority: 90, TaskGroups: whole(1) });
  expect([nodesOf(harness), nodesOf(harness, 'low').length]).toEqual([['node-3'], 7]);
});

const broken = (): never => {
  throw new Error('secret detail');
};

test.each<[string, () => unknown, string]>([
  ['isFeasible', broken, 'secret detail'],
  ['isFeasible', () => undefined, 'returned undefined instead of a boolean or { reason }'],
  ['isFeasible', () => 'yes', `returned 'yes' instead of a boolean or { reason }`],
  ['isFeasible', async () => broken(), 'returned a promise, but rules must be synchronous'],
  ['score', broken, 'secret detail'],
  ['score', () => Number.NaN, 'returned NaN instead of a number from -1 to 1'],
  ['score', () => -1.5, 'returned -1.5 instead of a number from -1 to 1'],
  ['appliesTo', () => null, 'returned null instead of a boolean'],
])('a broken %s makes nodes infeasible, and is logged once (%#)', async (method, answer, error) => {
  const harness = regionWith(30, { name: 'bad', isFeasible: () => true, [method]: answer });
  expect(reasonsOf(await run(harness))).toEqual({ 'rule bad failed; see the log of the servers': 30 });
  expect(harness.logger.lines).toMatchObject([
    { level: 'error', fields: { rule: 'bad', method, job_id: 'web', error } },
  ]);
});

test('a broken rule does not keep a job from stopping', async () => {
  const harness = regionWith(1);
  await run(harness);
  harness.rules = [{ name: 'bad', appliesTo: broken, isFeasible: broken }];
  await run(harness, { Stop: true });
  expect([harness.live(), harness.logger.lines]).toEqual([[], []]);
});

test('limits the number and length of reasons', async () => {
  const harness = regionWith(30, { name: 'wordy', isFeasible: ({ node }) => ({ reason: `${node.id}\n`.repeat(99) }) });
  const reasons = reasonsOf(await run(harness)) ?? {};
  expect([Object.keys(reasons).length, reasons['rule wordy: other reasons']]).toEqual([11, 20]);
  for (const reason of Object.keys(reasons)) expect(reason).toMatch(/^rule wordy: .{1,200}$/);
});

test.each<[readonly unknown[], string]>([
  [[undefined], 'placement rule "undefined" needs a name'],
  [[{ name: 'a b', score: broken }], 'placement rule "a b" needs a name'],
  [[{ name: 'binpack', score: broken }], 'has the name of a built-in score'],
  [[{ name: 'a', feasible: broken }], 'placement rule "a" needs isFeasible or score'],
  [[{ name: 'a', score: 1 }], 'has a member score that is not a function'],
  [[only('a'), only('b')], 'two contributions to PlacementRule share the key "only"'],
])('refuses the rules %j', (rules, message) => {
  const { clock, random } = new SchedulerHarness();
  expect(() => builtInScheduler('system', { clock, random, rules: rules as PlacementRule[] })).toThrow(message);
});
