import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { JOB_SUBMISSIONS } from '@steppe/state/internal';
import { jobVersions } from '../scheduling/job-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { JobRegistry } from './job-registry.js';

const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 0,
  maxSourceBytes: 1_000_000,
  trackedVersions: 6,
};
const KEY = { namespace: 'default', id: 'web' };
const ANY = { preserveCounts: false, preserveResources: false, enforceIndex: undefined, evalPriority: 0 };

let region: RegionFixture;
let jobs: JobRegistry;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  const { state, clock, random } = region;
  jobs = new JobRegistry(SETTINGS, { state, clock, random });
});
afterEach(() => region.stop());

const versions = () => jobVersions(region.state.snapshot(), KEY);
const tag = (name: string, version?: number) => jobs.tagVersion(KEY, { name, description: '', version });

test('marks a version as stable without making a new one', async () => {
  await region.run();
  const before = region.job()?.jobModifyIndex;
  const { index } = await jobs.setStable(KEY, { version: 0, isStable: true });
  expect(region.job()).toMatchObject({ version: 0, stable: true, jobModifyIndex: before, modifyIndex: index });
  await jobs.setStable(KEY, { version: 0, isStable: false });
  expect(region.job()?.stable).toBe(false);
  await expect(jobs.setStable(KEY, { version: 4, isStable: true })).rejects.toThrow(
    'job "web" in namespace "default" at version 4 not found',
  );
});

test('tags versions, each name once', async () => {
  await region.run();
  await tag('first');
  await region.run({ Meta: { v: '1' } });
  await expect(tag('first')).rejects.toThrow('tag "first" already exists on a different version of job "web"');
  await expect(tag('x', 7)).rejects.toThrow('job "web" version 7 not found');
  const { tag: written } = await jobs.tagVersion(KEY, { name: 'first', description: 'good', version: 0 });
  expect(versions().map(({ versionTag }) => versionTag)).toEqual([undefined, written]);
  const long = { name: 'long', description: 'x'.repeat(1_001), version: 0 };
  await expect(jobs.tagVersion(KEY, long)).rejects.toMatchObject({ code: 'JOB_TAG_REFUSED' });
  await jobs.untagVersion(KEY, 'first');
  expect(versions().map(({ versionTag }) => versionTag)).toEqual([undefined, undefined]);
  await expect(jobs.untagVersion(KEY, 'first')).rejects.toThrow('tag "first" not found on job "web"');
  await expect(jobs.tagVersion({ ...KEY, id: 'none' }, { ...long, description: '' })).rejects.toThrow('not found');
});

test('keeps six versions, the tagged ones, and hides those that only allocations use', async () => {
  await region.addNode('n1');
  await region.run();
  await region.settle();
  await region.startAll();
  const [allocation] = region.live();
  const job = region.job();
  if (job === undefined || allocation === undefined) throw new Error('nothing runs');
  const source = { source: 'job "web" {}', format: 'hcl2', variableFlags: {}, variables: '' };
  const register = (v: number) =>
    jobs.register({ ...job, meta: { v: `${v}` } }, { ...ANY, isManagement: true, submission: source });
  await register(1);
  await tag('kept');
  for (let v = 2; v < 8; v += 1) await register(v);
  expect(versions().map(({ version }) => version)).toEqual([7, 6, 5, 4, 3, 2, 1]);
  const sources = region.state.snapshot().rows(JOB_SUBMISSIONS);
  expect(sources.map(({ version }) => version)).toEqual([1, 2, 3, 4, 5, 6, 7]);
  await expect(jobs.revert(KEY, { version: 0, isManagement: true })).rejects.toThrow('at version 0 not found');
  await jobs.revert(KEY, { version: 1, isManagement: true });
  expect(region.job()).toMatchObject({ version: 8, stable: false, versionTag: undefined, meta: { v: '1' } });
});
