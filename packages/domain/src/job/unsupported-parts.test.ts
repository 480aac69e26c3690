import { expect, test } from '@jest/globals';
import { jobSpec } from '@steppe/testing';
import { canonicalJob } from './canonical-job.js';
import { JOB_WIRE, type Job } from './job.js';
import { unsupportedParts } from './unsupported-parts.js';

const jobWith = (group: object, task: object = {}, job: object = {}): Job => {
  const given = JOB_WIRE.decode(jobSpec('web', { job, group, task }), 'Job');
  return canonicalJob(given, { priority: 50, region: 'global' });
};
const told = (...parts: Parameters<typeof jobWith>): string => unsupportedParts(jobWith(...parts));

test('ignores supported parts, and parts that are only informational', () => {
  const job = { Meta: { owner: 'team' }, UI: { Description: 'A web server' } };
  expect(told({ Networks: [{ DynamicPorts: [{ Label: 'http' }] }] }, { Env: { A: '1' } }, job)).toBe('');
});

test('names unsupported parts with their group or task', () => {
  expect(told({ Consul: { Cluster: 'default' } }, { Consul: { Cluster: 'default' } })).toBe(
    'The job is stored in full, but uses features that Steppe does not support yet. ' +
      'Tasks start without: consul (group "front"), consul (task "main").',
  );
});

test('names servers for names only if a task would not use them', () => {
  const dns = { Networks: [{ DNS: { Servers: ['10.0.0.2'] } }] };
  expect(told(dns)).toContain('Tasks start without: dns (group "front")');
  expect(told(dns, { Driver: 'docker' })).toBe('');
});

test('names parts that no node offers', () => {
  expect(told({ Networks: [{ Mode: 'overlay' }] }, { Resources: { Devices: [{ Name: 'gpu' }] } })).toBe(
    'The job is stored in full, but uses features that Steppe does not support yet. ' +
      'Groups cannot be placed with: network mode (group "front"), device (group "front").',
  );
});
