import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, FakeConsul } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { checkOf, HOUR, inBothPlaces, scriptCheck, ServiceJob } from './service-jobs.js';

const consul = new FakeConsul();
let agent: TestAgent;
beforeAll(async () => {
  const address = await consul.listen();
  agent = await startDevAgent({
    modules: [realTasksModule],
    settings: { consul: [{ name: 'default', settings: { address, autoAdvertise: false } }] },
  });
});
afterAll(async () => {
  await agent.stop();
  consul.close();
});

const until = (check: () => Promise<void> | void): Promise<void> => eventually(check);
const inConsul = ({ id }: ServiceJob) => [...consul.services.values()].filter(({ Service }) => Service === id);
const AT = { Address: '192.0.2.7', PortLabel: 'web' };
const PORTS = { ports: { web: 80, rpc: 81 } };

test('Consul gets the settings of a service and of its checks', () =>
  inBothPlaces(async (place) => {
    const job = new ServiceJob(agent, 'settings', place);
    const same = { Tags: ['a'], Kind: 'api-gateway', EnableTagOverride: true, Weights: { Passing: 5, Warning: 2 } };
    const thresholds = { SuccessBeforePassing: 2, FailuresBeforeWarning: 3, FailuresBeforeCritical: 4 };
    const request = { Method: 'POST', Header: { A: ['b'] }, Body: 'c', TLSServerName: 'd', TLSSkipVerify: true };
    const Checks = [
      checkOf('web', {
        Type: 'http',
        Protocol: 'https',
        Path: '/up',
        InitialStatus: 'warning',
        ...request,
        ...thresholds,
      }),
      checkOf('rpc', { Type: 'grpc', PortLabel: 'rpc', GRPCService: 'shop', GRPCUseTLS: true }),
      scriptCheck('script', 'echo ${NOMAD_TASK_NAME}'),
    ];
    await job.submit([{ ...AT, ...same, Meta: { m: 'n' }, TaggedAddresses: { wan: '192.0.2.8' }, Checks }], PORTS);
    await until(() => expect(inConsul(job)).toHaveLength(1));
    expect(consul.requests.find(({ body }) => body?.['Name'] === job.id)?.body).toMatchObject({
      ...same,
      Address: '192.0.2.7',
      Port: 80,
      Meta: { m: 'n' },
      TaggedAddresses: { wan: { Address: '192.0.2.8', Port: 80 } },
      Checks: [
        {
          Name: 'web',
          HTTP: 'https://192.0.2.7:80/up',
          Status: 'warning',
          Interval: '1s',
          Timeout: '30s',
          ...request,
          ...thresholds,
        },
        { Name: 'rpc', GRPC: '192.0.2.7:81/shop', GRPCUseTLS: true },
        { Name: 'script', TTL: '32s' },
      ],
    });
    const reported = { ServiceID: inConsul(job)[0]?.ID, Status: 'passing', Output: 'main\n' };
    await until(() => expect([...consul.checks.values()]).toContainEqual(expect.objectContaining(reported)));
    await job.stop();
  }));

test('a canary is in Consul with canary_tags and canary_meta until it is promoted', () =>
  inBothPlaces(async (place) => {
    const job = new ServiceJob(agent, 'canary', place);
    const services = [{ Tags: ['live'], Meta: { role: 'live' }, CanaryTags: ['new'], CanaryMeta: { role: 'new' } }];
    const version = (VERSION: string) => ({
      group: { Update: { MinHealthyTime: 1e6, Canary: 1 } },
      task: { Env: { VERSION } },
    });
    const as = (role: string) => ({ Tags: [role], Meta: { role } });
    await job.submit(services, version('1'));
    expect(await job.health()).toBe(true);
    await job.submit(services, version('2'));
    await until(() => expect(inConsul(job)).toMatchObject([as('live'), as('new')]));
    await job.promote();
    await until(() => expect(inConsul(job)).toMatchObject([as('live')]));
    await job.stop();
  }));

test('provider chooses the registry, also in an update in place', () =>
  inBothPlaces(async (place) => {
    const job = new ServiceJob(agent, 'moving', place);
    for (const Provider of ['consul', 'nomad', 'consul']) {
      await job.submit([{ Provider }]);
      const expected = Provider === 'consul' ? [1, 0] : [0, 1];
      await until(async () => expect([inConsul(job).length, (await job.instances()).length]).toEqual(expected));
    }
    expect(await job.restarts()).toBe(0);
    await job.stop();
  }));

test('an update in place changes check_restart of a check that Consul runs', () =>
  inBothPlaces(async (place) => {
    const job = new ServiceJob(agent, 'stricter', place);
    const service = (Grace: number) => ({
      ...AT,
      Checks: [checkOf('up', { Type: 'tcp', CheckRestart: { Limit: 1, Grace } })],
    });
    await job.submit([service(HOUR)], PORTS);
    await until(() => expect(inConsul(job)).toHaveLength(1));
    await job.submit([service(0)], PORTS);
    await until(async () => expect(await job.events()).toContain('healthcheck: check "up" unhealthy'));
    await job.stop();
  }));
