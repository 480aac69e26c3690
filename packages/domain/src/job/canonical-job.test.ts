import { describe, expect, test } from '@jest/globals';
import { canonicalJob } from './canonical-job.js';
import { fillJob } from './document/fill-job.js';
import { JOB_WIRE, type Job } from './job.js';
import { EXCEPTIONS } from './testing/exceptions.js';
import { vectorNames, vectorText, withoutNulls, writtenJob } from './testing/recorded-jobs.js';

const DEFAULTS = { priority: 50, region: 'global' };

/** Fields that servers set when a job is registered, which the recordings omit. */
const NOTED = new Set([
  'CreateIndex',
  'ModifyIndex',
  'JobModifyIndex',
  'Version',
  'Status',
  'StatusDescription',
  'SubmitTime',
  'Stable',
]);

const encoded = (job: Job): unknown =>
  withoutNulls(Object.fromEntries(Object.entries(JOB_WIRE.encode(job)).filter(([field]) => !NOTED.has(field))));

interface EncodedJob {
  readonly TaskGroups: readonly {
    readonly Constraints: readonly { readonly LTarget: string }[];
    readonly Networks: readonly object[];
    readonly Services: readonly { readonly Checks?: readonly object[] }[];
    readonly Tasks: readonly { readonly Name: string }[];
  }[];
}

/** Removes what the service mesh adds to a job: proxies, their ports, and their Consul constraint. */
const withoutMesh = (job: EncodedJob) => ({
  ...job,
  TaskGroups: job.TaskGroups.map((group) => ({
    ...group,
    Constraints: group.Constraints.filter(({ LTarget }) => LTarget !== '${attr.consul.version}'),
    Networks: group.Networks.map((network) => ({ ...network, DynamicPorts: undefined })),
    Services: group.Services.map((service) => ({
      ...service,
      Connect: undefined,
      Checks: service.Checks?.map((check) => ({ ...check, PortLabel: undefined })),
    })),
    Tasks: group.Tasks.filter(({ Name }) => !Name.startsWith('connect-proxy-')),
  })),
});

describe('canonicalJob', () => {
  const recorded = vectorNames('stored.json');
  const isException = (name: string): boolean => EXCEPTIONS.has(`${name}.stored.json`);

  test.each(recorded.filter((name) => !isException(name)))('returns the job that servers store for %s', (name) => {
    const job = canonicalJob(JOB_WIRE.decode(fillJob(writtenJob(name)), 'Job'), DEFAULTS);
    expect(encoded(job)).toEqual(JSON.parse(vectorText(name, 'stored.json')));
  });

  test.each(['stored-connect-sidecar', 'stored-expose-check'])('returns all of %s except the service mesh', (name) => {
    const job = canonicalJob(JOB_WIRE.decode(fillJob(writtenJob(name)), 'Job'), DEFAULTS);
    const expected = JSON.parse(vectorText(name, 'stored.json')) as EncodedJob;
    expect(withoutMesh(encoded(job) as EncodedJob)).toEqual(withoutMesh(expected));
  });

  test.each(vectorNames('canonical.json'))('does not change the canonical form of %s again', (name) => {
    const job = canonicalJob(JOB_WIRE.decode(fillJob(writtenJob(name)), 'Job'), DEFAULTS);
    expect(canonicalJob(job, { priority: 70, region: 'else', nodePool: 'other' })).toEqual(job);
    const sentBack = JOB_WIRE.decode(fillJob(JSON.parse(JOB_WIRE.write(job))), 'Job');
    expect(canonicalJob(sentBack, DEFAULTS)).toEqual(job);
  });
});
