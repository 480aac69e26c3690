import { expect, test } from '@jest/globals';
import { parseProblems, validationProblems } from './job-problems.js';

const SOURCE = `variable "size" {}
job "web" {
  group "one" {
    task "server" {}
  }
  group  "two" {
    task "server" {}
  }
}`;

test('splits parse errors, with their ranges', () => {
  const message = [
    'Failed to parse job: input.hcl:3,2-6: Unsupported argument; Did you mean "count"?',
    'input.hcl:4,2-5,1: Invalid expression; Expected one; found none., and 1 other diagnostic(s)',
    '<nil>: Unset variable "size"; A used variable must be set',
    '<nil>: Missing job block',
  ].join('\n');
  expect(parseProblems(message, SOURCE)).toEqual([
    {
      summary: 'Unsupported argument',
      detail: 'Did you mean "count"?',
      from: { line: 3, column: 2 },
      to: { line: 3, column: 6 },
    },
    {
      summary: 'Invalid expression',
      detail: 'Expected one; found none.',
      from: { line: 4, column: 2 },
      to: { line: 5, column: 1 },
    },
    { summary: 'Unset variable "size"', detail: expect.any(String), from: { line: 1, column: 1 } },
    { summary: 'Missing job block', detail: '' },
  ]);
});

test('keeps other messages, within bounds', () => {
  expect(parseProblems('x'.repeat(9_000), '')[0]?.detail).toHaveLength(500);
  expect(parseProblems('<nil>: Wrong\n'.repeat(500), '')).toHaveLength(20);
});

const INVALID = [
  '2 errors occurred:',
  'Task group two validation failed: 2 errors occurred:',
  'Task server validation failed: 1 error occurred:',
  '1 error occurred:',
  'minimum MemoryMB value is 10; got 1\n\n\n',
  "Task group count can't be negative\n\n",
  'job priority must be between [1, 100]\n\n',
].join('\n\t* ');

test('puts validation errors at their group or task', () => {
  expect(validationProblems(INVALID, SOURCE).map(({ summary, detail, from }) => [from?.line, summary, detail])).toEqual(
    [
      [7, 'Invalid task "server"', 'Minimum MemoryMB value is 10; got 1'],
      [6, 'Invalid group "two"', "Task group count can't be negative"],
      [2, 'Invalid job', 'Job priority must be between [1, 100]'],
    ],
  );
  expect(validationProblems('No cluster leader', SOURCE)).toEqual([]);
});

test('finds groups and tasks in JSON', () => {
  const source = JSON.stringify({ TaskGroups: [{ Name: 'two', Tasks: [{ Name: 'server' }] }] }, undefined, 2);
  expect(validationProblems(INVALID, source).map(({ from }) => from?.line)).toEqual([7, 4, undefined]);
});
