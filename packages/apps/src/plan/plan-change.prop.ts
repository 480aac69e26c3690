import { expect, test } from '@jest/globals';
import type { AppRelease, Job, JobInput } from '@steppe/api';
import { canonicalJob, JOB_WIRE, parseJobFile, readJobDocument } from '@steppe/domain';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { decodeJob } from '@steppe/domain/internal';
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { encodeSpec } from '../earlier/stored-spec.js';
import { cronJobsOf, NO_HELPER, oneOffJob } from '../jobs/batch-jobs.js';
import { jobSource } from '../jobs/job-source.js';
import type { ProjectBuild } from '../project/project-build.js';
import { APP_SPEC } from '../record/app-spec.js';
import { absentApp, releaseAt, type AppState } from '../record/app-state.js';
import { isSameReleaseJob } from '../record/deployed-job.js';
import { specOf } from '../record/release-spec.js';
import { settingsOf } from '../record/settings.js';
import { currentKeys, requireValues } from '../record/stored-values.js';
import { findObstacle, findUndone } from './lost-race.js';
import { planAppChange } from './plan-change.js';
import type { ChangeOf, FullPlan, ReleaseAction } from './plan.js';

const RUNS = { numRuns: 40 };
const SECRET = 'sesame';
const viaJson = (value: unknown) =>
  JSON.parse(JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? Number(each) : each)));
const some = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });
const text = fc
  .array(fc.constantFrom('a', ' ', '"', '\\', '\n', '$', '${x}', '%{', 'u\u0308'), { maxLength: 4 })
  .map((pieces) => pieces.join(''));
const valueName = fc.constantFrom('KEY', 'NODE_ENV', 'NODE_OPTIONS', 'a.b');
const values = fc.dictionary(valueName, fc.constantFrom(`${SECRET}1`, `${SECRET}2`));
const project = fc.record({
  code: fc.constantFrom('a', 'b'),
  args: fc.array(text, { maxLength: 2 }),
  domains: fc.subarray(['shop.example.com', 'www.example.com']),
  workers: fc.subarray(['mail', 'sums']),
  cron: fc.dictionary(
    fc.constant('report'),
    fc.record({ at: fc.constant('@daily'), run: text.map((each) => `echo ${each}`) }),
  ),
  values: some(values),
  settings: fc.record({
    count: some(fc.integer({ min: 1, max: 3 })),
    memory: some(fc.constantFrom(128, 512)),
    port: some(fc.constantFrom(0, 8_080)),
    tags: some(fc.array(text, { maxLength: 2 })),
    checkPath: some(fc.constantFrom('', '/up')),
    healthyDeadline: some(fc.constantFrom('90s', '10m')),
    stopTimeout: some(fc.constantFrom('1.5s', '2m')),
    canary: some(fc.boolean()),
    sticky: some(fc.boolean()),
  }),
});
type Project =
  typeof project extends fc.Arbitrary<infer Value> ? Omit<Value, 'settings'> & { settings: object } : never;
type Step = Exclude<ChangeOf<never>, { kind: 'code' }> | { kind: 'code'; project: Project };

const valuesChange = fc.record({
  kind: fc.constant('values'),
  set: values,
  unset: fc.array(valueName, { maxLength: 2 }),
});
const scaling = fc.record({ kind: fc.constant('scale'), counts: fc.record({ web: fc.nat(3) }) });
const withoutCode = fc.oneof(valuesChange, scaling, fc.constant({ kind: 'restart' } as const));
const step: fc.Arbitrary<Step> = fc.oneof(fc.record({ kind: fc.constant('code'), project }), withoutCode);
const NEW: AppState = { ...absentApp('team', { name: 'shop', caller: 'command' }), readAtMs: 1e12 };
/** An app after its first deployment and any further changes. */
const deployed = fc
  .tuple(project, fc.array(step, { maxLength: 4 }))
  .map(([first, steps]) => steps.reduce(after, after(NEW, { kind: 'code', project: first })));

function planOf(app: AppState, change: Step): FullPlan {
  if (change.kind !== 'code') return planAppChange(app, change);
  const { code, args, domains, workers, cron, values: given, settings } = viaJson(change.project) as Project;
  const uploadOf = (name: string) => `upload::sha256:${code.repeat(64)}/${name}.tar.gz`;
  const build = {
    app,
    domains,
    project: { directory: '/shop', manifest: { name: 'shop', version: '1.0.0' } },
    packaged: {
      release: { root: '/shop' },
      directory: '.',
      entry: { module: '/shop/server.js', args, env: { NODE_OPTIONS: '--trace-warnings' } },
      workers: workers.map((name) => ({ name, run: name })),
    },
    commands: { release: [], cron },
    settings: settingsOf(settings, app.spec),
    volumes: { mounts: [], links: {} },
    helper: { source: uploadOf('helper'), module: 'main.mjs' },
    sources: [uploadOf('app')],
    compiled: [],
    previous: [],
    scope: { namespace: 'team' },
    isolation: 'sandbox',
    host: '0.0.0.0',
    values: given && (() => new Map(Object.entries(given))),
  };
  return planAppChange(app, { kind: 'code', build: build as unknown as ProjectBuild });
}

/** As the servers store it. */
const stored = (job: unknown): Job =>
  viaJson(JOB_WIRE.encode(canonicalJob(decodeJob(readJobDocument(job)), { priority: 50, region: 'global' })));
const contentOf = (job: JobInput | undefined): Job => stored({ ...job, Version: 0, Stable: false });
const jobOf = ({ action, app }: FullPlan): Job => contentOf('job' in action ? action.job : app.job);

/** The state after a change has been rolled out. */
function after(app: AppState, change: Step): AppState {
  const plan = planOf(app, change);
  const { action } = plan;
  if (app.job !== undefined && isDeepStrictEqual(jobOf(plan), contentOf(app.job))) return app;
  const Version = app.versions.length;
  const job = { ...jobOf(plan), Version, Stable: true };
  const release = action.type === 'release' && {
    Version,
    Origin: action.revertOf === undefined ? Version : releaseAt(app.record, action.revertOf)?.Origin,
    Kind: action.kind,
    Outcome: 'deployed',
    Revertible: true,
    Spec: viaJson(encodeSpec(action.spec, action.job)),
  };
  const record = { ...app.record, Releases: [...(release ? [release as AppRelease] : []), ...app.record.Releases] };
  const items = { ...app.items, ...(action.type === 'release' && action.items) };
  return {
    ...app,
    job,
    record,
    items,
    versions: [job, ...app.versions],
    spec: specOf(record, job),
    readAtMs: app.readAtMs + 1,
  };
}

const valuesOf = (app: AppState) => Object.fromEntries(requireValues(app, currentKeys(app)));
const countsOf = (job: Job | undefined) =>
  Object.fromEntries((job?.TaskGroups ?? []).map((each) => [each.Name, each.Count]));

test('after values, scaling and restarts, the same project changes nothing', () => {
  fc.assert(
    fc.property(project, fc.array(withoutCode, { maxLength: 4 }), (given, steps) => {
      const app = steps.reduce(after, after(NEW, { kind: 'code', project: given }));
      const again = { ...given, values: undefined, settings: {} };
      const plan = planOf(app, { kind: 'code', project: again });
      expect(jobOf(plan)).toEqual(contentOf(app.job));
      expect(plan.changes).toEqual([]);
    }),
    RUNS,
  );
});

test('a plan that changes the job says so, shows no value, and leaves the state alone', () => {
  fc.assert(
    fc.property(deployed, step, (app, change) => {
      const before = JSON.stringify(app);
      const plan = planOf(app, change);
      if (!isDeepStrictEqual(jobOf(plan), contentOf(app.job))) expect(plan.changes).not.toEqual([]);
      expect(JSON.stringify(plan)).not.toContain(SECRET);
      expect(JSON.stringify(app)).toBe(before);
    }),
    RUNS,
  );
});

test('a change of values gives exactly these, and keeps an edit of the job', () => {
  fc.assert(
    fc.property(deployed, valuesChange, (app, change) => {
      const edit = (job: Job): Job => ({ ...job, Priority: 70, Meta: { ...job.Meta, owner: 'ops' } });
      const edited = { ...app, job: edit(app.job as Job) };
      expect(jobOf(planOf(edited, change))).toEqual(edit(jobOf(planOf(app, change))));
      const wanted = Object.entries({ ...valuesOf(app), ...change.set });
      expect(valuesOf(after(app, change))).toEqual(
        Object.fromEntries(wanted.filter(([name]) => !change.unset.some((each) => each === name))),
      );
    }),
    RUNS,
  );
});

test('a deployment has the kind "values" only if nothing else differs', () => {
  fc.assert(
    fc.property(project, values, fc.boolean(), (first, given, hasNewCode) => {
      const app = after(NEW, { kind: 'code', project: { ...first, code: 'a' } });
      const { action } = planOf(app, {
        kind: 'code',
        project: { ...first, code: hasNewCode ? 'b' : 'a', values: given },
      });
      const isOnlyValues = !hasNewCode && !isDeepStrictEqual({ ...given }, valuesOf(app));
      expect(action).toMatchObject({ kind: isOnlyValues ? 'values' : 'code' });
    }),
    RUNS,
  );
});

test('a revert returns to the code and values before the last release, with the present counts, and only once', () => {
  fc.assert(
    fc.property(deployed, project, scaling, (good, next, scale) => {
      const released = after(good, { kind: 'code', project: next });
      fc.pre(!isSameReleaseJob(good.job as Job, released.job as Job));
      const bad = after(released, scale);
      const reverted = after(bad, { kind: 'revert' });
      expect(isSameReleaseJob(reverted.job as Job, good.job as Job)).toBe(true);
      expect(valuesOf(reverted)).toEqual(valuesOf(good));
      expect(countsOf(reverted.job)).toMatchObject({ web: scale.counts.web });
      expect(after(reverted, { kind: 'revert' })).toBe(reverted);
    }),
    RUNS,
  );
});

test('a revert that keeps the values returns to the last other code, only once, and is itself a release to return to', () => {
  fc.assert(
    fc.property(deployed, project, fc.array(withoutCode, { maxLength: 3 }), (good, next, steps) => {
      const withCode = (app: AppState, code: string) =>
        after(app, { kind: 'code', project: { ...next, code } as Project });
      const bad = steps.reduce(after, withCode(good, 'c'));
      const plan = planOf(bad, { kind: 'revert', keepValues: true });
      const reverted = after(bad, { kind: 'revert', keepValues: true });
      expect(plan.unconfirmedRevert).toBeUndefined();
      expect(reverted.spec?.runtime.artifacts).toEqual(good.spec?.runtime.artifacts);
      expect(valuesOf(reverted)).toEqual(valuesOf(bad));
      expect(countsOf(reverted.job)['web']).toBe(countsOf(bad.job)['web']);
      for (const keepValues of [true, false]) expect(after(reverted, { kind: 'revert', keepValues })).toBe(reverted);
      const again = after(withCode(reverted, 'd'), { kind: 'revert' });
      expect(isSameReleaseJob(again.job as Job, reverted.job as Job)).toBe(true);
    }),
    RUNS,
  );
});

test('a revert asks if, and only if, it changes values', () => {
  fc.assert(
    fc.property(deployed, fc.nat(), (app, at) => {
      fc.pre(app.versions.length > 1);
      const change = { kind: 'revert', to: at % (app.versions.length - 1) } as const;
      const plan = planOf(app, change);
      expect(plan.unconfirmedRevert === undefined).toBe(isDeepStrictEqual(valuesOf(after(app, change)), valuesOf(app)));
      expect(JSON.stringify(plan)).not.toContain(SECRET);
    }),
    RUNS,
  );
});

test('a deployment may follow the values or counts that have overtaken it if, and only if, it keeps them', () => {
  fc.assert(
    fc.property(deployed, withoutCode, project, (before, winner, given) => {
      const now = after(before, winner);
      const loser = { kind: 'code', project: given } as const;
      const [old, won, last] = [before, now, after(now, loser)].map(
        (app): Record<string, unknown> => ({ ...valuesOf(app), web: countsOf(app.job)['web'] }),
      );
      const isUndone = Object.keys({ ...old, ...won }).some(
        (key) => old?.[key] !== won?.[key] && last?.[key] !== won?.[key],
      );
      expect(findObstacle(before, now)).toBeUndefined();
      expect(findUndone(before, planOf(now, loser)) !== undefined).toBe(isUndone);
    }),
    RUNS,
  );
});

test('scaling changes only counts, and needs room only if one grows', () => {
  fc.assert(
    fc.property(deployed, scaling, (app, change) => {
      const plan = planOf(app, change);
      expect(isSameReleaseJob(jobOf(plan), app.job as Job)).toBe(true);
      expect(countsOf(jobOf(plan))).toEqual({ ...countsOf(app.job), ...change.counts });
      expect(plan.action).toMatchObject({ needsRoom: change.counts.web > (countsOf(app.job)['web'] ?? 0) });
    }),
    RUNS,
  );
});

test('the source of each job reads as that job, and its specification survives the store', () => {
  fc.assert(
    fc.property(project, (given) => {
      const { spec, job } = planOf(NEW, { kind: 'code', project: given }).action as ReleaseAction;
      const batch = [...cronJobsOf(spec, NO_HELPER), oneOffJob(spec.runtime, NO_HELPER)];
      for (const each of [job, ...batch.map((part) => part.job)])
        expect(stored(parseJobFile(jobSource(each)).job)).toEqual(stored(each));
      expect(tryDecodeValue(APP_SPEC, encodeSpec(spec, job))).toEqual(spec);
    }),
    RUNS,
  );
});
