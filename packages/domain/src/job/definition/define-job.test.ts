import { expect, test } from '@jest/globals';
import * as v from 'valibot';
import { checkJob } from '../source-check/check-job.js';
import { defineJob } from './define-job.js';
import type { TaskDefinition } from './generated/job-definition.js';

const TASK = { Name: 't', Driver: 'exec', Config: { command: 'true' } } as const;
const jobWith = <const Task>(task: Task) => ({ ID: 'j', TaskGroups: [{ Name: 'g', Tasks: [task] }] });
const define = (task: TaskDefinition) => defineJob(jobWith(task));
const AT = 'Job.TaskGroups[0].Tasks[0]';

test.each<[string, () => unknown]>([
  // @ts-expect-error
  ['Job must be an object, got undefined', () => defineJob()],
  // @ts-expect-error
  ['Job.ID is required', () => defineJob({ TaskGroups: [] })],
  // @ts-expect-error
  ['Job.Type must be one of "service", "batch"', () => defineJob({ ...jobWith(TASK), Type: 'servce' })],
  // @ts-expect-error
  ['Job.Version is unknown', () => defineJob({ ...jobWith(TASK), Version: 1 })],
  // @ts-expect-error
  [`${AT}.KillTimeout must be a duration`, () => define({ ...TASK, KillTimeout: 10_000 })],
  // @ts-expect-error
  ['such as "10s", got "1d"', () => define({ ...TASK, KillTimeout: '1d' })],
  // @ts-expect-error
  ['comand is unknown. Did you mean "command"?', () => define({ ...TASK, Config: { comand: 'a' } })],
  // @ts-expect-error
  [`${AT}.Config.image is unknown`, () => define({ ...TASK, Config: { command: 'a', image: 'a' } })],
  // @ts-expect-error
  [`${AT}.Config.image is required`, () => define({ Name: 't', Driver: 'docker' })],
  // @ts-expect-error
  ['Config.args must be an array', () => define({ ...TASK, Config: { command: 'a', args: '-v' } })],
  // @ts-expect-error
  ['auth.usr is unknown', () => define({ Name: 't', Driver: 'docker', Config: { image: 'a', auth: { usr: 'a' } } })],
  // @ts-expect-error
  ['heartbeat must be a duration', () => define({ Name: 't', Driver: 'node', Config: { module: 'a', heartbeat: 5 } })],
  // @ts-expect-error
  ['got "dokcer". Did you mean "docker"?', () => define({ ...TASK, Driver: 'dokcer' })],
  // @ts-expect-error
  ['Did you mean "GetterSource"?', () => define({ ...TASK, Artifacts: [{ source: './dist' }] })],
  // @ts-expect-error
  ['Env.TAG must be a string, got undefined', () => define({ ...TASK, Env: { TAG: undefined } })],
  // @ts-expect-error
  ['Env must be an object, got a value of type Map', () => define({ ...TASK, Env: new Map() })],
  // @ts-expect-error
  ['got a value of type Promise', () => define({ ...TASK, Resources: Promise.resolve({}) })],
  // @ts-expect-error
  ['Services[0] must be an object, got false', () => define({ ...TASK, Services: [false] })],
  ['CPU must be an integer, got NaN', () => define({ ...TASK, Resources: { CPU: Number.NaN } })],
])('refuses a mistake: %s', (message, run) => {
  expect(run).toThrow(message);
});

test('lists the first twenty mistakes', () => {
  const TaskGroups = Array.from({ length: 25 }, () => ({ Name: '', Tasks: [] }));
  expect(() => defineJob({ ID: 'j', TaskGroups })).toThrow('Job.TaskGroups[19].Name is required\nand 5 more');
});

test('converts durations, except those that a driver reads', () => {
  const Config = { image: 'a', image_pull_timeout: '5m', pids_limit: '${meta.pids}' } as const;
  expect(define({ Name: 't', Driver: 'docker', Config, KillTimeout: '1m1.5s', User: undefined })).toStrictEqual({
    ...jobWith({ Name: 't', Driver: 'docker', Config, KillTimeout: 61_500_000_000 }),
    Name: 'j',
  });
});

test('checks the drivers of extensions with their schemas', () => {
  const drivers = { lxc: v.strictObject({ template: v.string() }), free: true } as const;
  const lxc = jobWith({ Name: 't', Driver: 'lxc', Config: { template: 'a' } });
  expect(defineJob(lxc, { drivers })).toMatchObject(lxc);
  expect(defineJob(jobWith(TASK), { drivers })).toMatchObject(jobWith(TASK));
  // @ts-expect-error
  expect(() => defineJob(lxc)).toThrow('option "drivers"');
  const misspelt = jobWith({ Name: 't', Driver: 'lxc', Config: { templte: 'a' } });
  // @ts-expect-error
  expect(() => defineJob(misspelt, { drivers })).toThrow('Did you mean "template"?');
  // @ts-expect-error
  expect(() => defineJob(lxc, { drivers: { lxc: {} } })).toThrow('drivers.lxc must be a Standard Schema');

  const Config: Record<string, unknown> = { a: [1, { b: null }] };
  const free = jobWith({ Name: 't', Driver: 'free', Config });
  expect(defineJob(free, { drivers })).toMatchObject(free);
  Config['self'] = Config;
  expect(() => defineJob(free, { drivers })).toThrow(`${AT}.Config.self is a circular reference`);
});

test('checkJob takes duration strings in objects, and warns about milliseconds', () => {
  const defined = checkJob(define({ ...TASK, KillTimeout: '10s' }));
  expect(defined).toMatchObject({ errors: [], warnings: [] });
  expect(checkJob(jobWith({ ...TASK, KillTimeout: '10s' }))).toEqual({
    ...defined,
    warnings: [{ message: expect.stringContaining('defineJob') }],
  });
  expect(checkJob(jobWith({ ...TASK, KillTimeout: 10_000 })).warnings).toEqual([
    { message: `a duration without a unit counts nanoseconds: ${AT}.KillTimeout is 10\u00b5s` },
  ]);
});
