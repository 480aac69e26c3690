import { describe, expect, test } from '@jest/globals';
import type { Allocation, Job, Node, SchedulerConfiguration } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { candidateNodes } from '../placement/candidate-nodes.js';
import { NodeStack, type SelectOptions } from '../placement/node-stack.js';
import { PlacementContext } from '../placement/placement-context.js';
import { allocationOf } from '../testing/allocation-of.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { MemoryRegion } from '../testing/memory-region.js';
import { nodeOf } from '../testing/node-of.js';
import { binpackFit, spreadFit } from './fit-score.js';
import { LimitSelector } from './limit-selector.js';
import { EvaluationRandom, LazyShuffle } from './seeded-order.js';

interface Given {
  readonly job?: Job;
  readonly nodes: Readonly<Record<string, Partial<Node>>>;
  readonly allocations?: readonly Allocation[];
  /** Allocations that the plan has already placed. */
  readonly planned?: readonly Allocation[];
  readonly configuration?: Partial<SchedulerConfiguration>;
  readonly options?: SelectOptions;
}

/** Selects a node for the first group of a job. @returns the node, and the scores of all nodes that were compared */
function select({ job = jobOf(), nodes, allocations = [], planned = [], configuration = {}, options = {} }: Given) {
  const region = new MemoryRegion(new SimClock());
  region.writeJob(job);
  for (const [id, changes] of Object.entries(nodes)) region.writeNode(nodeOf(id, changes));
  region.writeAllocations(allocations);
  region.configure(configuration);
  const state = region.state();
  const context = new PlacementContext(state, job);
  for (const allocation of planned) context.place(allocation);
  const random = new EvaluationRandom('e1', state.index);
  const stack = new NodeStack({ job, candidates: candidateNodes(state, job) }, { context, random });
  const [group] = job.taskGroups;
  if (group === undefined) throw new Error('the job has no group');
  const { node, metric } = stack.select(group, options);
  const scores = Object.fromEntries(metric.scoreMetaData.map(({ nodeId, scores: each }) => [nodeId, each]));
  const totals = Object.fromEntries(metric.scoreMetaData.map(({ nodeId, normScore }) => [nodeId, normScore]));
  return { chosen: node?.id, metric, scores, totals };
}

const sized = (total: number, reserved: number): Partial<Node> => ({
  resources: { ...nodeOf('x').resources, cpuShares: total, memoryMb: total },
  reserved: { cpuShares: reserved, memoryMb: reserved, diskMb: 0, ports: '' },
});
const asking = (size: number) => jobOf({ TaskGroups: [groupOf({}, { Resources: { CPU: size, MemoryMB: size } })] });
const of = (id: string, nodeId: string): Allocation => allocationOf(id, { nodeId, cpuShares: 1 });
const HALF = { cpuShares: 500, memoryMb: 500, diskMb: 0 };
const WHOLE = { cpuShares: 1_000, memoryMb: 1_000, diskMb: 0 };
const NOTHING = { cpuShares: 0, memoryMb: 0, diskMb: 0 };

describe('fit score', () => {
  test('prefers the fullest node with enough capacity', () => {
    const nodes = { tight: sized(2_048, 1_024), small: sized(1_024, 512), wide: sized(4_096, 1_024) };
    const { chosen, totals } = select({ job: asking(1_024), nodes });
    expect(chosen).toBe('tight');
    expect(totals['tight']).toBe(1);
    expect(totals['wide']).toBeCloseTo(0.595, 3);
    const { metric } = select({ job: asking(1_024), nodes: { small: nodes.small } });
    expect(metric).toMatchObject({ nodesEvaluated: 1, nodesExhausted: 1, dimensionExhausted: { cpu: 1 } });
  });

  test.each([
    ['half used', HALF, 13.675, 4.325],
    ['full', WHOLE, 18, 0],
    ['empty', NOTHING, 0, 18],
  ])('scores a node that is %s', (_name, used, binpack, spread) => {
    expect(binpackFit(used, WHOLE)).toBeCloseTo(binpack, 3);
    expect(spreadFit(used, WHOLE)).toBeCloseTo(spread, 3);
  });

  test('ranks nodes in opposite order for bin packing and spreading', () => {
    const amount = fc.integer({ min: 0, max: 1_000 });
    fc.assert(
      fc.property(amount, amount, (cpuShares, memoryMb) => {
        const used = { cpuShares, memoryMb, diskMb: 0 };
        expect(binpackFit(used, WHOLE) + spreadFit(used, WHOLE)).toBeCloseTo(18, 9);
      }),
    );
  });

  test('prefers emptier nodes if the region is configured to spread', () => {
    const nodes = { tight: sized(2_048, 1_024), wide: sized(4_096, 1_024) };
    expect(select({ job: asking(1_000), nodes, configuration: { algorithm: 'spread' } }).chosen).toBe('wide');
  });
});

describe('other scores', () => {
  const plain = (Count: number, group: object = {}, job: object = {}) =>
    jobOf({ ...job, TaskGroups: [groupOf({ Count, ...group })] });

  test('keep allocations of a group apart', () => {
    const two = [of('1', 'a'), of('2', 'a')];
    const other = allocationOf('x', { jobId: 'other', nodeId: 'b' });
    for (const given of [{ allocations: [...two, other] }, { allocations: [other], planned: two }]) {
      const { scores, chosen } = select({ job: plain(4), nodes: { a: {}, b: {} }, ...given });
      expect(scores['a']?.['job-anti-affinity']).toBe(-0.75);
      expect(scores['b']?.['job-anti-affinity']).toBe(0);
      expect(chosen).toBe('b');
    }
  });

  test('prefer the value furthest below its target share', () => {
    const Spreads = [{ Attribute: '${node.datacenter}', Weight: 100, SpreadTarget: [{ Value: 'dc1', Percent: 80 }] }];
    const { scores } = select({
      job: plain(10, {}, { Spreads }),
      nodes: { one: {}, two: { datacenter: 'dc2' } },
      allocations: [of('1', 'one'), of('2', 'one')],
    });
    expect(scores['one']?.['allocation-spread']).toBeCloseTo(0.625);
    expect(scores['two']?.['allocation-spread']).toBeCloseTo(0.5);
  });

  test('prefer the least used value for an even spread', () => {
    const spread = (allocations: readonly Allocation[]) => {
      const Spreads = [{ Attribute: '${meta.rack}' }];
      const rack = (value: string) => ({ meta: { rack: value } });
      const nodes = { a: rack('1'), b: rack('2'), c: {} };
      const { scores } = select({ job: plain(6, {}, { Spreads }), nodes, allocations });
      return ['a', 'b', 'c'].map((id) => scores[id]?.['allocation-spread'] ?? 0);
    };
    expect(spread([])).toEqual([0, 0, -1]);
    expect(spread([of('1', 'a')])).toEqual([-1, 1, -1]);
    expect(spread([of('1', 'a'), of('2', 'b')])).toEqual([-1, -1, -1]);
    expect(spread([of('1', 'a'), of('2', 'b'), of('3', 'b')])).toEqual([1, -1, -1]);
  });

  test('weigh affinities for and against a node', () => {
    const Affinities = [
      { LTarget: '${node.class}', RTarget: 'good', Operand: '=', Weight: 60 },
      { LTarget: '${node.class}', RTarget: 'bad', Operand: '=', Weight: -40 },
    ];
    const nodes = { good: { nodeClass: 'good' }, bad: { nodeClass: 'bad' }, plain: {} };
    const { scores, chosen } = select({ job: plain(1, {}, { Affinities }), nodes });
    expect(['good', 'bad', 'plain'].map((id) => scores[id]?.['node-affinity'])).toEqual([0.6, -0.4, 0]);
    expect(chosen).toBe('good');
  });

  test('rank nodes last on which the allocation failed before', () => {
    const { scores, chosen } = select({ nodes: { a: {}, b: {} }, options: { penaltyNodes: new Set(['a']) } });
    expect(scores['a']?.['node-reschedule-penalty']).toBe(-1);
    expect(chosen).toBe('b');
  });

  test('assign each port once, including reserved ports', () => {
    const Networks = [{ ReservedPorts: [{ Label: 'http', Value: 80 }], DynamicPorts: [{ Label: 'rpc', To: -1 }] }];
    const ports = [{ label: 'x', value: 80, to: 0, hostIp: '' }];
    const taken = allocationOf('x', {
      nodeId: 'a',
      allocatedResources: { tasks: {}, shared: { diskMb: 0, networks: [], ports } },
    });
    const range = { resources: { ...nodeOf('x').resources, minDynamicPort: 20_000, maxDynamicPort: 20_000 } };
    const job = plain(1, { Networks });
    const { chosen, metric } = select({ job, nodes: { a: {}, b: range }, allocations: [taken] });
    expect(chosen).toBe('b');
    expect(metric.dimensionExhausted).toEqual({ 'network: reserved port collision http=80': 1 });
    const none = { ...range, reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '22,20000-20010' } };
    expect(select({ job, nodes: { a: none } }).metric.dimensionExhausted).toEqual({
      'network: dynamic port selection failed': 1,
    });
  });

  test('compare a number of nodes that depends on the cluster size and the job type', () => {
    const nodes = Object.fromEntries(Array.from({ length: 64 }, (_, i) => [`n${i}`, {}]));
    const seen = (job: Job) => select({ job, nodes }).metric.nodesEvaluated;
    expect(seen(plain(1))).toBe(6);
    expect(seen(plain(1, {}, { Type: 'batch' }))).toBe(2);
    expect(seen(plain(1, {}, { Spreads: [{ Attribute: '${node.datacenter}' }] }))).toBe(64);
  });
});

describe('LimitSelector', () => {
  const choose = (scores: readonly number[]) => {
    const choice = new LimitSelector<string>({ limit: 2, threshold: -1, maxSkipped: 2 });
    for (const [i, score] of scores.entries()) if (!choice.isOver) choice.offer(`${i}: ${score}`, score);
    return choice.best();
  };

  test('selects the best item, and the first of equal ones', () => {
    expect(choose([1, 5])).toBe('1: 5');
    expect(choose([5, 5])).toBe('0: 5');
    expect(choose([])).toBeUndefined();
  });

  test('sets low scores aside for better ones, and uses them if there are not enough', () => {
    expect(choose([-1, 5, 6])).toBe('2: 6');
    expect(choose([-2, -1])).toBe('1: -1');
  });

  test('sets aside a limited number of items, and compares them last', () => {
    expect(choose([-1, -6, -3, -4])).toBe('0: -1');
    expect(choose([-1, -6, -3, -4, -5, -5, 9])).toBe('0: -1');
  });
});

test('orders nodes by evaluation and state index only', () => {
  const items = Array.from({ length: 20 }, (_, i) => i);
  const order = (id: string, index: number) => {
    const lazy = new LazyShuffle(items, new EvaluationRandom(id, index));
    return items.map((_, at) => lazy.at(at)).join();
  };
  const a = '11111111-1111-4111-8111-0123456789ab';
  expect(order(a, 7)).toBe(order(a, 7));
  expect(order(a, 7)).not.toBe(order(a, 8));
  expect(order(a, 7)).not.toBe(order('11111111-1111-4111-8111-0123456789ac', 7));
});
