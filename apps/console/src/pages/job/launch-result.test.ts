import type { JobListStub } from '@steppe/api';
import { expect, test } from '@jest/globals';
import { resultOf } from './launch-result.js';

const ended = (Complete: number, Failed: number) =>
  ({ Status: 'dead', JobSummary: { Summary: { work: { Complete, Failed, Lost: 0 } } } }) as unknown as JobListStub;

test('the health decides', () => {
  expect(resultOf(ended(1, 1), { Status: 'failing' })).toBe('failing');
  expect(resultOf(ended(0, 0), { Status: 'healthy' })).toBe('running');
});

test('without a health, the summary tells success from failure', () => {
  expect(resultOf(ended(1, 1), undefined)).toBe('complete');
  expect(resultOf(ended(0, 2), undefined)).toBe('failing');
});
