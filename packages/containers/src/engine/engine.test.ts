import { expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { containersError } from '../errors.js';
import { Engine } from './engine.js';

const refusal = (status: number) => containersError({ code: 'ENGINE_REFUSED', status }, `status ${status}`);
const EXITED = { Id: 'abc', State: { Status: 'exited', Running: false, ExitCode: 3 } };

/** Inspects a container on an engine that first refuses with these statuses. */
async function inspectAfter(...statuses: readonly number[]) {
  const json = jest.fn(async () => EXITED);
  for (const status of statuses) json.mockRejectedValueOnce(refusal(status));
  const clock = new SimClock();
  const outcome = new Engine({ json } as never, { clock }).inspect('abc').catch((error: unknown) => error);
  await clock.advance(1_000);
  return { outcome: await outcome, calls: json.mock.calls.length };
}

test('an inspection that fails while the container exits is repeated', async () => {
  expect(await inspectAfter(500)).toMatchObject({ outcome: { id: 'abc', isRunning: false }, calls: 2 });
});

test('a lasting failure of an inspection is reported', async () => {
  expect(await inspectAfter(500, 500, 500)).toMatchObject({ outcome: { message: 'status 500' }, calls: 3 });
});

test('a missing container is not inspected again', async () => {
  expect(await inspectAfter(404)).toEqual({ outcome: undefined, calls: 1 });
});
