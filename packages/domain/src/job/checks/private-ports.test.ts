import { expect, test } from '@jest/globals';
import { groupSpec, jobSpec, taskSpec } from '@steppe/testing';
import { canonicalJob } from '../canonical-job.js';
import { JOB_WIRE } from '../job.js';
import { jobProblems } from './job-problems.js';

const Networks = [{ DynamicPorts: [{ Label: 'sql' }], ReservedPorts: [{ Label: 'ssh', Value: 22 }] }];
const meta = (labels: string): object => ({ Meta: { steppe_private_ports: labels } });

test.each<[object, object, string | undefined]>([
  [{}, meta(' sql, '), undefined],
  [meta('sql'), {}, undefined],
  [meta('ssh'), meta(''), undefined],
  [{}, meta('sql,slq'), 'names "slq", which is not the label of a port of the group'],
  [meta('slq'), {}, 'names "slq", which is not the label of a port of the job'],
  [meta('ssh'), {}, 'port 22 belongs to SSH'],
  [{}, { Tasks: [taskSpec(meta('sql'))] }, 'move it to the group'],
])('the job %j with the group %j has the problem %j', (ofJob, ofGroup, expected) => {
  const TaskGroups = [groupSpec({ Name: 'other' }), groupSpec({ Networks, ...ofGroup })];
  const decoded = JOB_WIRE.decode(jobSpec('db', { job: { ...ofJob, TaskGroups } }), 'Job');
  const problems = jobProblems(canonicalJob(decoded, { priority: 50, region: 'global' }), { maxPriority: 100 });
  expect(problems).toEqual(expected === undefined ? [] : [expect.stringContaining(expected)]);
});
