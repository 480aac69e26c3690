import { expect, test } from '@jest/globals';
import { jobSpec } from '@steppe/testing';
import { ignoredKeys } from './ignored-keys.js';
import { JOB_WIRE } from './job.js';

const told = (group: object, task: object = {}): readonly string[] =>
  ignoredKeys(JOB_WIRE.decode(jobSpec('web', { group, task }), 'Job'));

test('returns no warning for a job without old keys', () => {
  expect(told({ Volumes: { data: { Type: 'host' } } }, { VolumeMounts: [{ Volume: 'data' }] })).toEqual([]);
});

test.each([
  [{ Volumes: { old: { Type: 'nfs' } } }, 'group "front" has volume "old" of type "nfs", which is ignored'],
  [{ Networks: [{ Device: 'eth0' }] }, 'group "front" has device of a network, which is ignored'],
  [{ Services: [{ Checks: [{ Advertise: 'a' }] }] }, 'group "front" has advertise of a check, which is ignored'],
  [
    { StopAfterClientDisconnect: 1 },
    'group "front" has stop_after_client_disconnect, which is ignored; use disconnect',
  ],
  [{ MaxClientDisconnect: 1 }, 'group "front" has max_client_disconnect, which is ignored; use disconnect'],
  [{ PreventRescheduleOnLost: true }, 'group "front" has prevent_reschedule_on_lost, which is ignored; use disconnect'],
])('warns of ignored keys in a group: %j', (group, warning) => {
  expect(told(group)).toEqual([warning]);
});

test.each([
  [{ VolumeMounts: [{ Destination: '/a' }] }, 'task "main" has volume_mount without a volume, which is ignored'],
  [{ Vault: { Policies: ['a'] } }, 'task "main" has policies of vault, which is ignored; use role'],
  [
    { Resources: { DiskMB: 10 } },
    'task "main" has disk of resources, which is ignored; use ephemeral_disk of the group',
  ],
  [{ LogConfig: { Enabled: true } }, 'task "main" has enabled of logs, which is ignored; use disabled'],
  [{ Services: [{ Checks: [{ Advertise: 'a' }] }] }, 'task "main" has advertise of a check, which is ignored'],
])('warns of ignored keys in a task: %j', (task, warning) => {
  expect(told({}, task)).toEqual([warning]);
});
