import { expect, test } from '@jest/globals';
import { failedEvaluation } from './evaluate.js';

test('a poll that throws is an outage, which raises an alert and resolves no other', () => {
  const { alerts, isOutage, isUnknown } = failedEvaluation(new Error('no memory'));
  expect(alerts).toMatchObject([{ severity: 'critical', cause: expect.stringContaining('no memory') }]);
  expect([isOutage, isUnknown({ check: 'nodes.down' } as never)]).toEqual([true, true]);
});
