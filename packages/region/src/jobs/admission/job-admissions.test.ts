import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { canonicalJob, JOB_WIRE, type Job } from '@steppe/domain';
import type {
  AdmissionContext,
  AdmissionReader,
  AdmissionRequest,
  AdmissionResult,
  JobAdmission,
} from '@steppe/extension';
import { Deferred } from '@steppe/runtime';
import { failedDeployment } from '@steppe/scheduler/internal';
import { JOBS } from '@steppe/state';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { jobSpec } from '@steppe/testing';
import { Deployments } from '../../deployments/deployments.js';
import { StateBackedDeploymentStore } from '../../deployments/state-backed-deployment-store.js';
import { PeriodicJobs } from '../../launches/periodic-jobs.js';
import { deploy } from '../../testing/deploy.js';
import { RegionFixture } from '../../testing/region-fixture.js';
import { JobRegistry } from '../job-registry.js';
import { JobAdmissions } from './job-admissions.js';

const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 0,
  maxSourceBytes: 1_000_000,
  trackedVersions: 6,
};
const KEY = { namespace: 'default', id: 'web' };
const AUTHOR = { isManagement: false, enforceIndex: undefined };
const OPTIONS = { ...AUTHOR, evalPriority: 0, preserveCounts: false, preserveResources: false };

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
});
afterEach(() => region.stop());

function jobOf(changes: object = {}): Job {
  const spec = jobSpec('web', { job: changes, group: { Count: 2 } });
  return canonicalJob(JOB_WIRE.decode(spec, 'Job'), { priority: 50, region: 'global' });
}

type Admit = (
  request: AdmissionRequest,
  context: AdmissionContext,
) => AdmissionResult | undefined | Promise<AdmissionResult | undefined>;

/** The services of a leader with these rules, which are named `a`, `b` and so on. */
function serverWith(...admits: readonly (Admit | JobAdmission)[]) {
  const { state, clock, random, logger } = region;
  const rules = admits.map((admit, at) => (typeof admit === 'function' ? { name: 'abc'.charAt(at), admit } : admit));
  const admissions = new JobAdmissions(SETTINGS, { rules, state, clock, logger });
  const deps = { state, clock, random, admissions };
  const jobs = new JobRegistry(SETTINGS, deps);
  return {
    admissions,
    jobs,
    register: (changes: object = {}) => jobs.register(jobOf(changes), OPTIONS),
    scale: (count: number) =>
      jobs.scale(KEY, { ...AUTHOR, group: 'front', count, event: { error: false, message: '', meta: {} } }),
    periodic: new PeriodicJobs(SETTINGS, deps),
    deployments: new Deployments(SETTINGS, deps),
    store: new StateBackedDeploymentStore(SETTINGS, deps),
  };
}

const refuse = (): AdmissionResult => ({ refusals: ['no'] });
const label = ({ job }: AdmissionRequest): AdmissionResult => ({ job: { ...job, meta: { ...job.meta, team: 'a' } } });
const hang = (): Promise<never> => new Promise(() => undefined);
const rejection = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });
const REFUSED = rejection('JOB_ADMISSION_REFUSED', 'admission rule "a": no');

test('a job is not stored if its caller is gone before the rules have decided', async () => {
  const gone = new AbortController();
  const server = serverWith(async (_, { signal }) => {
    gone.abort(new Error('revoked'));
    expect(signal.aborted).toBe(true);
    return undefined;
  });
  await expect(server.jobs.register(jobOf(), { ...OPTIONS, callerSignal: () => gone.signal })).rejects.toThrow(
    'revoked',
  );
  expect(region.job()).toBeUndefined();
});

describe('changes', () => {
  test('are stored with their defaults, and the same job makes no new version', async () => {
    const server = serverWith(label, async ({ job }) => ({ job: { ...job, datacenters: [] }, warnings: ['hm'] }));
    expect((await server.register({ Datacenters: ['one'] })).warnings).toContain('* admission rule "b": hm');
    await server.register({ Datacenters: ['one'] });
    expect(region.job()).toMatchObject({ version: 0, meta: { team: 'a' }, datacenters: ['*'] });
  });

  test('do not get past an earlier rule', async () => {
    const server = serverWith(({ job }) => (job.meta['team'] === 'a' ? refuse() : undefined), label);
    await expect(server.register()).rejects.toMatchObject(REFUSED);
  });

  test('that make the job invalid refuse it', async () => {
    await expect(serverWith(({ job }) => ({ job: { ...job, priority: 101 } })).register()).rejects.toMatchObject(
      rejection('JOB_ADMISSION_REFUSED', 'admission rule "a" made the job invalid: job priority must be'),
    );
  });
});

describe('a broken rule is named, and admits nothing', () => {
  const changing = (changes: object) => (request: AdmissionRequest) => ({ job: { ...request.job, ...changes } });
  const changingTask = (changes: object) => (request: AdmissionRequest) => {
    const [group] = request.job.taskGroups;
    return changing({ taskGroups: [{ ...group, tasks: [{ ...group?.tasks[0], ...changes }] }] })(request);
  };
  test.each<[string, (request: AdmissionRequest) => unknown]>([
    ['boom', () => Promise.reject(new Error('boom'))],
    ['invalid result', () => false],
    ['invalid result', () => ['no']],
    ['invalid result', () => new Error('no')],
    ['unknown key "refusal"', () => ({ refusal: 'no' })],
    ['refusals must be an array', () => ({ refusals: 'no' })],
    ['read only', ({ job }) => void Object.assign(job.taskGroups[0] ?? {}, { count: 9 })],
    ['the field "id"', changing({ id: 'other' })],
    ['the field "namespace"', changing({ namespace: 'other' })],
    ['the field "stop"', changing({ stop: true })],
    ['unknown field "Meta"', changing({ Meta: {} })],
    ['from type "service" to "batch"', changing({ type: 'batch' })],
    ['malformed', changing({ priority: 'high' })],
    ['must be idempotent', ({ job }) => ({ job: { ...job, priority: job.priority + 1 } })],
  ])('%s', async (text, admit) => {
    const error: unknown = await serverWith(admit as Admit)
      .register()
      .catch((thrown: unknown) => thrown);
    expect(error).toMatchObject(rejection('JOB_ADMISSION_FAILED', text));
    expect(error).toMatchObject({ message: expect.stringContaining('admission rule "a" failed: ') });
    expect([region.job(), region.logger.messages('error')]).toEqual([undefined, ['job admission failed']]);
  });

  test.each<[string, unknown]>([
    ['tasks[0].config.at cannot be stored as JSON', changingTask({ config: { at: new Date(0) } })],
    ['unknown field "taskGroups[0].tasks[0].User"', changingTask({ User: 'nobody' })],
    ['unknown field "taskGroups[0].tasks[0].Leader"', changingTask({ Leader: false })],
    ['job.priority cannot be stored as JSON', changing({ priority: Number.NaN })],
  ])('a change that would be lost fails it: %s', async (text, admit) => {
    await expect(serverWith(admit as Admit).register()).rejects.toMatchObject(rejection('JOB_ADMISSION_FAILED', text));
    expect([region.job(), region.logger.messages('error')]).toEqual([undefined, ['job admission failed']]);
  });

  test('a timeout aborts its signal', async () => {
    const signals: AbortSignal[] = [];
    const server = serverWith((_, { signal }) => {
      signals.push(signal);
      return hang();
    });
    const outcome = server.register().catch((error: unknown) => error);
    await region.settle(11_000);
    expect(await outcome).toMatchObject(rejection('JOB_ADMISSION_FAILED', 'timed out after 10000 ms'));
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });

  test.each([
    [[{ name: 'namespace', admit: refuse }], 'share the key "namespace"'],
    [[{ admit: refuse }], 'needs a name'],
    [[{ name: 'x' }], '"x" to JobAdmission is invalid: admit must be a function'],
    [[{ name: 'x', admit: refuse, timeoutMs: '1s' }], 'timeoutMs must be a number'],
  ])('%j prevents the start', (rules, text) => {
    const { state, clock, logger } = region;
    expect(() => new JobAdmissions(SETTINGS, { rules: rules as never, state, clock, logger })).toThrow(text);
  });
});

describe('concurrent writes', () => {
  test('a rule decides again if the stored job has changed meanwhile', async () => {
    const [asked, answer] = [new Deferred<void>(), new Deferred<void>()];
    const server = serverWith(async ({ stored }) => {
      asked.resolve();
      await answer.promise;
      return stored === undefined ? undefined : refuse();
    });
    const outcome = server.register({ Meta: { by: 'slow' } }).catch((error: unknown) => error);
    await asked.promise;
    await serverWith().register({ Meta: { by: 'fast' } });
    answer.resolve();
    expect(await outcome).toMatchObject(REFUSED);
    expect(region.job()?.meta).toEqual({ by: 'fast' });
  });

  test('a job that keeps changing ends the request', async () => {
    const server = serverWith(async ({ stored }) => {
      await serverWith().register({ Meta: { after: `${stored?.version}` } });
      return {};
    });
    await expect(server.register()).rejects.toMatchObject({ code: 'JOB_ADMISSION_CONFLICT' });
  });

  test('a server that stops does not wait for a rule', async () => {
    const server = serverWith(hang);
    const outcome = server.register().catch((error: unknown) => error);
    await region.settle();
    await server.admissions.stop();
    expect(await outcome).toMatchObject({ code: 'NO_LEADER' });
  });
});

describe('reads', () => {
  const atMost =
    (limit: number, namespace = 'default'): Admit =>
    async ({ job }, { reader }) => {
      const others = reader.jobs(namespace).filter(({ id, stop }) => id !== job.id && !stop);
      await Promise.resolve();
      return others.length < limit ? undefined : refuse();
    };
  const submit = (server: ReturnType<typeof serverWith>, count: number) =>
    Promise.all(
      Array.from({ length: count }, (_, at) =>
        server.register({ ID: `job-${at}` }).then(
          () => 'admitted',
          ({ code }: { code: string }) => code,
        ),
      ),
    );

  test.each([
    [2, 'default'],
    [50, 'default'],
    [30, '*'],
  ])('a limit of %i jobs in %s is exact for 50 concurrent submissions', async (limit, namespace) => {
    const outcomes = await submit(serverWith(atMost(limit, namespace)), 50);
    const refused = Array(50 - limit).fill('JOB_ADMISSION_REFUSED');
    expect(outcomes.toSorted()).toEqual([...refused, ...Array(limit).fill('admitted')]);
    expect(region.state.snapshot().count(JOBS)).toBe(limit);
  });

  test.each<[string, (reader: AdmissionReader) => boolean]>([
    ['jobs', (reader) => reader.jobs('default').length > 0],
    ['job', (reader) => reader.job('default', 'other') !== undefined],
    ['get', (reader) => reader.get(JOBS, 'default/other') !== undefined],
    ['rows', (reader) => reader.rows(JOBS).length > 0],
  ])('what %s has returned is checked at the write', async (_, hasOther) => {
    const server = serverWith(async (_request, { reader }) => {
      if (hasOther(reader)) return refuse();
      await serverWith().register({ ID: 'other' });
      return undefined;
    });
    await expect(server.register()).rejects.toMatchObject(REFUSED);
  });

  test('a refusal is withdrawn if room was made meanwhile', async () => {
    await serverWith().register({ ID: 'other' });
    const server = serverWith(async (request, context) => {
      const result = await atMost(1)(request, context);
      await server.jobs.deregister({ ...KEY, id: 'other' }, { purge: false, evalPriority: 0, noShutdownDelay: false });
      return result;
    });
    await server.register();
    expect(region.job()).toBeDefined();
  });

  test.each([
    ['running', 1],
    ['dead', 2],
  ])('a job that becomes %s meanwhile makes %i decisions', async (status, decisions) => {
    await serverWith().register({ ID: 'other' });
    let calls = 0;
    await serverWith(async (_, { reader }) => {
      calls += 1;
      reader.jobs('default');
      await region.state.transact((tx) => tx.put(JOBS, { ...KEY, id: 'other', version: 0, status }));
    }).register();
    expect(calls).toBe(decisions);
  });

  test('a read without its argument fails the rule', async () => {
    await expect(serverWith((_, { reader }) => void reader.jobs(undefined as never)).register()).rejects.toMatchObject(
      rejection('JOB_ADMISSION_FAILED', 'admission rule "a" failed: reader.jobs needs a namespace'),
    );
  });

  test('rollbacks that read each other are written one by one', async () => {
    const ids = [];
    for (const ID of ['a', 'b']) {
      await serverWith().register({ ID, Meta: { release: 'old' } });
      await serverWith().jobs.setStable({ ...KEY, id: ID }, { version: 0, isStable: true });
      await serverWith().register({ ID, Meta: { release: 'new' } });
      ids.push(await deploy(region, { jobId: ID, group: { autoRevert: true } }));
    }
    await serverWith(atMost(2)).store.change(ids, (view) => failedDeployment(view, { text: 'Failed' }));
    expect(['a', 'b'].map((id) => region.job(id)?.meta)).toEqual([{ release: 'old' }, { release: 'old' }]);
  });
});

describe('a rule that came later', () => {
  test('blocks neither scaling in nor stopping, but everything that would run the job', async () => {
    await serverWith().register();
    const server = serverWith(refuse);
    await expect(server.register()).rejects.toMatchObject(REFUSED);
    await expect(server.register({ Stop: true, Meta: { smuggled: 'yes' } })).rejects.toMatchObject(REFUSED);
    await server.register({ Stop: true });
    expect(region.job()?.stop).toBe(true);
    await expect(server.register()).rejects.toMatchObject(REFUSED);
    await expect(server.jobs.revert(KEY, { ...AUTHOR, version: 0 })).rejects.toMatchObject(REFUSED);
    await server.scale(1);
    await expect(server.scale(2)).rejects.toMatchObject(REFUSED);
    await server.jobs.deregister(KEY, { purge: true, evalPriority: 0, noShutdownDelay: false });
    expect(region.job()).toBeUndefined();
  });

  test('can refuse to evaluate a dead job, but not a live or stopped one', async () => {
    await serverWith().register();
    const evaluate = (forceReschedule: boolean) => serverWith(refuse).jobs.evaluate(KEY, { forceReschedule });
    await evaluate(true);
    await region.state.transact((tx) => tx.put(JOBS, { ...KEY, version: 0, status: 'dead' }));
    await expect(evaluate(true)).rejects.toMatchObject(REFUSED);
    await expect(evaluate(false)).rejects.toMatchObject(REFUSED);
    await serverWith().register({ Stop: true });
    await evaluate(true);
  });

  test('does not block stopping with the file of a job that another rule has changed', async () => {
    await serverWith(label).register();
    await serverWith(refuse, label).register({ Stop: true });
    expect(region.job()).toMatchObject({ stop: true, meta: { team: 'a' } });
  });
});

test('a caller cannot make a rule believe that its job has a parent', async () => {
  const server = serverWith(({ job }) => (job.parentId === '' ? refuse() : undefined));
  await expect(server.register({ ParentID: 'trusted' })).rejects.toMatchObject(REFUSED);
});

describe('periodic launches', () => {
  const HOUR_MS = 3_600_000;
  const jobCount = (): number => region.state.snapshot().count(JOBS);
  beforeEach(async () => {
    await serverWith().register({ Type: 'batch', Periodic: { Enabled: true, SpecType: 'cron', Spec: '@hourly' } });
    await region.settle(HOUR_MS - region.clock.now());
  });

  test('a refusal is recorded once, and the schedule goes on', async () => {
    for (let hour = 0; hour < 2; hour += 1) {
      const launch = await serverWith(refuse).periodic.launchDue(KEY, 0);
      expect(launch).toEqual({ childId: undefined, refusal: 'admission rule "a": no' });
      await region.settle(HOUR_MS);
    }
    expect(region.evaluations()).toMatchObject([
      { jobId: 'web', status: 'failed', statusDescription: 'launch refused: admission rule "a": no' },
    ]);
    const launch = await serverWith(label).periodic.launchDue(KEY, 0);
    expect(region.job(launch?.childId)).toMatchObject({ parentId: 'web', meta: { team: 'a' } });
  });

  test('a failing rule keeps the launch due for a minute', async () => {
    const { periodic } = serverWith(() => Promise.reject(new Error('down')));
    await expect(periodic.launchDue(KEY, 0)).rejects.toMatchObject({ code: 'JOB_ADMISSION_FAILED' });
    await region.settle(60_000);
    expect(await periodic.launchDue(KEY, 0)).toMatchObject({ refusal: 'admission rule "a" failed: down' });
    expect([await periodic.launchDue(KEY, 0), jobCount()]).toEqual([undefined, 1]);
  });
});

describe('automatic reverts', () => {
  let id: string;
  const deployment = () => region.state.snapshot().get(DEPLOYMENTS, id);
  beforeEach(async () => {
    const server = serverWith();
    await server.register({ Meta: { release: 'old' } });
    await server.jobs.setStable(KEY, { version: 0, isStable: true });
    await server.register({ Meta: { release: 'new' } });
    id = await deploy(region, { group: { autoRevert: true } });
  });

  test('a refusal fails the deployment without a rollback, and says why', async () => {
    await serverWith(refuse).store.change([id], (view) => failedDeployment(view, { text: 'Failed' }));
    expect(deployment()).toMatchObject({
      status: 'failed',
      statusDescription: 'Failed - not rolling back to stable job version 0: admission rule "a": no',
    });
    expect(region.job()?.version).toBe(1);
  });

  test('a failing rule does not keep a user from failing the deployment', async () => {
    const write = await serverWith(() => Promise.reject(new Error('down'))).deployments.fail(id);
    expect([write.revertedJobVersion, deployment()?.status]).toEqual([undefined, 'failed']);
  });

  test('changes apply to the restored version', async () => {
    expect((await serverWith(label).deployments.fail(id)).revertedJobVersion).toBe(0);
    expect(region.job()).toMatchObject({ version: 2, meta: { release: 'old', team: 'a' } });
  });

  test('changes that restore the failed version prevent the rollback', async () => {
    await serverWith(({ job }) => ({ job: { ...job, meta: { release: 'new' } } })).deployments.fail(id);
    expect(deployment()?.statusDescription).toContain('admission rules turn it into the current job');
    expect(region.job()?.version).toBe(1);
  });
});
