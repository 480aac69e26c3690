import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { newEvaluation } from '@steppe/domain';
import { JOBS } from '@steppe/state';
import { JOB_SUBMISSIONS } from '@steppe/state/internal';
import { groupSpec } from '@steppe/testing';
import { SERVER_AUTHOR } from '../jobs/store-job.js';
import { jobVersion, jobVersions } from '../scheduling/job-rows.js';
import { putEvaluations } from '../scheduling/region-writes.js';
import { ImportingRegion } from '../testing/importing-region.js';

let region: ImportingRegion;
beforeEach(async () => {
  region = new ImportingRegion();
  await region.start();
  await region.addNode('alder');
});
afterEach(() => region.stop());

const EVERY_TEN = { Periodic: { Enabled: true, SpecType: 'cron', Specs: ['*/10 * * * * * *'] } };
const version = (Version: number, changes: object = {}) => ({
  ID: 'nightly',
  Type: 'batch',
  Status: 'running',
  Version,
  JobModifyIndex: 10 + Version,
  SubmitTime: 1e9 * Version,
  TaskGroups: [groupSpec({ Name: 'run' })],
  ...changes,
});
const load = (...Versions: object[]) => region.import('jobs', { Versions });
const release = () => region.imports.jobs.release(region.key, SERVER_AUTHOR);
const history = () => jobVersions(region.state.snapshot(), region.key);
const placed = async () => {
  await region.settle();
  return region.allocations('nightly').length;
};
const evaluate = () =>
  region.state.transact((tx) => {
    const details = { id: region.random.uuid(), triggeredBy: 'node-update', nowMs: 1 } as const;
    putEvaluations(tx, [newEvaluation(region.job()!, details)]);
  });

describe('an imported job', () => {
  test('keeps the numbers, stability, tags and sources of its versions', async () => {
    const Versions = [version(7), version(0, { Stable: true, VersionTag: { Name: 'first' } }), version(6)];
    await region.import('jobs', { Versions, Submissions: [{ Version: 6, Source: 'job "nightly" {}' }] });
    expect(history().map((each) => [each.version, each.stable, each.versionTag?.name, each.submitTimeMs])).toEqual([
      [7, false, undefined, 7_000],
      [6, false, undefined, 6_000],
      [0, true, 'first', 0],
    ]);
    const snapshot = region.state.snapshot();
    expect(snapshot.rows(JOB_SUBMISSIONS)).toMatchObject([{ version: 6, source: 'job "nightly" {}' }]);
    expect(history().map((each) => jobVersion(snapshot, region.key, each.jobModifyIndex)?.version)).toEqual([7, 6, 0]);
  });

  test.each(['service', 'batch', 'system', 'sysbatch'])('of type %s is placed only after its release', async (Type) => {
    await load(version(3, { Type }));
    await region.addNode('birch');
    await evaluate();
    expect([await placed(), region.job()?.status]).toEqual([0, 'pending']);
    await release();
    expect(await placed()).toBe(Type.startsWith('sys') ? 2 : 1);
    expect(await release()).toBeUndefined();
  });

  test('stays held when a new version is submitted', async () => {
    await load(version(3));
    await region.submit({ Priority: 70 });
    expect(await placed()).toBe(0);
    await release();
    expect([await placed(), region.job()?.version]).toEqual([1, 4]);
  });

  test('that had finished runs again only as a new version', async () => {
    await load(version(3, { Status: 'dead' }));
    await expect(release()).rejects.toThrow('Ended before its import');
    await region.submit({});
    expect([await placed(), region.job()?.status]).toEqual([0, 'dead']);
    await region.submit({ Priority: 70 });
    expect(await placed()).toBe(1);
  });

  test('is launched from its release on, without catching up', async () => {
    await load(version(0, EVERY_TEN));
    await region.settle(35_000);
    region.changeLeader();
    await expect(region.periodic.force(region.key)).rejects.toMatchObject({ code: 'JOB_HELD' });
    await release();
    await region.settle(1_000);
    expect(region.children()).toEqual([]);
    await region.settle(5_000);
    expect(region.children().map(({ id }) => id)).toEqual(['nightly/periodic-1040']);
  });

  test('warns at its release of a launch that would block the next ones', async () => {
    await load(version(0, { Periodic: { ...EVERY_TEN.Periodic, ProhibitOverlap: true } }));
    await load(version(0, { ID: 'nightly/periodic-5', ParentID: 'nightly' }));
    expect((await release())?.warnings).toContainEqual(expect.stringContaining('while "nightly/periodic-5" is held'));
  });

  test('cannot be dispatched while it is held', async () => {
    await load(version(0, { ParameterizedJob: {} }));
    const request = { payload: '', meta: {}, idPrefix: '', priority: 0, idempotencyToken: '' };
    const dispatch = () => region.dispatches.dispatch(region.key, request, SERVER_AUTHOR);
    await expect(dispatch()).rejects.toMatchObject({ code: 'JOB_HELD' });
    await release();
    expect((await dispatch()).jobId).toMatch(/^nightly\/dispatch-/);
  });

  test('loses the constraint that Nomad adds for Consul, and keeps its own', async () => {
    const on = (RTarget: string) => ({ LTarget: '${attr.consul.version}', Operand: 'semver', RTarget });
    const [group] = version(0).TaskGroups;
    await load(version(0, { TaskGroups: [{ ...group, Constraints: [on('>= 1.8.0'), on('>= 1.15.0')] }] }));
    expect(region.job()?.taskGroups[0]?.constraints.map(({ right }) => right)).toEqual(['>= 1.15.0']);
  });

  test('has the current version of Nomad, and names later ones', async () => {
    const { omissions } = await region.import('jobs', { Version: 1, Versions: [0, 1, 2].map((n) => version(n)) });
    expect([omissions, history().map((each) => each.version)]).toEqual([
      ["version 2: Nomad's current version is 1"],
      [1, 0],
    ]);
  });

  test('omits an earlier version that is not valid, and says so each time', async () => {
    const omissions = [expect.stringMatching(/^version 0: .*node pool/)];
    const versions = [version(0, { NodePool: 'gone' }), version(1)];
    expect(await load(...versions)).toMatchObject({ outcome: 'created', omissions });
    expect(await load(...versions)).toMatchObject({ outcome: 'unchanged', omissions });
    expect(history()).toHaveLength(1);
  });
});

test.each([
  [[], 'at least one version'],
  [[version(0), version(0)], 'distinct numbers'],
  [[version(0), version(1, { ID: 'other' })], 'must have its ID'],
  [[version(0, { Namespace: 'gone' })], 'nonexistent namespace'],
  [[version(0, { Priority: 'high' })], 'Job.Priority'],
])('invalid versions are refused, and nothing is written: %#', async (versions, reason) => {
  expect(await load(...versions)).toMatchObject({ outcome: 'refused', reason: expect.stringContaining(reason) });
  expect(region.state.snapshot().count(JOBS)).toBe(0);
});

describe('a repeated import', () => {
  test('follows Nomad while the job is held, and writes nothing without a change', async () => {
    await load(version(0), version(1));
    expect((await load(version(1), version(2, { Status: 'dead' }))).outcome).toBe('updated');
    expect([history().map((each) => each.version), region.job()?.status]).toEqual([[2, 1], 'dead']);
    const { index } = region.state.snapshot();
    expect((await load(version(1), version(2, { Status: 'dead' }))).outcome).toBe('unchanged');
    expect(region.state.snapshot().index).toBe(index);
  });

  test('brings back a purged job with its volume claim', async () => {
    const ID = region.random.uuid();
    await region.import('host-volumes', { ID, Name: 'db', Namespace: 'default', NodeID: 'alder', HostPath: '/srv/db' });
    const claim = { Namespace: 'default', JobID: 'nightly', TaskGroupName: 'run', VolumeID: ID, VolumeName: 'db' };
    const outcomes = async () => [
      (await load(version(0))).outcome,
      (await region.import('volume-claims', claim)).outcome,
    ];
    await outcomes();
    await region.jobs.deregister(region.key, { purge: true, evalPriority: 0, noShutdownDelay: false });
    expect(await outcomes()).toEqual(['created', 'created']);
  });

  test('never replaces a released job', async () => {
    await load(version(0));
    await release();
    const newer = { Versions: [version(0), version(1, { Priority: 70 })] };
    expect((await region.import('jobs', newer, true)).outcome).toBe('conflict');
    expect((await load(version(0), version(1, { Stop: true }))).outcome).toBe('unchanged');
    expect([await placed(), region.job()?.version]).toEqual([1, 0]);
  });

  test('replaces a held job that was changed here only with overwrite', async () => {
    await load(version(0));
    await region.submit({ Priority: 70 });
    const newer = { Versions: [version(0), version(1, { Priority: 80 })] };
    expect([(await region.import('jobs', newer)).outcome, region.job()?.priority]).toEqual(['conflict', 70]);
    expect([(await region.import('jobs', newer, true)).outcome, region.job()?.priority]).toEqual(['updated', 80]);
  });

  test.each([1, 2])('completes a job of which only %i versions were written', async (written) => {
    const versions = [version(0, { Stop: true, Stable: true }), version(1), version(2)];
    const transact = region.state.transact.bind(region.state);
    let left = written;
    region.state.transact = (work) => (left-- > 0 ? transact(work) : Promise.reject(new Error('lost')));
    await expect(load(...versions)).rejects.toThrow('lost');
    region.state.transact = transact;
    await expect(release()).rejects.toThrow('interrupted');
    expect(region.job()?.status).toBe('pending');
    await load(...versions);
    expect(history().map((each) => [each.version, each.stable])).toEqual([
      [2, false],
      [1, false],
      [0, true],
    ]);
    await release();
    expect(await placed()).toBe(1);
  });

  test('at the same time as another leaves one whole history', async () => {
    const versions = [version(0), version(1), version(2)];
    await Promise.all([load(...versions), load(...versions)]);
    expect(history().map((each) => each.version)).toEqual([2, 1, 0]);
    expect((await load(...versions)).outcome).toBe('unchanged');
  });
});
