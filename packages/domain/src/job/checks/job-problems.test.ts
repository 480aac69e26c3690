import { describe, expect, test } from '@jest/globals';
import { groupSpec, inBoundedTime, inLinearTime, jobSpec, taskSpec } from '@steppe/testing';
import { NAMESPACE_WIRE } from '../../namespace/namespace.js';
import { canonicalJob } from '../canonical-job.js';
import { JOB_WIRE, type Job } from '../job.js';
import { jobProblems, type JobLimits } from './job-problems.js';
import type { JobContext } from './job-context.js';

const SECOND = 1e9;

const jobOf = (changes: object = {}): Job =>
  canonicalJob(JOB_WIRE.decode(jobSpec('web', { job: changes }), 'Job'), {
    priority: 50,
    region: 'global',
  });
const problems = (changes: object, limits: Partial<JobLimits> = {}): readonly string[] =>
  jobProblems(jobOf(changes), { maxPriority: 100, ...limits });
const withGroup = (group: object, job: object = {}): object => ({
  ...job,
  TaskGroups: [groupSpec(group)],
});
const withTask = (task: object): object => withGroup({ Tasks: [taskSpec(task)] });

describe('a job is valid', () => {
  test.each<[string, object]>([
    ['with only a task', {}],
    ['whose tasks all have a hook', withTask({ Lifecycle: { Hook: 'prestart' } })],
    [
      'whose identities all expire',
      withTask({ Identity: { TTL: SECOND }, Identities: [{ Name: 'a-b_1', TTL: SECOND }] }),
    ],
    [
      'that has a service name with a node attribute',
      withGroup({ Services: [{ Name: 'web-${meta.color}', PortLabel: '80' }] }),
    ],
    [
      'that has an artifact checksum with a node attribute',
      withTask({ Artifacts: [{ GetterSource: 'x', GetterOptions: { checksum: '${meta.sum}' } }] }),
    ],
    [
      'that has the address of a list of artifact checksums',
      withTask({ Artifacts: [{ GetterSource: 'x', GetterOptions: { checksum: 'file:https://example.com/sums' } }] }),
    ],
    [
      'that has the same static port in different networks of the node',
      withGroup({
        Networks: [
          {
            ReservedPorts: [
              { Label: 'a', Value: 80, HostNetwork: 'public' },
              { Label: 'b', Value: 80 },
            ],
          },
        ],
      }),
    ],
  ])('%s', (_, changes) => {
    expect(problems(changes)).toEqual([]);
  });
});

describe('an invalid job is reported', () => {
  test.each<[object, string]>([
    [{ TaskGroups: [] }, 'Missing job task groups'],
    [{ ID: '..' }, 'Job ID cannot be ".."'],
    [{ TaskGroups: [{ Tasks: [taskSpec()] }] }, 'Job task group 1 missing name'],
    [withGroup({ Tasks: [{ Driver: 'node' }] }), 'Task 1 missing name'],
    [{ UI: { Description: 'x'.repeat(1_001) } }, 'UI description must be under 1000 characters, currently 1001'],
    [{ Constraints: [{ LTarget: '${node.pool}', Operand: 'semver', RTarget: '1' }] }, 'Semver constraint is invalid: '],
    [
      { Type: 'batch', ParameterizedJob: { MetaRequired: ['a', 'b'], MetaOptional: ['b', 'c'] } },
      'Required and optional meta keys should be disjoint. Following keys exist in both: [b]',
    ],
    [
      { Type: 'batch', Periodic: { Specs: Array.from({ length: 1_001 }, () => '@daily') } },
      'crons has 1001 entries; the maximum is 1000',
    ],
    [withTask({ Name: '..' }), 'Task cannot be named ".."'],
    [withTask({ Name: '.' }), 'Task cannot be named "."'],
    [withTask({ Name: 'alloc' }), 'Task cannot be named "alloc"'],
    [
      withTask({
        Services: [
          {
            Name: 'web',
            Checks: [
              {
                Type: 'script',
                Command: 'true',
                Interval: 5 * SECOND,
                Timeout: SECOND,
                CheckRestart: { Grace: -2 * SECOND },
              },
            ],
          },
        ],
      }),
      'grace period must be greater than or equal to 0 but found -2s',
    ],
    [withTask({ Identity: { TTL: SECOND / 2 } }), 'ttl must be at least 1s, got 500ms'],
    [withTask({ Identities: [{ Name: 'x', TTL: -SECOND }] }), 'ttl must be >= 0'],
    [
      withTask({
        Secrets: [
          { Name: 'a', Provider: 'nomad', Path: 'x' },
          { Name: 'a', Provider: 'nomad', Path: 'y' },
        ],
      }),
      'Duplicate secret "a" found',
    ],
    [
      withTask({ Artifacts: [{ GetterSource: 'x', GetterOptions: { checksum: 'md5' } }] }),
      'checksum must be given as "type:value"; got "md5"',
    ],
    [
      withTask({
        Templates: [{ EmbeddedTmpl: 'x', DestPath: 'local/x', Wait: { Min: 10 * SECOND, Max: 2 * SECOND } }],
      }),
      'wait min 10s is greater than max 2s',
    ],
  ])('%j: %s', (changes, problem) => {
    expect(problems(changes).join('\n')).toContain(problem);
  });
});

test('checks quickly whether any number of reschedule attempts fits into its interval', () => {
  const withAttempts = (Attempts: number, DelayFunction: string): string =>
    problems(
      withGroup({
        ReschedulePolicy: {
          Attempts,
          Interval: 12 * 60 * SECOND,
          Delay: 30 * SECOND,
          MaxDelay: 120 * SECOND,
          DelayFunction,
          Unlimited: false,
        },
      }),
    ).join('\n');
  for (const [delays, fitting] of [
    ['constant', 24],
    ['exponential', 8],
    ['fibonacci', 10],
  ] as const) {
    expect(withAttempts(fitting, delays)).toBe('');
    expect(withAttempts(fitting + 1, delays)).toContain(`Nomad can only make ${fitting} attempts in 12m0s`);
    expect(inBoundedTime(() => withAttempts(2 ** 40, delays))).toContain(
      `Nomad can only make ${fitting} attempts in 12m0s`,
    );
  }
});

describe('requirements of a server', () => {
  const surroundings: JobContext = { namespace: { ...NAMESPACE_WIRE.empty, name: 'team' }, hasNodePool: true };

  test('are checked in the same order as in Nomad', () => {
    const found = problems(withGroup({ Count: 5 }, { ID: 'a b', Priority: 200, Payload: 'aGk=' }), {
      maxCount: 4,
      surroundings: { namespace: undefined, hasNodePool: false },
    });
    expect(found).toEqual([
      'job "a b" is in nonexistent namespace "default"',
      'job "a b" is in nonexistent node pool "default"',
      'Job ID contains a space',
      'total count was greater than configured job_max_count: 5 > 4',
      'job priority must be between [1, 100]',
      "job can't be submitted with a payload, only dispatched",
    ]);
  });

  test('depend on the namespace', () => {
    const capabilities = {
      enabledTaskDrivers: ['docker'],
      disabledTaskDrivers: ['exec'],
      enabledNetworkModes: [],
      disabledNetworkModes: ['host'],
    };
    const namespace = { ...NAMESPACE_WIRE.empty, name: 'team', capabilities };
    const tasks = ['exec', 'docker', 'node'].map((Driver) => ({ Name: Driver, Driver }));
    expect(
      problems(withGroup({ Tasks: tasks, Networks: [{}] }), { surroundings: { ...surroundings, namespace } }),
    ).toEqual([
      'used task drivers ["exec" "node"] are not allowed in namespace "team"',
      'used group network mode "host" is not allowed in namespace "team"',
    ]);
  });

  test('include Vault for tasks that need its tokens', () => {
    const job = withTask({ Vault: {} });
    expect(problems(job)).toEqual(['Vault "default" not enabled but used in the job']);
    expect(problems(job, { hasVault: true })).toEqual([]);
  });
});

test('checks long lists in linear time', () => {
  const text = inLinearTime(10_000, (length) => {
    const many = Array.from({ length }, (_, index) => index);
    const group = {
      Constraints: many.map(() => ({ LTarget: '$a', Operand: 'x' })),
      Networks: [{ DynamicPorts: many.map((index) => ({ Label: `p${index % Math.ceil(length / 2)}` })) }],
      Services: many.map((index) => ({ Name: `s${index % Math.ceil(length / 2)}`, PortLabel: '1' })),
      Tasks: many.map((index) => ({ Name: `t${index % Math.ceil(length / 2)}` })),
    };
    return problems(withGroup(group)).join('');
  });
  expect(text.length).toBeGreaterThan(10_000);
});
