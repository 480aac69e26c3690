import { afterEach, expect, jest, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { datacenterMatcher, isNodeOf } from '../placement/candidate-nodes.js';
import type { PlacementContext } from '../placement/placement-context.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { missingNodes } from './missing-nodes.js';
import { placementCauses } from './placement-causes.js';
import { shortageCauses, type FullNode } from './shortages.js';

afterEach(() => void jest.restoreAllMocks());

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
const NODE = nodeOf('n');
const inDatacenters = (datacenters: readonly string[]) => ({ ...jobOf(), datacenters });

function callsOf(method: 'indexOf' | 'split', run: () => unknown): number {
  const spy = jest.spyOn(String.prototype, method);
  run();
  const { length } = spy.mock.calls;
  spy.mockRestore();
  return length;
}

test('a datacenter is matched once, and a run of * counts as one', () => {
  const job = inDatacenters(times(10, (at) => `${'*'.repeat(50)}x${at}*`));
  const nodes = times(50, () => NODE);
  expect(callsOf('indexOf', () => nodes.filter(datacenterMatcher(job)))).toBeLessThanOrEqual(10);
});

test('patterns are parsed once for all nodes', () => {
  const job = inDatacenters(['a*', 'b*']);
  expect(callsOf('split', () => times(50, () => isNodeOf(NODE, job)))).toBeLessThanOrEqual(2);
});

test('too many patterns and datacenters get no explanation', () => {
  const job = inDatacenters(times(300, (at) => `*x${at}*`));
  const nodes = times(300, (at) => ({ ...NODE, datacenter: `${at}`.padEnd(100, 'd') }));
  expect(callsOf('indexOf', () => missingNodes(nodes, job))).toBe(0);
  expect(missingNodes(nodes.slice(0, 3), job)?.kind).toBe('datacenter');
});

const COUNT = 300;
const { taskGroups } = jobOf({ TaskGroups: [groupOf({ Volumes: { v: { Type: 'host' } } })] });

test.each<['hostVolumes' | 'drivers', string, number]>([
  ['hostVolumes', 'missing compatible host volumes', 0],
  ['hostVolumes', 'missing compatible host volumes', COUNT - 1],
  ['drivers', 'missing drivers', 0],
  ['drivers', 'missing drivers', COUNT - 1],
])('not all %s are checked on all nodes (%s, from number %i)', (field, reason, first) => {
  const [base] = taskGroups;
  const [task, request] = [base?.tasks[0], base?.volumes['v']];
  if (base === undefined || task === undefined || request === undefined) throw new Error('incomplete job');
  const group = {
    ...base,
    tasks: times(COUNT, (at) => ({ ...task, driver: `x${at}` })),
    volumes: Object.fromEntries(times(COUNT, (at) => [`x${at}`, { ...request, source: `x${at}` }])),
  };
  const present = Object.fromEntries(times(first, (at) => [`x${at}`, { detected: true, healthy: true }]));
  let reads = 0;
  const node: Node = Object.defineProperty({ ...NODE }, field, {
    get: () => {
      reads += 1;
      return present;
    },
  });
  const filtered = times(COUNT, () => ({ node, reason }));
  const context = { state: { nodes: () => [] } } as unknown as PlacementContext;
  const [cause] = placementCauses({ job: jobOf(), group, name: 'a[0]' }, { full: [], filtered }, context);
  expect(cause).toMatchObject({ nodes: COUNT, message: expect.stringContaining(`"x${first}"`) });
  expect(reads).toBeLessThan((COUNT * COUNT) / 4);
});

test('the holder of a port is not looked for on all nodes', () => {
  let reads = 0;
  const used = { cpuShares: 0, memoryMb: 0, diskMb: 0, reservedCores: 0, sharingTasks: 0 };
  const proposed = {
    used,
    get allocations() {
      reads += 1;
      return [];
    },
  };
  const full = { node: NODE, dimension: 'network: reserved port collision db=1', asked: used, proposed };
  const nodes = times(1_000, () => full as unknown as FullNode);
  expect(shortageCauses(nodes, 'default')).toMatchObject([{ kind: 'port', nodes: 1_000 }]);
  expect(reads).toBeLessThanOrEqual(100);
});
