import { expect, test } from '@jest/globals';
import type { Allocation, TaskGroup } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { EvaluationRandom } from '../rank/seeded-order.js';
import { fitProblem } from '../resources/node-fit.js';
import { allocationOf } from '../testing/allocation-of.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { MemoryRegion } from '../testing/memory-region.js';
import { nodeOf } from '../testing/node-of.js';
import { candidateNodes } from './candidate-nodes.js';
import { newAllocation } from './new-allocation.js';
import { NodeStack } from './node-stack.js';
import { PlacementContext } from './placement-context.js';

const size = { cpu: fc.integer({ min: 100, max: 3_000 }), memory: fc.integer({ min: 100, max: 3_000 }) };
const port = fc.constantFrom(undefined, undefined, 80, 81);
const there = fc.record({
  ...size,
  port,
  node: fc.integer({ min: 0, max: 2 }),
  job: fc.integer({ min: 0, max: 4 }),
  cores: fc.constantFrom(0, 0, 1),
  isEnding: fc.constantFrom(false, false, false, true),
});
const given = fc.record({
  /** Priorities of five jobs, the first of which needs room. */
  priorities: fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 5, maxLength: 5 }),
  there: fc.array(there, { minLength: 1, maxLength: 20 }),
  asked: fc.record({ ...size, port, cores: fc.constantFrom(0, 0, 2) }),
  type: fc.constantFrom('service', 'system'),
});
type Given = typeof given extends fc.Arbitrary<infer T> ? T : never;

const CORE_MHZ = 1_000;

/** Places an allocation of the first job in a region where others may be preempted. */
function place({ priorities, there: present, asked, type }: Given) {
  const memory = new MemoryRegion(new SimClock());
  memory.configure({ preemption: { service: true, system: true, batch: false, sysbatch: false } });
  const { resources } = nodeOf('x');
  const cores = { coreMhz: CORE_MHZ, reservableCores: [0, 1, 2, 3] };
  for (let i = 0; i < 3; i += 1) {
    memory.writeNode(nodeOf(`node-${i}`, { resources: { ...resources, ...cores, memoryMb: 4_000 } }));
  }
  const network = asked.port === undefined ? [] : [{ ReservedPorts: [{ Label: 'a', Value: asked.port }] }];
  const processor = asked.cores === 0 ? { CPU: asked.cpu } : { CPU: 0, Cores: asked.cores };
  const task = { Resources: { ...processor, MemoryMB: asked.memory } };
  const jobs = priorities.map((Priority, i) =>
    memory.writeJob(
      jobOf({
        ID: `job-${i}`,
        Type: i === 0 ? type : 'service',
        Priority,
        TaskGroups: [groupOf({ Networks: network }, task)],
      }),
    ),
  );
  const taken = new Map<string, Allocation[]>();
  for (const [i, each] of present.entries()) {
    const job = jobs[each.job];
    const hostIp = '127.0.0.1';
    const ports = each.port === undefined ? [] : [{ label: 'a', value: each.port, to: 0, hostIp }];
    const cpu = each.cores === 0 ? { cpuShares: each.cpu } : { cpuShares: CORE_MHZ, cores: [i % 4] };
    const allocation = allocationOf(`old-${i}`, {
      nodeId: `node-${each.node}`,
      jobId: `job-${each.job}`,
      jobModifyIndex: job?.jobModifyIndex ?? 0,
      desiredStatus: each.isEnding ? 'stop' : 'run',
      allocatedResources: {
        tasks: { main: { cpu, memory: { memoryMb: each.memory, memoryMaxMb: 0 } } },
        shared: { diskMb: 300, networks: [], ports },
      },
    });
    const others = taken.get(allocation.nodeId) ?? [];
    const node = memory.state().node(allocation.nodeId);
    // Only what fits can be there.
    if (node !== undefined && fitProblem(node, [...others, allocation]) === undefined) {
      taken.set(allocation.nodeId, [...others, allocation]);
    }
  }
  memory.writeAllocations([...taken.values()].flat());
  const state = memory.state();
  const [job] = jobs as [(typeof jobs)[number]];
  const group = job.taskGroups[0] as TaskGroup;
  const context = new PlacementContext(state, job);
  const candidates = candidateNodes(state, job);
  const stack = new NodeStack({ job, candidates }, { context, random: new EvaluationRandom('e1', 1) });
  const select = (): ReturnType<NodeStack['select']> => {
    if (type === 'service') return stack.select(group);
    const found = candidates.nodes.map((node) => stack.selectOrPreemptOn(node, group));
    return found.find(({ node }) => node !== undefined) ?? (found[0] as (typeof found)[number]);
  };
  const found = select();
  return { state, job, jobs, group, context, found };
}

test('evicts only what is much less important and has to go, and the node fits afterwards', () => {
  fc.assert(
    fc.property(given, (region) => {
      const { state, job, group, context, found } = place(region);
      const priorityOf = ({ jobId }: Allocation): number => state.job('default', jobId)?.priority ?? 0;
      const mayGo = (each: Allocation): boolean => each.jobId !== job.id && priorityOf(each) <= job.priority - 10;
      const stayingOn = (nodeId: string): readonly Allocation[] =>
        state.allocationsOfNode(nodeId).filter(({ desiredStatus }) => desiredStatus === 'run');
      if (found.node === undefined) return;
      const { node } = found;
      const placed = newAllocation({ id: 'new', name: 'new', evalId: 'e1', group, found }, job);
      context.place(placed);
      const preempted = stayingOn(node.id).filter(({ id }) => placed.preemptedAllocations?.includes(id) === true);
      expect(preempted).toHaveLength(placed.preemptedAllocations?.length ?? 0);
      expect(preempted.every(mayGo)).toBe(true);
      const left = stayingOn(node.id).filter((each) => !preempted.includes(each));
      expect(fitProblem(node, [...left, placed])).toBeUndefined();
      for (const each of preempted) expect(fitProblem(node, [...left, each, placed])).toBeDefined();
      // No priority is preempted if the lower ones free enough.
      const highest = Math.max(0, ...preempted.map(priorityOf));
      const ofHighest = stayingOn(node.id).filter((each) => !mayGo(each) || priorityOf(each) >= highest);
      if (preempted.length > 0) expect(fitProblem(node, [...ofHighest, placed])).toBeDefined();
    }),
    { numRuns: 500 },
  );
});

test('finds a node whenever there is one with enough less important allocations', () => {
  fc.assert(
    fc.property(given, (region) => {
      const { state, job, context, found } = place({
        ...region,
        asked: { ...region.asked, port: undefined, cores: 0 },
      });
      if (found.node !== undefined) return;
      for (const node of state.nodes()) {
        const { asked } = region;
        const fixed = context
          .proposedOn(node.id)
          .allocations.filter(
            (each) =>
              each.desiredStatus === 'run' &&
              (each.jobId === job.id || (state.job('default', each.jobId)?.priority ?? 0) > job.priority - 10),
          );
        const wanted = allocationOf('new', {
          allocatedResources: {
            tasks: { main: { cpu: { cpuShares: asked.cpu }, memory: { memoryMb: asked.memory, memoryMaxMb: 0 } } },
            shared: { diskMb: 300, networks: [], ports: [] },
          },
        });
        expect(fitProblem(node, [...fixed, wanted])).toBeDefined();
      }
    }),
    { numRuns: 300 },
  );
});
