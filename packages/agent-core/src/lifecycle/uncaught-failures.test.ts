import { expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';
import { RecordingLogger } from '@steppe/testing';
import { UncaughtFailures } from './uncaught-failures.js';

function thrownIn(): Error {
  return new Error('broken');
}

test('logs an uncaught error with the running function, and repeated ones every ten seconds', async () => {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const failures = new UncaughtFailures({ clock, logger, metrics: noMetrics });
  const error = thrownIn();
  for (let n = 0; n < 5; n += 1) failures.report(error, 'uncaughtException');
  failures.report('just a text', 'unhandledRejection');
  await clock.advance(10_000);
  failures.report(error, 'uncaughtException');
  expect(logger.lines.map(({ fields }) => fields)).toMatchObject([
    { error: 'broken', running: expect.stringContaining('thrownIn'), kind: 'uncaughtException' },
    { error: 'just a text', running: 'unknown', kind: 'unhandledRejection' },
    { error: 'broken', repeated: 4 },
  ]);
});
