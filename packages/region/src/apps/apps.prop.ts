import { expect, test } from '@jest/globals';
import { APP_CONTENTS } from '@steppe/state/internal';
import fc from 'fast-check';
import { jobVersions } from '../scheduling/job-rows.js';
import { AppRegion, SHOP, USER } from '../testing/app-region.js';
import { readApp, readContent } from './read-app.js';
import { servingRelease } from './releases.js';

const NAMES = ['a', 'b'];
/** The code of a release says which cron tasks it has. */
const cronsOf = (code: string): string[] => NAMES.filter((name) => code.includes(name));

interface Model {
  readonly region: AppRegion;
  readonly paused: Set<string>;
  isStopped: boolean;
  keepStopped: boolean;
}

const ACTIONS: Readonly<Record<string, (model: Model, choice: number) => Promise<void>>> = {
  async release(model, choice) {
    const code = `${['ab', 'a', 'b', 'ab'][choice % 4]}${choice}`;
    await model.region.release(code, { crons: cronsOf(code) });
    model.isStopped = model.keepStopped;
    if (choice % 3 > 0) await model.region.finish(choice % 3 === 1);
  },
  finish: ({ region }, choice) => region.finish(choice % 4 > 0),
  async scale({ region, isStopped }, choice) {
    await region.finish();
    if (!isStopped) await region.scale(choice % 3);
  },
  async revert(model, choice) {
    const { jobs, state } = model.region;
    const earlier = jobVersions(state.snapshot(), SHOP).slice(1);
    if (earlier.length === 0) return;
    await jobs.revert(SHOP, { ...USER, version: earlier[choice % earlier.length]?.version ?? 0 });
    model.isStopped = model.keepStopped = false;
  },
  async stop(model, choice) {
    await (choice % 2 === 0 ? model.region.apps.stop(SHOP) : model.region.stopJob('shop'));
    model.isStopped = true;
    model.keepStopped ||= choice % 2 === 0;
  },
  async start(model) {
    await model.region.apps.start(SHOP, USER);
    model.isStopped = model.keepStopped = false;
    model.paused.clear();
  },
  async pause({ region, paused }, choice) {
    if (region.codeOf('shop/cron-a') === undefined) return;
    await region.stopJob('shop/cron-a', choice % 2 === 0);
    paused.add('a');
  },
  collect: ({ region }) => region.collect(),
  async failOver({ region }) {
    await region.keeper.stop();
    await region.finish();
    await region.keeper.start();
  },
};

function expectInvariants({ region, paused, isStopped, keepStopped }: Model): void {
  const snapshot = region.state.snapshot();
  const releases = region.record?.releases ?? [];
  const versions = jobVersions(snapshot, SHOP);
  expect(region.record).toEqual({ ...readApp(snapshot, SHOP), keepStopped, cronTasks: expect.any(Array) });
  expect(region.job('shop')).toMatchObject({ stop: isStopped, version: releases[0]?.lastVersion });
  expect(releases.slice(1).map(({ outcome }) => outcome)).not.toContain('pending');
  expect(snapshot.count(APP_CONTENTS)).toBeLessThanOrEqual(releases.length);
  for (const release of releases.slice(0, 10)) {
    const code = versions.find(({ version }) => version === release.version)?.taskGroups[0]?.tasks[0]?.config[
      'command'
    ];
    expect([release.commit, readContent(snapshot, SHOP, release).spec]).toEqual([code, JSON.stringify({ code })]);
  }
  const serving = servingRelease(releases)?.commit ?? '';
  expect(NAMES.map((name) => region.codeOf(`shop/cron-${name}`))).toEqual(
    NAMES.map((name) => (isStopped || paused.has(name) || !serving.includes(name) ? undefined : serving)),
  );
}

test('after any history, the record agrees with the jobs, and cron jobs follow the release that serves', async () => {
  const step = fc.tuple(fc.constantFrom('release', 'release', ...Object.keys(ACTIONS)), fc.nat(11));
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      const region = new AppRegion();
      const model: Model = { region, paused: new Set(), isStopped: false, keepStopped: false };
      await region.start();
      try {
        for (const [name, choice] of [['release', 0], ...steps, ['start', 0], ['finish', 1]] as const) {
          await ACTIONS[name]?.(model, choice);
          await region.settle();
          expectInvariants(model);
        }
        expect(region.record?.releases[0]?.outcome).not.toBe('pending');
      } finally {
        await region.stop();
      }
    }),
    { numRuns: 6 },
  );
});
