import { expect, test } from '@jest/globals';
import { TASK_GROUP_WIRE } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import { exampleAlloc } from '../testing/example-alloc.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { FakeTaskDriver } from '../testing/fake-task-driver.js';
import { taskMounts, volumeProblem } from './volume-mounts.js';

const HOST_VOLUMES = { data: { path: '/srv/data', readOnly: false }, ro: { path: '/srv/ro', readOnly: true } };

/** A task that mounts the volume `v` of its group. */
function mounting(volume: object, mount: object = {}, hostVolumes: object = HOST_VOLUMES) {
  const group = TASK_GROUP_WIRE.decode(
    {
      Volumes: { v: { Type: 'host', ...volume } },
      Tasks: [{ Name: 'main', VolumeMounts: [{ Volume: 'v', Destination: '/data', ...mount }] }],
    },
    'group',
  );
  const [task] = group.tasks;
  if (task === undefined) throw new Error('no task');
  return { ...exampleAlloc(), group, task, node: { ...EXAMPLE_NODE, hostVolumes: { ...hostVolumes } } };
}

function driverWith(fileSystem: 'own' | 'node') {
  const driver = new FakeTaskDriver({ clock: new SimClock() });
  return Object.assign(driver, { abilities: { fileSystem, groupNetwork: true, hostname: true } as const });
}

test.each([
  [{ Source: 'data' }, {}, { source: '/srv/data', readOnly: false, propagation: 'private' }],
  [{ Source: 'data', ReadOnly: true }, {}, { readOnly: true }],
  [
    { Source: 'data' },
    { ReadOnly: true, PropagationMode: 'host-to-task' },
    { readOnly: true, propagation: 'host-to-task' },
  ],
  [{ Source: 'ro', ReadOnly: true }, {}, { source: '/srv/ro', readOnly: true }],
])('mounts a volume read-only if the node, the group or the task says so: %j %j', (volume, mount, expected) => {
  const input = mounting(volume, mount);
  expect(taskMounts(input)).toMatchObject([{ target: '/data', ...expected }]);
  expect(volumeProblem(input, driverWith('own'))).toBeUndefined();
});

test('passes on selinux_label only if the group may write to the volume', () => {
  const labels = (volume: object) =>
    taskMounts(mounting(volume, { ReadOnly: true, SELinuxLabel: 'z' })).map(({ selinuxLabel }) => selinuxLabel);
  expect(labels({ Source: 'data' })).toEqual(['z']);
  expect(labels({ Source: 'data', ReadOnly: true })).toEqual([undefined]);
  expect(labels({ Source: 'ro' })).toEqual([undefined]);
});

test('interpolates the destination', () => {
  const input = mounting({ Source: 'data' }, { Destination: '/${A}' });
  expect(taskMounts({ ...input, interpolate: (text) => text.replace('${A}', 'a') })).toMatchObject([{ target: '/a' }]);
});

test('gives each allocation its own volume with per_alloc', () => {
  const own = { 'data[3]': { path: '/srv/3', readOnly: false } };
  expect(taskMounts(mounting({ Source: 'data', PerAlloc: true }, {}, own))).toMatchObject([{ source: '/srv/3' }]);
});

test('explains why a task cannot have its volumes', () => {
  const problem = (volume: object, fileSystem: 'own' | 'node' = 'own') =>
    volumeProblem(mounting(volume), driverWith(fileSystem));
  expect(problem({ Source: 'data' }, 'node')).toBe('task driver "fake" for "main" does not support host volumes');
  expect(problem({ Source: 'gone' })).toBe('host volume validation error: missing gone');
  expect(problem({ Source: 'ro' })).toBe('host volume validation error: read-only ro');
});
