import { expect, test } from '@jest/globals';
import { RecordingLogger } from '../simulation/recording-logger.js';
import { SimClock } from '../simulation/sim-clock.js';
import { rateLimitedLogger } from './rate-limited-logger.js';

function setUp() {
  const [root, clock] = [new RecordingLogger(), new SimClock()];
  return { root, clock, logger: rateLimitedLogger(root, clock, { burst: 2, perSecond: 1 }) };
}

test('limits each message across child loggers, and counts what it has dropped', async () => {
  const { root, clock, logger } = setUp();
  for (let peer = 0; peer < 10; peer += 1) logger.named('port').with({ peer }).warn('refused');
  logger.error('failed');
  await clock.advance(1_000);
  logger.warn('refused');
  expect(root.lines.map(({ message, fields }) => [message, fields])).toEqual([
    ['refused', { peer: 0 }],
    ['refused', { peer: 1 }],
    ['failed', {}],
    ['refused', { suppressed: 8 }],
  ]);
});

test('varying the message does not escape the limit', () => {
  const { root, logger } = setUp();
  for (let n = 0; n < 1_000; n += 1) logger.warn(`refused ${n}`);
  expect(root.lines).toHaveLength(258);
});

test('keeps all debug records, with long fields truncated', () => {
  const { root, logger } = setUp();
  const long = 'x'.repeat(10_000);
  for (let n = 0; n < 3; n += 1) logger.debug('request', { path: long, error: new Error(long), n });
  const short = `${'x'.repeat(2_048)}…`;
  expect(root.lines[2]?.fields).toEqual({ path: short, error: short, n: 2 });
});
