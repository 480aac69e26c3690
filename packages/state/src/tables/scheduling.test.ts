import { expect, test } from '@jest/globals';
import { SCHEDULER_CONFIGURATION } from './scheduling.js';

test('a scheduler configuration with safeguards opens, and is written with all of them for servers of 0.6.0', () => {
  const { codec } = SCHEDULER_CONFIGURATION;
  const row = codec.decode('{"SchedulerAlgorithm":"spread","Safeguards":{"HaltDrains":false}}');
  expect(row.algorithm).toBe('spread');
  expect(codec.decode(codec.encode(row))).toEqual(row);
  expect(JSON.parse(codec.encode(row))).toHaveProperty('Safeguards', {
    HaltDrains: true,
    HaltRestarts: true,
    HoldCSIVolumes: true,
    KeepMountFlags: true,
    StrictNamespaces: true,
  });
});
