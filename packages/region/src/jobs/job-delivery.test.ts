import { expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { requireOneMessage } from './job-delivery.js';

test('many allocations of a large job fail like an oversized reply', () => {
  const job = { ...JOB_WIRE.empty, meta: { large: 'x'.repeat(1_000_000) } };
  expect(() => requireOneMessage(Array.from({ length: 4 }, () => job))).not.toThrow();
  expect(() => requireOneMessage(Array.from({ length: 5_000 }, () => job))).toThrow(
    expect.objectContaining({ detail: expect.objectContaining({ code: 'RPC_MESSAGE_TOO_LARGE' }) }),
  );
});
