import { expect, test } from '@jest/globals';
import { decodeNomadJob } from './nomad-job.js';

const groupOf = (job: object, group: object, task: object = {}) =>
  decodeNomadJob({ ID: 'a', NomadTokenID: '', ...job, TaskGroups: [{ ...group, Tasks: [task] }] }).job.taskGroups[0];

test('the settings for disconnected nodes are merged into one block', () => {
  const group = groupOf({}, { MaxClientDisconnect: 6e10, PreventRescheduleOnLost: true });
  expect(group?.disconnect).toMatchObject({ lostAfterMs: 60_000, replace: false });
});

test('a consul block is removed only if Nomad has added it', () => {
  const old = { ConsulToken: '' };
  expect(groupOf(old, { Consul: { Cluster: 'default' } })?.consul).toBeUndefined();
  expect(groupOf(old, { Consul: { Namespace: 'shop' } })?.consul).toBeDefined();
  expect(groupOf({}, { Consul: { Cluster: 'default' } })?.consul).toBeDefined();
});

test('stagger is converted only if Nomad acts on it', () => {
  const healthyMs = (Type: string, task: object) =>
    groupOf({ Type }, { Update: { Stagger: 6e10 } }, task)?.update?.minHealthyTimeMs;
  expect(healthyMs('system', {})).toBe(60_000);
  expect(healthyMs('system', { Secrets: null })).toBe(10_000);
  expect(healthyMs('service', {})).toBe(10_000);
});

test('a setting that Steppe does not know is an omission', () => {
  expect(decodeNomadJob({ ID: 'a', Novelty: 1 }).omissions).toEqual([expect.stringContaining('Job.Novelty')]);
});
