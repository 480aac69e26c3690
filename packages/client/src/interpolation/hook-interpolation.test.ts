import { expect, test } from '@jest/globals';
import type { CurrentAllocation } from '../hooks/allocation-hook.js';
import { exampleAlloc, exampleTask } from '../testing/example-alloc.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { interpolateForGroup } from './group-scope.js';
import { HookInterpolation } from './hook-interpolation.js';

function example(version: string): CurrentAllocation {
  const ports = [{ label: 'a-b', value: 9_000, to: 80, hostIp: '10.0.0.1' }];
  const { allocation, job } = exampleAlloc({
    allocation: { allocatedResources: { tasks: {}, shared: { diskMb: 0, networks: [], ports } } },
    job: { meta: { version, who: 'job' } },
    group: { meta: { who: 'group in ${node.datacenter}' } },
    tasks: [exampleTask('main', { meta: { who: 'task' } })],
  });
  const [group] = job.taskGroups;
  if (group === undefined) throw new Error('the example has no group');
  return { allocation, job, group, node: EXAMPLE_NODE };
}

test('a group sees the node, its ports and its meta, but nothing of a task', () => {
  const text = '${meta.rack} ${NOMAD_PORT_a-b} ${NOMAD_HOST_PORT_a_b} ${NOMAD_META_who} ${NOMAD_TASK_NAME}';
  expect(interpolateForGroup(text, example('1'))).toBe('r7 80 9000 group in dc1 ${NOMAD_TASK_NAME}');
});

test('hooks see a new job and a new address of the group', () => {
  let [current, address] = [example('1'), '172.26.64.2'];
  const interpolation = new HookInterpolation({
    current: () => current,
    groupAddress: () => address,
    environment: () => ({ NOMAD_PORT_a_b: '81' }),
  });
  const shown = (): string => interpolation.forGroup('${NOMAD_META_version} ${NOMAD_ALLOC_ADDR_a-b}');
  expect(shown()).toBe('1 172.26.64.2:80');
  current = example('2');
  expect(shown()).toBe('2 172.26.64.2:80');
  address = '172.26.64.3';
  expect(shown()).toBe('2 172.26.64.3:80');
  expect(interpolation.forTask('main', '${NOMAD_PORT_a-b} ${node.class}')).toBe('81 big');
  const network = { address: '172.17.0.2', isAdvertised: false, ports: { 'a-b': 82 } };
  expect(interpolation.forTask('main', '${NOMAD_PORT_a_b}', network)).toBe('82');
});
