import { expect, test } from '@jest/globals';
import { unknownFieldWarnings } from './unknown-fields.js';

test('names unknown fields at any depth, without their values', () => {
  const group = { volumes: { data: { Readonly: true, Path: '/srv' } }, Tasks: [{}, { Environment: { A: 'secret' } }] };
  expect(unknownFieldWarnings({ VaultToken: 'secret', TaskGroups: [group] })).toEqual([
    'unknown fields are ignored: "Job.VaultToken", "Job.TaskGroups[0].volumes.data.Path", "Job.TaskGroups[0].Tasks[1].Environment"',
  ]);
});

test('accepts empty values, and any key in free-form maps', () => {
  const task = { Config: { any: { thing: 1 } }, Env: { A: '1' } };
  const empty = { A: null, B: '', C: 0, D: false, E: [], F: {} };
  expect(unknownFieldWarnings({ ...empty, TaskGroups: [{ Tasks: [task] }] })).toEqual([]);
});

test('limits the length of the warning', () => {
  const fields = Array.from({ length: 10_000 }, (_, index) => [`${index}${'x'.repeat(1_000)}`, 1]);
  const [warning = ''] = unknownFieldWarnings(Object.fromEntries(fields));
  expect(warning).toMatch(/, and more$/);
  expect(warning.length).toBeLessThan(3_000);
});
