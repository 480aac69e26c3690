import { expect, test } from '@jest/globals';
import { canonicalJob, JOB_WIRE } from '../../index.js';
import { jobWarnings } from './warnings.js';

test.each([
  [{ Volumes: { data: { Name: 'data', Type: 'host', Source: 'data', Sticky: true } } }, 'updated without canaries'],
  [{ EphemeralDisk: { Migrate: true } }, 'canaries start with an empty one'],
])('warns that canaries do not get the data of %j', (settings, text) => {
  const warningsWith = (Canary: number) => {
    const group = { Name: 'db', Update: { Canary }, Tasks: [{ Name: 'main', Driver: 'exec' }], ...settings };
    const job = canonicalJob(JOB_WIRE.decode({ ID: 'db', TaskGroups: [group] }, 'Job'), {
      priority: 50,
      region: 'global',
    });
    return jobWarnings(job, { memoryOversubscription: false });
  };
  expect([warningsWith(0), warningsWith(1)]).toEqual([[], [expect.stringContaining(text)]]);
});
