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

test.each([
  ['service', { a: 'b', b: 'web' }, []],
  ['service', { a: 'wbe', b: 'a' }, ['"a" is ignored, because "wbe" is not a group']],
  ['service', { a: 'a' }, ['in a circle']],
  ['service', { a: 'b', b: 'a' }, ['in a circle', 'in a circle']],
  ['system', { a: 'web' }, ['only to service jobs']],
])('checks the order of updates in a %s job with %j', (Type, order, texts) => {
  const waiting = Object.entries(order).map(([Name, after]) => ({ Name, Meta: { steppe_update_after: after } }));
  const job = JOB_WIRE.decode({ ID: 'shop', Type, TaskGroups: [{ Name: 'web' }, ...waiting] }, 'Job');
  expect(jobWarnings(job, { memoryOversubscription: false })).toEqual(
    texts.map((text) => expect.stringContaining(text)),
  );
});
