import { expect, test } from '@jest/globals';
import { allows, compileAcl, parsePolicy } from '@steppe/acl';
import { JOB_WIRE } from '@steppe/domain';
import { deniedMount, MOUNT_VOLUME } from './volume-checks.js';

const acl = compileAcl([
  parsePolicy('host_volume "logs*" { policy = "read" } host_volume "data" { policy = "write" }'),
]);

/** Whether the policy allows a job with this volume and mount. */
function isAllowed(volume: object, mount: object = {}): boolean {
  const TaskGroups = [
    {
      Volumes: { v: { Type: 'host', ...volume } },
      Tasks: [{ Name: 'main', VolumeMounts: [{ Volume: 'v', ...mount }] }],
    },
  ];
  const job = JOB_WIRE.decode({ ID: 'web', TaskGroups }, 'Job');
  return deniedMount(job, (each) => allows(acl, MOUNT_VOLUME.of(each))) === undefined;
}

test('a job may only use the host volumes that its submitter may mount', () => {
  expect([isAllowed({ Source: 'data' }), isAllowed({ Source: 'data', ReadOnly: true })]).toEqual([true, true]);
  expect([isAllowed({ Source: 'logs1' }), isAllowed({ Source: 'logs1', ReadOnly: true })]).toEqual([false, true]);
  expect(isAllowed({ Source: 'logs1', ReadOnly: true }, { PropagationMode: 'bidirectional' })).toBe(false);
  expect([isAllowed({ Source: 'other', ReadOnly: true }), isAllowed({ Type: 'csi', Source: 'other' })]).toEqual([
    false,
    true,
  ]);
});
