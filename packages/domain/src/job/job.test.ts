import { describe, expect, test } from '@jest/globals';
import { canonicalJob } from './canonical-job.js';
import { JOB_WIRE, sameSpecification, type Job } from './job.js';
import { identitiesOf } from './task-identities.js';

const DEFAULTS = { priority: 50, region: 'global' };
const TASK = { Name: 'main', Driver: 'raw_exec', Config: { command: 'sleep' } };
const decode = (changes: object = {}): Job =>
  canonicalJob(
    JOB_WIRE.decode({ ID: 'web', TaskGroups: [{ Name: 'front', Tasks: [TASK] }], ...changes }, 'Job'),
    DEFAULTS,
  );
const withGroup = (group: object, job: object = {}) => ({
  ...job,
  TaskGroups: [{ Name: 'front', Tasks: [TASK], ...group }],
});
const withTask = (task: object) => withGroup({ Tasks: [{ ...TASK, ...task }] });

describe('a canonical job', () => {
  test('has the defaults for omitted fields', () => {
    expect(JOB_WIRE.encode(decode())).toMatchObject({
      ID: 'web',
      Name: 'web',
      Namespace: 'default',
      Region: 'global',
      Type: 'service',
      Priority: 50,
      Datacenters: ['*'],
      NodePool: 'default',
      Periodic: null,
      TaskGroups: [
        {
          Count: 1,
          RestartPolicy: { Attempts: 2, Interval: 1_800_000_000_000, Delay: 15_000_000_000, Mode: 'fail' },
          ReschedulePolicy: { Unlimited: true, DelayFunction: 'exponential', Delay: 30_000_000_000 },
          Update: { MaxParallel: 1 },
          Migrate: { MaxParallel: 1 },
          EphemeralDisk: { SizeMB: 300 },
          Tasks: [
            {
              Resources: { CPU: 100, MemoryMB: 300 },
              RestartPolicy: { Attempts: 2 },
              LogConfig: { MaxFiles: 10, MaxFileSizeMB: 10 },
              KillTimeout: 5_000_000_000,
            },
          ],
        },
      ],
    });
  });

  test.each([
    ['batch', { attempts: 3 }, { attempts: 1, delayFunction: 'constant', unlimited: false }],
    ['system', { attempts: 2 }, undefined],
    ['sysbatch', { attempts: 3 }, undefined],
  ])('of type %s has the default policies', (Type, restartPolicy, reschedulePolicy) => {
    const [group] = decode({ Type }).taskGroups;
    expect(group?.restartPolicy).toMatchObject(restartPolicy);
    if (reschedulePolicy === undefined) expect(group?.reschedulePolicy).toBeUndefined();
    else expect(group?.reschedulePolicy).toMatchObject(reschedulePolicy);
    expect(group?.migrate).toBeUndefined();
  });

  test('does not change when it is made canonical again', () => {
    const job = decode();
    expect(canonicalJob(job, { priority: 70, region: 'else' })).toEqual(job);
  });

  test('takes the rest of a restart policy from the defaults if only its attempts are given', () => {
    expect(decode(withGroup({ RestartPolicy: { Attempts: 0 } })).taskGroups[0]?.restartPolicy).toMatchObject({
      attempts: 0,
      mode: 'fail',
      intervalMs: 1_800_000,
    });
  });

  test('keeps a count of 0', () => {
    expect(decode(withGroup({ Count: 0 })).taskGroups[0]?.count).toBe(0);
  });
});

describe('sameSpecification', () => {
  test('compares what the owner specified, not what servers maintain', () => {
    const job = decode();
    expect(sameSpecification(job, { ...job, version: 7, status: 'dead', modifyIndex: 9, submitTimeMs: 5 })).toBe(true);
    expect(sameSpecification(job, decode({ Priority: 51 }))).toBe(false);
    expect(sameSpecification(job, decode(withTask({ Env: { A: '1' } })))).toBe(false);
  });
});

test('adds the default identity to those that the job gives a task', () => {
  const identities = (task: object) => {
    const [given] = decode(withTask(task)).taskGroups[0]?.tasks ?? [];
    return given === undefined
      ? []
      : identitiesOf(given).map(({ name, audience, ttlMs }) => ({ name, audience, ttlMs }));
  };
  const own = { name: 'default', audience: ['nomadproject.io'], ttlMs: 0 };
  expect(identities({})).toEqual([own]);
  expect(identities({ Identity: { TTL: 60e9 }, Identities: [{ Name: 'vault', Audience: ['v'] }] })).toEqual([
    { ...own, ttlMs: 60_000 },
    { name: 'vault', audience: ['v'], ttlMs: 0 },
  ]);
});
