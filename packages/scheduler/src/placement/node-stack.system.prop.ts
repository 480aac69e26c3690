import { expect, test } from '@jest/globals';
import type { Allocation, TaskGroup } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { EvaluationRandom } from '../rank/seeded-order.js';
import { allocationOf } from '../testing/allocation-of.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { MemoryRegion } from '../testing/memory-region.js';
import { nodeOf } from '../testing/node-of.js';
import { PlainSelection } from '../testing/plain-selection.js';
import { candidateNodes } from './candidate-nodes.js';
import { newAllocation } from './new-allocation.js';
import { NodeStack } from './node-stack.js';
import { PlacementContext } from './placement-context.js';

const rack = fc.constantFrom('1', '2', '3', '4');
const nodes = fc.array(
  fc.record({
    rack: fc.option(rack, { nil: undefined }),
    size: fc.integer({ min: 400, max: 6_000 }),
    datacenter: fc.constantFrom('dc1', 'dc2'),
    nodeClass: fc.constantFrom('', 'big'),
  }),
  { minLength: 1, maxLength: 40 },
);
const spread = fc.record({
  Attribute: fc.constantFrom('${meta.rack}', '${node.datacenter}', '${node.unique.name}'),
  Weight: fc.integer({ min: 1, max: 100 }),
  SpreadTarget: fc.oneof(
    fc.constant([]),
    fc.record({ one: fc.integer({ min: 0, max: 60 }), two: fc.integer({ min: 0, max: 40 }) }).map(({ one, two }) => [
      { Value: '1', Percent: one },
      { Value: 'dc1', Percent: two },
    ]),
  ),
});
const affinity = fc.record({
  LTarget: fc.constantFrom('${meta.rack}', '${node.class}', '${node.unique.name}'),
  RTarget: fc.constantFrom('1', 'big', 'node-3'),
  Operand: fc.constantFrom('=', '!='),
  Weight: fc.integer({ min: -100, max: 100 }).filter((weight) => weight !== 0),
});
const constraint = fc.oneof(
  fc.constant({ Operand: 'distinct_hosts' }),
  fc.record({
    Operand: fc.constant('distinct_property'),
    LTarget: fc.constant('${meta.rack}'),
    RTarget: fc.constantFrom('', '3'),
  }),
  fc.record({ Operand: fc.constant('!='), LTarget: fc.constant('${meta.rack}'), RTarget: rack }),
);
const some = <T>(items: fc.Arbitrary<T>) => fc.array(items, { maxLength: 2 });
const rules = {
  Spreads: some(spread),
  Affinities: some(affinity),
  Constraints: fc.oneof(fc.constant([]), some(constraint)),
};
const group = fc.record({
  ...rules,
  Count: fc.integer({ min: 1, max: 12 }),
  Networks: fc.constantFrom([], [{ DynamicPorts: [{ Label: 'a' }] }], [{ ReservedPorts: [{ Label: 'b', Value: 80 }] }]),
});
const region = fc.record({
  nodes,
  type: fc.constantFrom('service', 'batch'),
  rules: fc.record(rules),
  groups: fc.tuple(group, group),
  cores: fc.constantFrom(0, 0, 1),
  limit: fc.integer({ min: 1, max: 12 }),
  existing: fc.array(fc.record({ node: fc.nat(), own: fc.boolean() }), { maxLength: 10 }),
  steps: fc.array(
    fc.record({
      kind: fc.constantFrom('place', 'place', 'place', 'stop', 'revert'),
      group: fc.constantFrom(0, 0, 0, 1),
      which: fc.nat(),
      isPenalized: fc.boolean(),
      isPreferred: fc.constantFrom(false, false, true),
    }),
    { minLength: 5, maxLength: 40 },
  ),
});
type Region = typeof region extends fc.Arbitrary<infer T> ? T : never;

/** Plans the steps with a node stack, and checks each selection. */
function plan(given: Region): void {
  const memory = new MemoryRegion(new SimClock());
  memory.configure({ nodeLimitForFeasibilityChecks: given.limit });
  const { resources } = nodeOf('x');
  for (const [i, { rack: value, size, ...changes }] of given.nodes.entries()) {
    const computedClass = `${value} ${changes.nodeClass}`;
    const meta: Record<string, string> = value === undefined ? {} : { rack: value };
    const sized = { ...resources, cpuShares: size, memoryMb: size };
    memory.writeNode(nodeOf(`node-${i}`, { ...changes, meta, computedClass, resources: sized }));
  }
  const task = { Resources: { CPU: 100, MemoryMB: 100, Cores: given.cores } };
  const TaskGroups = given.groups.map((changes, i) => groupOf({ ...changes, Name: `group-${i}` }, task));
  const job = memory.writeJob(jobOf({ Type: given.type, Datacenters: ['*'], ...given.rules, TaskGroups }));
  const nodeAt = (which: number): string => `node-${which % given.nodes.length}`;
  memory.writeAllocations(
    given.existing.map(({ node, own }, i) =>
      allocationOf(`old-${i}`, { nodeId: nodeAt(node), jobId: own ? job.id : 'other', taskGroup: 'group-0' }),
    ),
  );
  const state = memory.state();
  const changes: ((context: PlacementContext) => void)[] = [];
  const context = new PlacementContext(state, job);
  const change = (each: (context: PlacementContext) => void): void => {
    changes.push(each);
    each(context);
  };
  const random = (): EvaluationRandom => new EvaluationRandom('e1', given.limit);
  const candidates = candidateNodes(state, job);
  const stack = new NodeStack({ job, candidates }, { context, random: random() });
  const plain = new PlainSelection(job, candidates, context, random());
  const live: Allocation[] = [...state.allocationsOfJob(job.namespace, job.id)];
  const stopped: Allocation[] = [];
  for (const [i, { kind, which, ...step }] of given.steps.entries()) {
    if (kind === 'stop') {
      const [allocation] = live.splice(which % Math.max(1, live.length), 1);
      if (allocation === undefined || !allocation.id.startsWith('old')) continue;
      stopped.push(allocation);
      change((each) => each.stop(allocation, { desiredDescription: '' }));
    } else if (kind === 'revert') {
      const allocation = stopped.pop();
      if (allocation === undefined) continue;
      live.push(allocation);
      change((each) => each.unstop(allocation));
    } else {
      const wanted = job.taskGroups[step.group] as TaskGroup;
      const options = {
        name: `${i}`,
        penaltyNodes: new Set(step.isPenalized ? [nodeAt(which), nodeAt(which + 1)] : []),
        preferredNode: step.isPreferred ? state.node(nodeAt(which)) : undefined,
      };
      const expected = plain.select(wanted, options);
      const found = stack.select(wanted, options);
      expect({ nodeId: found.node?.id, metric: found.metric }).toEqual(expected);
      if (found.node === undefined) continue;
      const allocation = newAllocation({ id: `new-${i}`, name: `${i}`, evalId: 'e1', group: wanted, found }, job);
      live.push(allocation);
      change((each) => each.place(allocation));
    }
    const fresh = new PlacementContext(state, job);
    for (const each of changes) each(fresh);
    for (const target of ['${meta.rack}', '${node.unique.name}']) {
      for (const name of [undefined, 'group-0', 'group-1']) {
        expect(context.countsBy(target, name)).toEqual(fresh.countsBy(target, name));
      }
    }
  }
}

test('selects the same nodes as if it scored all nodes again for each allocation', () => {
  fc.assert(fc.property(region, plan), { numRuns: 400 });
});
