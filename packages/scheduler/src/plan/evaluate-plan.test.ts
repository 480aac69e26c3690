import { describe, expect, test } from '@jest/globals';
import type { Allocation, Node } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import { allocationOf } from '../testing/allocation-of.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { MemoryRegion } from '../testing/memory-region.js';
import { nodeOf } from '../testing/node-of.js';
import { planOf, type PlanParts } from '../testing/plan-of.js';
import { evaluatePlan } from './evaluate-plan.js';

const FULL = 4_000;
const pending = (id: string, changes: Parameters<typeof allocationOf>[1] = {}) =>
  allocationOf(id, { clientStatus: 'pending', ...changes });

/** Result of checking a plan against a region with these nodes and allocations. */
function check(plan: PlanParts, allocations: readonly Allocation[] = [], nodes: readonly Partial<Node>[] = [{}]) {
  const region = new MemoryRegion(new SimClock());
  region.writeJob(jobOf({ TaskGroups: [groupOf(), groupOf({ Name: 'waits', Disconnect: { Replace: false } })] }));
  for (const [i, changes] of nodes.entries()) region.writeNode(nodeOf(`node-${i}`, changes));
  region.writeAllocations(allocations);
  const state = region.state();
  const { result, refusals } = evaluatePlan(state, planOf(plan));
  return { result, reasons: Object.fromEntries(refusals), state };
}
const reason = (...args: Parameters<typeof check>): string | undefined => check(...args).reasons['node-0'];

describe('evaluatePlan', () => {
  test('accepts what fits unchanged', () => {
    const plan = { place: [pending('a')], stop: [allocationOf('b', { nodeId: 'node-1' })] };
    const { result, reasons } = check(plan, [], [{}, {}]);
    expect(reasons).toEqual({});
    expect(result).toEqual({
      nodeUpdate: planOf(plan).nodeUpdate,
      nodeAllocation: planOf(plan).nodeAllocation,
      rejectedNodes: [],
      refreshIndex: 0,
      allocIndex: 0,
    });
  });

  test('rejects only the part of a plan for a full node', () => {
    const place = [pending('a', { cpuShares: FULL }), pending('b', { nodeId: 'node-1' })];
    const stop = [allocationOf('s')];
    const { result, reasons, state } = check({ place, stop }, [allocationOf('old'), allocationOf('s')], [{}, {}]);
    expect(reasons).toEqual({ 'node-0': 'cpu' });
    expect(Object.keys(result.nodeAllocation)).toEqual(['node-1']);
    expect(result.nodeUpdate).toEqual({});
    expect(result).toMatchObject({ rejectedNodes: ['node-0'], refreshIndex: state.placementIndex });
  });

  test('rejects an all-at-once plan entirely if one node rejects it', () => {
    const place = [pending('a', { cpuShares: FULL + 1 }), pending('b', { nodeId: 'node-1' })];
    const { result } = check({ place, allAtOnce: true }, [], [{}, {}]);
    expect(result).toMatchObject({ nodeAllocation: {}, nodeUpdate: {}, rejectedNodes: ['node-0'] });
    expect(result.refreshIndex).toBeGreaterThan(0);
  });

  test.each<[string, Parameters<typeof check>[1], Partial<Node> | undefined, number, string]>([
    ['an initializing', [], { status: 'initializing' }, 500, 'node is not ready for placements'],
    ['an unknown', [], undefined, 500, 'node does not exist'],
    ['a full', [allocationOf('x', { cpuShares: 3_900 })], {}, 500, 'cpu'],
    ['a mostly reserved', [], { reserved: { cpuShares: 3_600, memoryMb: 0, diskMb: 0, ports: '' } }, 500, 'cpu'],
    ['a pressured', [], { attributes: { 'unique.storage.pressure': 'space' } }, 500, 'node is under disk pressure'],
    ['an ineligible', [], { schedulingEligibility: 'ineligible' }, 500, 'node is not eligible'],
    [
      'a draining',
      [],
      { drain: { deadlineMs: 0, ignoreSystemJobs: false, startedAtMs: 0 } },
      500,
      'node is not eligible',
    ],
  ])('places nothing new on %s node', (_name, allocations, node, cpuShares, expected) => {
    expect(reason({ place: [pending('a', { cpuShares })] }, allocations, node === undefined ? [] : [node])).toBe(
      expected,
    );
  });

  test('rejects a node without enough memory, disk space or ports', () => {
    const shared = { diskMb: 300, networks: [], ports: [{ label: 'http', value: 80, to: 0, hostIp: '' }] };
    const withPort = (id: string) => pending(id, { allocatedResources: { tasks: {}, shared } });
    const large = (memoryMb: number, diskMb: number) =>
      pending('a', {
        allocatedResources: {
          tasks: { main: { cpu: { cpuShares: 1 }, memory: { memoryMb, memoryMaxMb: 0 } } },
          shared: { diskMb, networks: [], ports: [] },
        },
      });
    expect(reason({ place: [large(9_000, 1)] })).toBe('memory');
    expect(reason({ place: [large(1, 100_001)] })).toBe('disk');
    expect(reason({ place: [withPort('a')] }, [withPort('b')])).toBe('reserved alloc port collision: 80');
    expect(reason({ place: [withPort('a')] })).toBeUndefined();
  });

  test('rejects a node where two tasks would have the same core, or a task none', () => {
    const node = { resources: { ...nodeOf('x').resources, totalCores: 2, coreMhz: 100, reservableCores: [0, 1] } };
    const withCores = (id: string, ...cores: readonly number[]) =>
      pending(id, {
        allocatedResources: {
          tasks: { main: { cpu: { cpuShares: 100 * cores.length, cores }, memory: { memoryMb: 1, memoryMaxMb: 0 } } },
        },
      });
    expect(reason({ place: [withCores('a', 0)] }, [withCores('b', 1)], [node])).toBeUndefined();
    expect(reason({ place: [withCores('a', 0, 1)] }, [withCores('b', 1)], [node])).toBe('cores');
    expect(reason({ place: [withCores('a', 1), withCores('c', 1)] }, [], [node])).toBe('cores');
    expect(
      reason({ place: [withCores('a', 1)], stop: [withCores('b', 1)] }, [withCores('b', 1)], [node]),
    ).toBeUndefined();
    expect(reason({ place: [pending('a')] }, [withCores('b', 1)], [node])).toBeUndefined();
    expect(reason({ place: [pending('a')] }, [withCores('b', 0, 1)], [node])).toBe('cores');
  });

  test('accepts a new version of a live allocation on an ineligible node, however full', () => {
    const there = allocationOf('a', { cpuShares: FULL + 1 });
    const draining = { drain: { deadlineMs: 0, ignoreSystemJobs: false, startedAtMs: 0 } };
    for (const node of [{ schedulingEligibility: 'ineligible' as const }, draining, {}]) {
      expect(reason({ place: [{ ...there, jobVersion: 1 }] }, [there], [node])).toBeUndefined();
    }
  });

  test('counts the resources of allocations as free that the plan stops, or that were stopped or evicted before', () => {
    const large = allocationOf('old', { cpuShares: FULL });
    const place = [pending('new', { cpuShares: FULL })];
    expect(reason({ place }, [large])).toBe('cpu');
    expect(reason({ place, stop: [large] }, [large])).toBeUndefined();
    for (const desiredStatus of ['stop', 'evict'] as const) {
      expect(reason({ place }, [{ ...large, desiredStatus }])).toBeUndefined();
    }
    expect(reason({ place }, [{ ...large, clientStatus: 'complete' }])).toBeUndefined();
    expect(reason({ place }, [{ ...large, clientStatus: 'unknown' }])).toBe('cpu');
  });

  test('always accepts stops', () => {
    const there = allocationOf('a');
    for (const nodes of [[{ status: 'down' as const }], []]) {
      expect(reason({ stop: [{ ...there, as: 'lost' }] }, [there], nodes)).toBeUndefined();
    }
  });

  test('accepts only unknown allocations on a disconnected node', () => {
    const there = [allocationOf('a'), allocationOf('b')];
    const unknown = there.map((each) => ({ ...each, clientStatus: 'unknown' }));
    const node = [{ status: 'disconnected' as const }];
    expect(reason({ place: unknown }, there, node)).toBeUndefined();
    expect(reason({ place: [unknown[0] as Allocation, there[1] as Allocation] }, there, node)).toBe(
      'node is disconnected and contains invalid updates',
    );
  });

  test('keeps the state of allocations whose node has returned while the plan was made', () => {
    const there = allocationOf('a');
    const unknown = { ...there, clientStatus: 'unknown' };
    expect(reason({ place: [unknown] }, [there], [{ status: 'ready' }])).toBe('node is connected again');
    expect(reason({ place: [unknown] }, [unknown as Allocation], [{ status: 'ready' }])).toBeUndefined();
  });

  test('accepts lost allocations on a down node, and unknown ones that are not to be replaced', () => {
    const there = allocationOf('a');
    const node = [{ status: 'down' as const }];
    const as = (clientStatus: string, taskGroup = 'front') => ({ ...there, clientStatus, taskGroup });
    expect(reason({ place: [as('lost')] }, [there], node)).toBeUndefined();
    expect(reason({ place: [as('unknown', 'waits')] }, [there], node)).toBeUndefined();
    expect(reason({ place: [as('unknown')] }, [there], node)).toBe('node is down and contains invalid updates');
    expect(reason({ place: [as('running')] }, [there], node)).toBe('node is down and contains invalid updates');
  });

  test('accepts updates to ended allocations on any node', () => {
    const ended = allocationOf('a', { clientStatus: 'failed' });
    const place = [{ ...ended, followupEvalId: 'e2' }];
    expect(reason({ place }, [ended], [{ status: 'down' }])).toBeUndefined();
  });

  test('assigns no name twice, even if the plan does not know the other allocation', () => {
    const first = allocationOf('a', { name: 'web.front[0]', nodeId: 'node-1' });
    const second = pending('b', { name: 'web.front[0]' });
    expect(reason({ place: [second] }, [first], [{}, {}])).toBe('allocation "web.front[0]" already exists');
    expect(reason({ place: [second], stop: [first] }, [first], [{}, {}])).toBeUndefined();
    expect(reason({ place: [second] }, [{ ...first, clientStatus: 'unknown' }], [{}, {}])).toBeUndefined();
    expect(
      reason({ place: [{ ...second, jobType: 'system' }] }, [{ ...first, jobType: 'system' }], [{}, {}]),
    ).toBeUndefined();
  });

  test('gives a canary the name of an allocation that it may replace, but not that of another canary', () => {
    const old = allocationOf('a', { name: 'web.front[0]' });
    const deploymentStatus = { healthy: undefined, timestampMs: 0, canary: true, modifyIndex: 0 };
    const canary = pending('b', { name: 'web.front[0]', deploymentStatus });
    expect(reason({ place: [canary] }, [old])).toBeUndefined();
    expect(reason({ place: [{ ...canary, id: 'c' }] }, [old, canary])).toBe('allocation "web.front[0]" already exists');
  });

  test('does not place a replacement if another node rejects stopping the old allocation', () => {
    const old = allocationOf('old', { name: 'web.front[0]' });
    const place = [
      pending('replacement', { name: 'web.front[0]', nodeId: 'node-1' }),
      pending('too-large', { name: 'web.front[1]', cpuShares: FULL + 1 }),
    ];
    const { reasons } = check({ place, stop: [old] }, [old], [{}, {}]);
    expect(reasons).toEqual({ 'node-0': 'cpu', 'node-1': 'allocation "web.front[0]" already exists' });
  });
});
