import { expect, test } from '@jest/globals';
import { CHECKS } from './checks/all-checks.js';
import type { Facts } from './checks/check.js';
import { judge } from './report.js';

test('a token that cannot learn the version of Traefik still gets the status ok', () => {
  const facts = {
    machine: { program: 'steppe', installations: [] },
    region: { domains: { traefik: { missing: 'Permission denied' } } },
  } as unknown as Facts;
  const others = new Set(CHECKS.map(({ id }) => id).filter((id) => id !== 'jobs.traefik'));
  expect(judge(facts, others)).toMatchObject({
    status: 'ok',
    gaps: [],
    passed: [],
    notes: ['jobs.traefik was not checked: Permission denied.'],
  });
});
