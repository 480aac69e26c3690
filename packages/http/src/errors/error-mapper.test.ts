import { expect, test } from '@jest/globals';
import { SteppeError } from '@steppe/domain';
import { TableErrorMapper } from './error-mapper.js';

test.each([
  [{ code: 'RACK_UNKNOWN' }, 404],
  [{ code: 'BODY_INVALID', status: 422 }, 422],
  [{ code: 'UNLISTED', status: 422 }, 500],
])('an error with %j gets the status %i', (detail, status) => {
  const mapper = new TableErrorMapper([{ RACK_UNKNOWN: { status: 404 } }]);
  expect(mapper.map(new SteppeError(detail, 'why'))).toEqual({ status, text: 'why' });
});
