import { expect, test } from '@jest/globals';
import { SteppeError } from '@steppe/values';
import { failureLevel, rowsByCode, TableErrorMapper } from './error-mapper.js';

test.each([
  [{ code: 'RACK_UNKNOWN' }, 404],
  [{ code: 'BODY_INVALID', status: 422 }, 422],
  [{ code: 'UNLISTED', status: 422 }, 500],
])('an error with %j gets the status %i', (detail, status) => {
  const mapper = new TableErrorMapper([{ RACK_UNKNOWN: { status: 404 } }]);
  expect(mapper.map(new SteppeError(detail, 'why'))).toEqual({ status, text: 'why' });
});

test('the row of an error chooses its log level, and a passing condition also counts as a cause', () => {
  const rows = rowsByCode([{ RACK_INVALID: { status: 500, level: 'debug' }, RACK_BROKEN: { status: 500 } }]);
  const errors = ['RACK_INVALID', 'RACK_BROKEN', 'NO_LEADER', 'RPC_UNREACHABLE'].map(
    (code) => new SteppeError({ code }, 'failed'),
  );
  expect(errors.map((error) => failureLevel(error, 500, rows))).toEqual(['debug', 'error', 'warn', 'warn']);
  expect(errors.map((cause) => failureLevel(new Error('wrapped', { cause }), 500, rows))).toEqual([
    'error',
    'error',
    'warn',
    'warn',
  ]);
});
