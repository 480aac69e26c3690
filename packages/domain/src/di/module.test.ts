import { describe, expect, test } from '@jest/globals';
import { Container } from 'inversify';
import { checkJob } from '../index.js';
import { CheckJobOptions, domainModule, JobChecker } from './index.js';

const JOB = { ID: 'web', TaskGroups: [{ Name: 'app', Count: 9, Tasks: [{ Name: 'server', Driver: 'lxc' }] }] };

function byFunction(bound?: CheckJobOptions): JobChecker {
  return (source, options) => checkJob(source, { ...bound, ...options });
}

function byContainer(bound?: CheckJobOptions): JobChecker {
  const container = new Container();
  container.load(domainModule);
  if (bound !== undefined) container.bind(CheckJobOptions).toConstantValue(bound);
  return container.get(JobChecker);
}

describe.each([
  ['checkJob', byFunction],
  ['domainModule', byContainer],
])('%s', (_way, create) => {
  test('has the limits of a server by default', () => {
    expect(create()(JOB)).toMatchObject({ job: { priority: 50 }, errors: [] });
  });

  test('applies the options, and lets a call override them', () => {
    const check = create({ maxCount: 5, name: 'web.json' });
    expect(check(JOB).errors).toEqual([expect.objectContaining({ message: expect.stringContaining('5') })]);
    expect(check(JOB, { maxCount: 9 }).errors).toEqual([]);
  });

  test('refuses a misspelt option', () => {
    expect(() => create({ maxCuont: 5 } as CheckJobOptions)(JOB)).toThrow(/maxCuont/);
  });
});
