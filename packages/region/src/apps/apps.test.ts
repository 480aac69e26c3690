import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { DENY_ALL_ACL, MANAGEMENT_ACL } from '@steppe/acl';
import { canonicalJob, STORED_ALLOCATION_WIRE, type Job } from '@steppe/domain';
import type { JobAdmission } from '@steppe/extension';
import { APP_CONTENTS } from '@steppe/state/internal';
import { PeriodicJobs } from '../launches/periodic-jobs.js';
import { deleteJob, jobVersions, putJobVersion } from '../scheduling/job-rows.js';
import { putReportedAllocations } from '../scheduling/region-writes.js';
import { AppRegion, cronJob, serviceJob, SHOP, USER } from '../testing/app-region.js';
import { isKeptForApp } from './kept-jobs.js';
import { withProvenance } from './provenance.js';

const CRON = 'shop/cron-a';
let region: AppRegion;
let refused: string;
let operations: string[];
let admit: JobAdmission['admit'];

beforeEach(() => {
  [refused, operations, admit] = ['', [], () => ({})];
  region = new AppRegion([
    {
      name: 'rule',
      admit: ({ job, operation }) => {
        if (job.id === 'shop') operations.push(operation);
        return job.id === refused ? { refusals: [`not now: ${region.random.uuid()}`] } : {};
      },
    },
    { name: 'other', admit: (...args) => admit(...args) },
  ]);
  return region.start();
});
afterEach(() => region.stop());

const history = () => region.record?.releases.map(({ version, kind, outcome }) => `${version} ${kind} ${outcome}`);

/** Writes as a leader of 0.4.0 does. */
const writeUnrecorded = (job: Job) =>
  region.state.transact((tx) => putJobVersion(tx, canonicalJob(job, { priority: 50, region: 'global' }), { keep: 6 }));

async function deployAsOldCommand(code: string): Promise<string> {
  await region.jobs.register(serviceJob(code), USER);
  await region.finish();
  return (await region.jobs.register(cronJob('a', code), USER)).warnings;
}

test('ten deployed releases outlast scaling, failures and collection, in a bounded record', async () => {
  for (let at = 0; at < 27; at += 1) {
    await region.release(`v${at}`);
    await region.finish(at < 11);
    await region.finish();
  }
  for (const count of [2, 1, 2, 1, 2, 1, 0]) {
    await region.scale(count);
    await region.finish();
  }
  await region.apps.stop(SHOP);
  await region.collect();
  const versions = jobVersions(region.state.snapshot(), SHOP).map(({ version }) => version);
  expect(versions.slice(-10)).toEqual([10, 9, 8, 7, 6, 5, 4, 3, 2, 1]);
  expect(region.record?.releases).toHaveLength(40);
  expect(region.state.snapshot().count(APP_CONTENTS)).toBe(15);
  await region.jobs.revert(SHOP, { ...USER, version: 1 });
  expect(region.record?.keepStopped).toBe(true);
  await region.apps.start(SHOP, USER);
  await region.finish();
  expect(region.codeOf(CRON)).toBe('v1');
});

test('deploying the code that serves ends the failure before it, once', async () => {
  await region.release('one');
  await region.finish();
  await region.release('two');
  await region.finish(false);
  await region.finish();
  await region.release('one');
  await region.finish();
  await region.release('one');
  expect(history()).toEqual(['3 code deployed', '2 revert deployed', '1 code failed', '0 code deployed']);
});

test('an unchanged job is a release only after a failure, and a change of env is one of values', async () => {
  await region.release('one');
  await region.finish(false);
  await region.release('one');
  await region.finish();
  await region.release('one', {}, { cronJobs: [cronJob('a', 'other')] });
  await region.jobs.register(serviceJob('one', { task: { Env: { A: 'b' } } }), USER);
  await region.finish();
  expect(history()).toEqual(['2 values deployed', '1 code deployed', '0 code failed']);
  expect(region.codeOf(CRON)).toBe('other');
});

test('a refused cron job has a problem until the rule relents', async () => {
  await region.release('one', { crons: 'abcdefghijkl'.split('') });
  refused = CRON;
  await expect(region.release('two')).rejects.toThrow('not now');
  await region.finish();
  expect([region.codeOf(CRON), region.codeOf('shop/cron-l')]).toEqual([undefined, 'one']);
  expect(region.record?.cronTasks[0]?.problem).toContain('not now');
  refused = '';
  await region.settle(16_000);
  expect([region.codeOf(CRON), region.record?.cronTasks[0]?.problem]).toEqual(['one', '']);
});

test('a job that takes the name of a cron job during the rollout stays', async () => {
  await region.release('one');
  await region.jobs.register({ ...cronJob('a', 'foreign'), meta: {} }, USER);
  await region.finish();
  expect([region.codeOf(CRON), region.record?.cronTasks[0]?.problem]).toEqual([
    'foreign',
    expect.stringContaining('exists'),
  ]);
  await expect(region.release('two')).rejects.toThrow('is not a cron job of the app');
  expect(region.codeOf('shop')).toBe('one');
});

test('rules see a revert only if the job is the earlier one', async () => {
  await region.release('one');
  await region.release('two', {}, { kind: 'revert', revertOf: 0 });
  await region.release('one', {}, { kind: 'revert', revertOf: 0 });
  await region.release('one', { count: 2 }, { kind: 'revert', revertOf: 0 });
  expect(operations).toEqual(['register', 'register', 'revert', 'register']);
  await expect(region.release('one', {}, { kind: 'revert', revertOf: 9 })).rejects.toThrow('version 9');
});

test('a caller cannot bring back cron jobs that it may not register', async () => {
  const authorize = ({ id }: Job): void => {
    if (id === CRON) throw new Error('denied');
  };
  await region.release('one', { count: 0 });
  await region.apps.stop(SHOP);
  await expect(region.jobs.register(serviceJob('one'), { ...USER, authorize })).rejects.toThrow('denied');
  await region.release('two', { count: 0, crons: [] });
  await region.apps.start(SHOP, USER);
  await expect(region.jobs.revert(SHOP, { ...USER, version: 0, authorize })).rejects.toThrow('denied');
  await expect(region.jobs.setStable(SHOP, { version: 0, isStable: true, authorize })).rejects.toThrow('denied');
});

test('the cron jobs of old command lines return with a revert, and stay stopped', async () => {
  await deployAsOldCommand('one');
  await deployAsOldCommand('two');
  await region.jobs.revert(SHOP, { ...USER, version: 0 });
  await region.finish();
  expect(region.codeOf(CRON)).toBe('one');
  await region.stopJob('shop');
  expect((await region.jobs.register(cronJob('a', 'one'), USER)).warnings).toContain('its app is stopped');
  await region.stopJob(CRON);
  expect(await deployAsOldCommand('three')).toContain('it is paused');
  await region.apps.start(SHOP, USER);
  expect(region.codeOf(CRON)).toBe('three');
});

test('the record catches up with a leader that does not know it', async () => {
  await region.keeper.stop();
  for (const code of ['one', 'two']) {
    await writeUnrecorded(serviceJob(code, { count: 0 }));
    await writeUnrecorded(cronJob('a', code));
  }
  await region.keeper.start();
  await region.settle();
  expect(history()).toEqual(['1 code deployed', '0 code deployed']);
  await region.jobs.revert(SHOP, { ...USER, version: 0 });
  await region.settle();
  expect(region.codeOf(CRON)).toBe('one');
  await region.keeper.stop();
  await region.state.transact((tx) => deleteJob(tx, SHOP));
  await writeUnrecorded(serviceJob('new', { count: 0 }));
  await region.keeper.start();
  await region.settle();
  expect([history(), region.state.snapshot().count(APP_CONTENTS)]).toEqual([['0 code deployed'], 0]);
});

test('stopping an app ends its launches, and purging it stops its cron jobs', async () => {
  await region.release('one', { count: 0 });
  await new PeriodicJobs({ trackedVersions: 6 }, region).force({ ...SHOP, id: CRON });
  await region.apps.stop(SHOP);
  expect(region.job(`${CRON}/periodic-${Math.floor(region.clock.now() / 1_000)}`)?.stop).toBe(true);
  await region.apps.start(SHOP, USER);
  await region.stopJob('shop', true);
  expect([region.record, region.codeOf(CRON)]).toEqual([undefined, undefined]);
  await region.release('two', { count: 0 });
  expect(region.codeOf(CRON)).toBe('two');
});

test.each([
  [['Started', 'Terminated'], ['digest']],
  [['Started', 'Killing'], undefined],
])('a pre-deploy step with the events %j leaves %j', async (types, steps) => {
  const meta = { steppe_deploy_app: 'shop', steppe_deploy_release: 'digest' };
  await region.jobs.register({ ...cronJob('a', 'migrate'), id: 'shop/release', periodic: undefined, meta }, USER);
  await region.settle();
  const { taskStates } = STORED_ALLOCATION_WIRE.decode(
    { TaskStates: { app: { Events: types.map((Type) => ({ Type })) } } },
    'Allocation',
  );
  const ended = region
    .allocations('shop/release')
    .map((each) => ({ ...each, clientStatus: 'complete' as const, taskStates }));
  await region.state.transact((tx) => putReportedAllocations(tx, ended));
  await region.collect();
  expect([region.job('shop/release'), region.record?.succeededSteps]).toEqual([undefined, steps]);
});

test.each([
  ['failed', true],
  ['running', false],
] as const)('a release after a %s pre-deploy step stops its job: %s', async (clientStatus, isStopped) => {
  const meta = { steppe_deploy_app: 'shop', steppe_deploy_release: 'digest' };
  await region.jobs.register({ ...cronJob('a', 'migrate'), id: 'shop/release', periodic: undefined, meta }, USER);
  await region.settle();
  const reported = region.allocations('shop/release').map((each) => ({ ...each, clientStatus }));
  await region.state.transact((tx) => putReportedAllocations(tx, reported));
  await region.release('one', { count: 0 });
  await region.release('one', { count: 0 });
  expect([region.job('shop/release')?.stop, history()]).toEqual([isStopped, ['0 code deployed']]);
});

const withRules = (code: string, rules?: string): Job => {
  const job = serviceJob(code);
  return rules === undefined ? job : { ...job, meta: { ...job.meta, steppe_deploy_rules: rules } };
};

test.each([
  [undefined, undefined, 1],
  [undefined, '3', 4],
  ['3', undefined, 2],
])('an app from before the upgrade with the rules %s, and then %s, has at least %i', async (first, later, least) => {
  await writeUnrecorded(withRules('old', first));
  for (let at = 0; at < 12; at += 1) await region.jobs.register(withRules(`v${at}`, later), USER);
  expect(region.record?.leastRules).toBe(least);
});

test.each([
  ['is purged', () => region.stopJob('shop', true)],
  ['is no app for a while', () => region.jobs.register({ ...serviceJob('plain'), meta: {} }, USER)],
])('an old app whose job %s is new afterwards', async (_, act) => {
  await writeUnrecorded(serviceJob('old'));
  await region.settle();
  expect(region.record?.leastRules).toBe(1);
  await act();
  await region.jobs.register(serviceJob('old'), USER);
  expect(region.record?.leastRules).toBe(4);
});

test('only whoever hands in code is its builder', async () => {
  const hand = (code: string, kind: 'code' | 'values', accessorId: string) =>
    region.apps.release(serviceJob(code), {
      ...USER,
      isManagement: accessorId === 'root',
      caller: { accessorId, name: '', acl: DENY_ALL_ACL, workload: undefined },
      release: { kind, commit: '', claimedAuthor: '', spec: '{}', cronJobs: [cronJob('a', code)] },
    });
  const builders = () => region.record?.releases.map(({ builder }) => builder);
  await hand('a', 'code', 'ci');
  await region.finish();
  await region.apps.stop(SHOP);
  await region.apps.start(SHOP, { isManagement: true });
  expect(builders()).toEqual(['ci']);
  await hand('b', 'values', 'root');
  expect(builders()).toEqual(['', 'ci']);
  await hand('b', 'code', 'root');
  expect(builders()).toEqual(['management', 'ci']);
  await hand('b', 'values', 'ci');
  expect(builders()).toEqual(['', 'ci']);
});

test('a record needs a name and a namespace, and has initial values only until its first release', async () => {
  const values = { initialValues: { A: 'A-1' } };
  for (const id of ['', 'a/b', 'a b', 'a'.repeat(129)])
    await expect(region.apps.update({ ...SHOP, id }, values)).rejects.toThrow('1 to 128 characters');
  await expect(region.apps.update({ ...SHOP, namespace: 'absent' }, values)).rejects.toThrow('does not exist');
  await region.apps.update(SHOP, values);
  await expect(region.apps.stop(SHOP)).rejects.toThrow('not been deployed yet');
  await region.release('one');
  await expect(region.apps.update(SHOP, values)).rejects.toThrow('its values change with a release');
});

test('a namespace has at most 1,000 apps without a release', async () => {
  const create = (id: string) => region.apps.update({ ...SHOP, id }, {});
  await Promise.all(Array.from({ length: 1_000 }, (_, at) => create(`a${at}`)));
  await expect(create('more')).rejects.toThrow('at most 1000 apps');
  await create('a0');
});

test('rules see a submitter whose token has gone without rights, and cannot take a cron job from its app', async () => {
  const caller = { accessorId: 'gone', name: '', acl: MANAGEMENT_ACL, workload: undefined };
  const release = { kind: 'code', commit: '', claimedAuthor: '', spec: '', cronJobs: [cronJob('a', 'one')] } as const;
  await region.apps.release(serviceJob('one'), { ...USER, caller, release });
  const seen = new Set<string>();
  admit = (request) => {
    seen.add(`${request.operation} ${request.caller?.accessorId} ${request.caller?.acl.isManagement()}`);
    return { job: { ...request.job, meta: {} } };
  };
  await region.finish();
  expect([...seen]).toEqual(['register gone false']);
  expect(region.record?.cronTasks[0]?.problem).toContain('take the job away');
});

test('collection leaves only an app and its present cron jobs, while their namespace exists', async () => {
  await region.release('one', { count: 0, crons: ['a', 'b'] });
  await region.release('two', { count: 0 });
  await writeUnrecorded({ ...serviceJob('x'), id: 'shop/other', meta: {} });
  await writeUnrecorded({ ...serviceJob('x'), namespace: 'deleted' });
  const isKept = (id: string, namespace = 'default') => isKeptForApp(region.state.snapshot(), { namespace, id });
  expect(['shop', CRON, 'shop/cron-b', 'shop/other'].filter((id) => isKept(id))).toEqual(['shop', CRON]);
  expect(isKept('shop', 'deleted')).toBe(false);
});

test('an earlier record gets builders only for code that was handed in', () => {
  const submitter = { accessorId: 'acls-disabled', isManagement: false };
  const code = { kind: 'code', isHandedIn: true, submitter };
  const releases = [code, { ...code, kind: 'values' }, { ...code, isHandedIn: false }];
  const builders = withProvenance({ releases } as never, []).releases.map(({ builder }) => builder);
  expect(builders).toEqual(['management', undefined, undefined]);
});
