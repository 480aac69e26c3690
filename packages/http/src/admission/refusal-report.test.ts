import { expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { RefusalReport } from './refusal-report.js';

function setUp() {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  return { clock, logger, report: new RefusalReport({ clock, logger, metrics: noMetrics }) };
}

test('names who was refused most, until half a minute after the last refusal', async () => {
  const { clock, logger, report } = setUp();
  expect(report.message).toBeUndefined();
  for (const caller of ['token:a', 'token:b', 'token:b', 'token:c']) report.add('write', caller);
  await clock.advance(30_000);
  expect(report.message).toBe(
    'the server is overloaded: it has refused 4 requests in the last 30 s, and most (2) came from token:b',
  );
  await clock.advance(1);
  expect([report.message, logger.lines.length]).toEqual([undefined, 1]);
});

test('forgets an earlier flood while a smaller one goes on', async () => {
  const { clock, report } = setUp();
  for (let count = 0; count < 1_000; count += 1) report.add('read', 'token:earlier');
  clock.setTicker(10_000, () => report.add('read', 'token:later'));
  await clock.advance(320_000);
  expect(report.message).toMatch(/token:later$/);
});
