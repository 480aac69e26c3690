import { expect, test } from '@jest/globals';
import { canonicalJob } from '../canonical-job.js';
import { jobProblems } from '../checks/job-problems.js';
import { problemText } from '../checks/problem-text.js';
import { JOB_WIRE } from '../job.js';
import { jobSizeProblem } from './job-size.js';

const many = <T>(length: number, item: T): T[] => Array.from({ length }, () => item);
const entries = (length: number): object => Object.fromEntries(Array.from({ length }, (_, n) => [`k${n}`, 'v']));
const withGroup = (group: object): object => ({ TaskGroups: [group] });
const withTask = (task: object): object => withGroup({ Tasks: [task] });
const GROUP = 'Job.TaskGroups[0]';

test.each<[string, number, (count: number) => object]>([
  [`${GROUP} has more than 256 tasks`, 256, (n) => withGroup({ tAsKs: many(n, {}) })],
  ['it has more than 3000 tasks', 12, (n) => ({ TaskGroups: many(n, { Tasks: many(250, {}) }) })],
  [
    `${GROUP} has more than 500 services`,
    499,
    (n) => withGroup({ Services: many(n, {}), Tasks: [{ Services: [{}] }] }),
  ],
  [`${GROUP} has more than 500 checks`, 500, (n) => withGroup({ Services: [{ Checks: many(n, {}) }] })],
  [`${GROUP} has more than 2000 templates`, 2_000, (n) => withTask({ Templates: many(n, {}) })],
  [`${GROUP} has more than 500 artifacts`, 500, (n) => withTask({ Artifacts: many(n, {}) })],
  [`${GROUP} has more than 1000 ports`, 1_000, (n) => withGroup({ Networks: [{ DynamicPorts: many(n, {}) }] })],
  ['Job has more than 1000 constraints, affinities and spreads', 1_000, (n) => ({ Constraints: many(n, {}) })],
  ['Job.Datacenters has more than 1000 entries', 1_000, (n) => ({ Datacenters: many(n, 'eu') })],
  [
    'Job.Datacenters has more than 100 entries with a wildcard',
    100,
    (n) => ({ Datacenters: ['us', ...many(n, 'eu-*')] }),
  ],
  ['Job.Meta has more than 1000 entries', 1_000, (n) => ({ Meta: entries(n) })],
  [`${GROUP}.Tasks[0].Env has more than 5000 entries`, 5_000, (n) => withTask({ Env: entries(n) })],
  [`${GROUP}.Tasks[0].Config.a has more than 5000 entries`, 5_000, (n) => withTask({ Config: { a: many(n, 1) } })],
  [`${GROUP}.Name has more than 1024 characters`, 1_024, (n) => withGroup({ Name: 'a'.repeat(n) })],
  [
    'it has more than 16777216 characters of text',
    16,
    (n) => withTask({ Templates: many(n, { EmbeddedTmpl: 'a'.repeat(1_000_000) }) }),
  ],
  [
    'it has more than 50000 steps in regular expressions',
    39,
    (n) => ({ Constraints: many(n, { Operand: 'regexp', RTarget: '(?i)[B-\\x{1e900}]' }) }),
  ],
  [
    'it has more than 16 secret providers',
    16,
    (n) => withTask({ Secrets: Object.keys(entries(n)).map((Provider) => ({ Provider })) }),
  ],
])('%s', (problem, allowed, jobWith) => {
  expect(jobSizeProblem(jobWith(allowed))).toBeUndefined();
  expect(jobSizeProblem(jobWith(allowed + 1))).toBe(`the job is too large: ${problem}`);
});

test('unknown fields and values of the wrong type are left to the reader', () => {
  expect(
    jobSizeProblem({ Unknown: many(10_000, 'a'), TaskGroups: [null, 1, { Tasks: {} }], Meta: [] }),
  ).toBeUndefined();
});

test('names that refer to each other, and the problems with them, do not multiply', () => {
  const Services = many(500, { Name: '${JOB}'.repeat(150) });
  const given = { ID: 'j', Name: '${TASKGROUP}'.repeat(80), TaskGroups: [{ Name: '${TASK}'.repeat(140), Services }] };
  const job = canonicalJob(JOB_WIRE.decode(given, 'Job'), { priority: 50, region: 'global' });
  const text = problemText(jobProblems(job, { maxPriority: 100 }));
  expect(text).toContain('must be no longer than 63 characters');
  expect(text.length).toBeLessThan(140_000);
});
