import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { shellTask } from '../api/running-job.js';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { CheckTargets } from './check-targets.js';
import { checkOf, HOUR, inBothPlaces, scriptCheck, ServiceJob, type Place } from './service-jobs.js';

const targets = new CheckTargets();
const jobs: ServiceJob[] = [];
let agent: TestAgent;
beforeAll(async () => {
  await targets.listen();
  agent = await startDevAgent({ modules: [realTasksModule] });
});
afterEach(async () => {
  await Promise.all(jobs.splice(0).map((job) => job.stop()));
});
afterAll(async () => {
  await agent.stop();
  targets.close();
});

function createServiceJob(name: string, place: Place): ServiceJob {
  const job = new ServiceJob(agent, name, place);
  jobs.push(job);
  return job;
}

const until = (check: () => Promise<void> | void): Promise<void> => eventually(check);
/** Address modes that need a network which these jobs lack. */
const UNAVAILABLE = { group: 'alloc', task: 'driver' } as const;
const QUICK = { MinHealthyTime: 1e6 };
/** For allocations that cannot become healthy. */
const IMPATIENT = { MinHealthyTime: 1e6, HealthyDeadline: 2e9 };

test('a service is registered with its name, address, port, tags and meta', () =>
  inBothPlaces(async (place) => {
    const job = createServiceJob('plain', place);
    const service = {
      Name: `named-${place}`,
      Address: '192.0.2.7',
      PortLabel: 'web',
      Meta: { a: '${NOMAD_META_a-b}' },
    };
    await job.submit([{ ...service, Tags: ['${NOMAD_META_a_b}'] }], {
      group: { Meta: { 'a-b': 'c' } },
      ports: { web: 8_443 },
    });
    const expected = {
      ServiceName: `named-${place}`,
      Address: '192.0.2.7',
      Port: 8_443,
      Tags: ['c'],
      Meta: { a: 'c' },
    };
    await until(async () => expect(await job.instances()).toMatchObject([expected]));
  }));

test('a canary is registered with canary_tags and canary_meta until it is promoted', () =>
  inBothPlaces(async (place) => {
    const job = createServiceJob('canary', place);
    const live = { Tags: ['live'], Meta: { role: 'live', only: 'live' } };
    const services = [{ ...live, CanaryTags: ['new-${NOMAD_GROUP_NAME}'], CanaryMeta: { role: 'new' } }];
    const version = (VERSION: string) => ({ group: { Update: { ...QUICK, Canary: 1 } }, task: { Env: { VERSION } } });
    const shown = async () => new Set((await job.instances()).map(({ Tags, Meta }) => ({ Tags, Meta })));
    await job.submit(services, version('1'));
    expect(await job.health()).toBe(true);
    await job.submit(services, version('2'));
    await until(async () => expect(await shown()).toEqual(new Set([live, { Tags: ['new-g'], Meta: { role: 'new' } }])));
    await job.promote();
    await until(async () => expect([...(await shown())]).toEqual([live]));
  }));

test('network checks send the request that the job describes', () =>
  inBothPlaces(async (place) => {
    const job = createServiceJob('requests', place);
    const http = (name: string, fields: object) =>
      checkOf(name, { Type: 'http', Path: `/${place}/${name}`, ...fields });
    const tls = { PortLabel: 'secure', TLSSkipVerify: true };
    const Checks = [
      http('post', { Method: 'POST', Header: { 'X-Check': ['yes'] }, Body: 'posted' }),
      http('get', { Body: 'sent' }),
      http('rare', { Interval: HOUR }),
      http('late', { Path: '/hang', Timeout: 1e9 }),
      http('secure', { ...tls, Protocol: 'https', TLSServerName: 'secure.test' }),
      http('untrusted', { ...tls, Protocol: 'https', TLSSkipVerify: false }),
      checkOf('grpc', { ...tls, Type: 'grpc', GRPCUseTLS: true, GRPCService: `shop.${place}` }),
      checkOf('tcp', { Type: 'tcp' }),
      checkOf('inside', { Type: 'tcp', AddressMode: UNAVAILABLE[place] }),
    ];
    await job.submit([{ Address: '127.0.0.1', PortLabel: 'plain', Checks }], { ports: targets.ports });
    await until(async () =>
      expect(await job.checks()).toMatchObject({
        post: { Status: 'success' },
        get: { Status: 'success' },
        rare: { Status: 'pending' },
        late: { Status: 'failure', Output: expect.stringContaining('timed out') },
        secure: { Status: 'success' },
        untrusted: { Status: 'failure', Output: expect.stringContaining('certificate') },
        grpc: { Status: 'success' },
        tcp: { Output: 'nomad: tcp ok' },
        inside: { Output: expect.stringContaining(`address_mode="${UNAVAILABLE[place]}"`) },
      }),
    );
    const seen = (name: string) => targets.requests.find(({ path }) => path === `/${place}/${name}`);
    expect(seen('post')).toMatchObject({ method: 'POST', header: 'yes', body: 'posted' });
    expect(seen('get')).toMatchObject({ method: 'GET', body: 'sent' });
    expect(seen('secure')).toMatchObject({ serverName: 'secure.test' });
    expect(targets.requests.some(({ body }) => body.endsWith(`shop.${place}`))).toBe(true);
  }));

test('a script runs in the task that its check or service names, with the variables of that task', () =>
  inBothPlaces(async (place) => {
    const job = createServiceJob('scripts', place);
    const echo = (name: string, TaskName: string) =>
      checkOf(name, { Type: 'script', Command: '/bin/echo', Args: ['${NOMAD_TASK_NAME}', '${WHO}'], TaskName });
    const other = shellTask('other', 'exec sleep 600', { Env: { WHO: 'second' } });
    const service = { TaskName: 'main', Checks: [echo('inherited', ''), echo('own', 'other')] };
    await job.submit([service], { task: { Env: { WHO: 'first' } }, otherTasks: [other] });
    const expected = { inherited: { Output: 'main first\n' }, own: { Output: 'other second\n' } };
    await until(async () => expect(await job.checks()).toMatchObject(expected));
  }));

test('the status of a service follows initial_status and the thresholds of its check', () =>
  inBothPlaces(async (place) => {
    const job = createServiceJob('thresholds', place);
    const passing = { PortLabel: 'plain' };
    // The server for TLS does not understand plain HTTP.
    const failing = { PortLabel: 'secure', InitialStatus: 'passing' };
    const cases = [
      ['a', { ...passing, InitialStatus: 'warning' }, 'passing'],
      ['b', { ...passing, InitialStatus: 'warning', SuccessBeforePassing: 1_000 }, 'warning'],
      ['c', failing, 'critical'],
      ['d', { ...failing, FailuresBeforeCritical: 1_000 }, 'passing'],
      ['e', { ...failing, FailuresBeforeCritical: 1_000, FailuresBeforeWarning: 1 }, 'warning'],
    ] as const;
    await job.submit(
      cases.map(([Name, fields]) => ({
        Name,
        Address: '127.0.0.1',
        Checks: [checkOf(Name, { Type: 'http', Path: '/', ...fields })],
      })),
      { ports: targets.ports },
    );
    await until(async () => {
      const results = Object.values(await job.checks()).filter(({ Output }) => Output !== 'nomad: waiting to run');
      expect(results).toHaveLength(cases.length);
      expect((await job.instances()).map(({ Status }) => Status)).toEqual(cases.map(([, , status]) => status));
    });
  }));

test('on_update decides which results of a check a deployment accepts', () =>
  inBothPlaces(async (place) => {
    const health = async (name: string, service: object, Update: object): Promise<boolean> => {
      const job = createServiceJob(name, place);
      await job.submit([service], { group: { Update, ReschedulePolicy: { Attempts: 0, Unlimited: false } } });
      return job.health();
    };
    const results = await Promise.all([
      health('strict', { Checks: [scriptCheck('c', 'exit 1')] }, IMPATIENT),
      health('of-service', { OnUpdate: 'ignore', Checks: [scriptCheck('c', 'exit 2')] }, QUICK),
      health('of-check', { Checks: [scriptCheck('c', 'exit 1', { OnUpdate: 'ignore_warnings' })] }, QUICK),
    ]);
    expect(results).toEqual([false, true, true]);
  }));

test('check_restart restarts a task after its limit and grace, unless it ignores the warning', () =>
  inBothPlaces(async (place) => {
    const restarted = { Limit: 1, Grace: 0 };
    const spared = [
      { Limit: 1_000, Grace: 0 },
      { Limit: 1, Grace: HOUR },
      { ...restarted, IgnoreWarnings: true },
    ];
    const warning = (fields: object = {}) => [scriptCheck('c', 'exit 1', { InitialStatus: 'warning', ...fields })];
    const ofService = (CheckRestart: object, n = 0) => ({ Name: `service-${n}`, CheckRestart, Checks: warning() });
    const ofCheck = (CheckRestart: object, n = 0) => ({ Name: `check-${n}`, Checks: warning({ CheckRestart }) });
    const [calm, ...restarting] = [
      createServiceJob('calm', place),
      createServiceJob('by-service', place),
      createServiceJob('by-check', place),
    ];
    await calm.submit([...spared.map(ofService), ...spared.map(ofCheck)]);
    await until(async () => expect((await calm.allocation()).ClientStatus).toBe('running'));
    await restarting[0].submit([ofService(restarted)]);
    await restarting[1].submit([ofCheck(restarted)]);
    for (const job of restarting) await until(async () => expect(await job.restarts()).toBeGreaterThan(1));
    expect(await calm.restarts()).toBe(0);
  }));

test('updates in place add the first service, repair it, change it and remove the last', () =>
  inBothPlaces(async (place) => {
    const job = createServiceJob('in-place', place);
    const tags = async () => (await job.instances()).map(({ Tags }) => Tags);
    await job.submit([]);
    await until(async () => expect((await job.allocation()).ClientStatus).toBe('running'));
    await job.submit([{ AddressMode: UNAVAILABLE[place] }]);
    await until(async () =>
      expect(await job.events()).toContainEqual(expect.stringContaining('unable to get address')),
    );
    for (const Tags of [['first'], []]) {
      await job.submit([{ Tags, Checks: Tags.map((name) => scriptCheck(name, 'true')) }]);
      await until(async () => expect([await tags(), Object.keys(await job.checks())]).toEqual([[Tags], Tags]));
    }
    await job.submit([]);
    await until(async () => expect(await tags()).toEqual([]));
    expect(await job.restarts()).toBe(0);
  }));

test('the deployment of an update in place waits for new checks, also for those that cannot be registered', () =>
  inBothPlaces(async (place) => {
    const cases = [
      ['passing', { Checks: [scriptCheck('c', 'true')] }, true],
      ['failing', { Checks: [scriptCheck('c', 'exit 2')] }, false],
      ['unregistered', { AddressMode: UNAVAILABLE[place], Checks: [scriptCheck('c', 'true')] }, false],
    ] as const;
    const updates = cases.map(async ([name, service, isHealthy]) => {
      const job = createServiceJob(name, place);
      const ReschedulePolicy = { Attempts: 0, Unlimited: false };
      await job.submit([], { group: { ReschedulePolicy, Update: QUICK } });
      await job.health();
      await job.submit([service], { group: { ReschedulePolicy, Update: isHealthy ? QUICK : IMPATIENT } });
      await until(async () => expect(await job.get(`/v1/job/${job.id}/deployment`)).toMatchObject({ JobVersion: 1 }));
      expect([name, await job.health()]).toEqual([name, isHealthy]);
    });
    await Promise.all(updates);
  }));
