import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { JOBS } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';
import { jobVersion, jobVersions } from './job-rows.js';
import { markVersion } from './version-marks.js';

const KEY = { namespace: 'default', id: 'web' };
const TAG = { name: 'first', description: '', taggedTimeNs: 1 };

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
});
afterEach(() => region.stop());

const mark = (...[version, changes]: [number, Parameters<typeof markVersion>[3]]) =>
  region.state.transact((tx) => markVersion(tx, KEY, version, changes));

test('marks a version without changing its index, and newer versions start without marks', async () => {
  await region.run();
  const before = region.job();
  expect(await mark(0, { stable: true, versionTag: TAG })).toMatchObject({ value: true });
  expect(region.job()).toMatchObject({ stable: true, versionTag: TAG, jobModifyIndex: before?.jobModifyIndex });
  await region.run({ Meta: { v: '1' } });
  await mark(0, { versionTag: undefined });
  const versions = jobVersions(region.state.snapshot(), KEY);
  expect(versions.map(({ stable, versionTag }) => [stable, versionTag])).toEqual([
    [false, undefined],
    [true, undefined],
  ]);
  expect(jobVersion(region.state.snapshot(), KEY, before?.jobModifyIndex ?? 0)?.version).toBe(0);
});

test('marks no version that does not exist, and forgets the marks of dropped ones', async () => {
  await region.run();
  expect(await mark(3, { stable: true })).toMatchObject({ value: false });
  for (let v = 0; v < 9; v += 1) {
    await region.run({ Meta: { v: String(v) } });
    await mark(v + 1, { stable: true });
  }
  const versions = jobVersions(region.state.snapshot(), KEY).map(({ version }) => String(version));
  const { marks = {} } = region.state.snapshot().get(JOBS, jobKey(KEY)) ?? {};
  expect([versions.length, Object.keys(marks).toReversed()]).toEqual([6, versions]);
});
