import { expect, test } from '@jest/globals';
import { RecordingLogger } from '@steppe/testing';
import { DriftCheck } from './drift-check.js';
import { RepairLog } from './repair-log.js';

test.each([
  ['a failed step is repeated until it succeeds', { error: 'busy' }, 3],
  ['a problem that only the operator can solve waits for a change', { chain: 'forward' }, 1],
])('while the kernel stays the same, %s', async (_name, fields, expected) => {
  const logger = new RecordingLogger();
  const log = new RepairLog(logger);
  const check = new DriftCheck({ run: async () => 'same checksum', log });
  let repairs = 0;
  const repair = async () => log.problems('firewall', (repairs += 1) < 3 ? [{ message: 'blocked', fields }] : []);
  for (let round = 0; round < 5; round += 1) await check.run('table', repair);
  expect([repairs, logger.messages('warn')]).toEqual([expected, ['blocked']]);
});

test('a failed repair is a fault until the last group has gone', async () => {
  const logger = new RecordingLogger();
  const log = new RepairLog(logger);
  await new DriftCheck({ run: async () => 'checksum', log }).run('table', () => Promise.reject(new Error('busy')));
  expect(logger.faults.messages).toEqual(['failed to repair group networks']);
  log.clearFaults();
  expect(logger.faults.messages).toEqual([]);
});
