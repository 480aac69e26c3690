import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, jobSpec, ownLoopbackHost, type Program } from '@steppe/testing';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../kit/api-client.js';
import { Cluster } from '../kit/cluster.js';

const cluster = new Cluster({ hasAcl: true });
/** New instances of the service fail their check while this file exists. */
const WARMING_UP = join(cluster.directory, 'warming-up');
const hosts = { server: ownLoopbackHost(), worker: ownLoopbackHost() };
let server: Program;
let worker: Program;
const api = new ApiClient(`http://${hosts.server}:4646`);

interface Stub {
  readonly ID: string;
  readonly Name: string;
  readonly NodeName: string;
  readonly Status: string;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
  readonly DeploymentStatus?: { readonly Healthy?: boolean };
}

const call = <T>(path: string, body?: object): Promise<T> => api.json(`/v1/${path}`, body && { method: 'PUT', body });

async function start(name: 'server' | 'worker'): Promise<Program> {
  // The nodes share one machine, also with those of other tests, which use the default range.
  const firstPort = 15_000 + 1_000 * Object.keys(hosts).indexOf(name);
  const config = `
     leave_on_terminate = true
     ${name === 'server' ? 'server { enabled = true bootstrap_expect = 1 }' : ''}
     client {
       enabled = true
       servers = ["${hosts.server}"]
       network_interface = "lo"
       min_dynamic_port = ${firstPort}
       max_dynamic_port = ${firstPort + 999}
       options { "alloc_dir.mounts" = "false" }
       drain_on_shutdown { deadline = "10m" force = ${name === 'server'} }
     }
     plugin "raw_exec" { config { enabled = true } }`;
  return (await cluster.add({ name, app: name, host: hosts[name], config }).start()).program;
}

const waitForNode = (name: string): Promise<Stub> =>
  eventually(async () => {
    const node = (await call<Stub[]>('nodes')).find(({ Name }) => Name === name);
    expect(node?.Status).toBe('ready');
    return node as Stub;
  });

async function setEligibility(name: string, Eligibility: string): Promise<void> {
  await call(`node/${(await waitForNode(name)).ID}/eligibility`, { Eligibility });
}

/** Each allocation that has not ended, as `<node> <desired status> <health or status>`. */
async function instances(): Promise<readonly string[]> {
  return (await call<Stub[]>('job/web/allocations'))
    .filter(({ ClientStatus }) => ClientStatus !== 'complete')
    .map(
      (each) =>
        `${each.NodeName} ${each.DesiredStatus} ${each.DeploymentStatus?.Healthy ? 'healthy' : each.ClientStatus}`,
    )
    .toSorted();
}

const expectInstances = (...expected: readonly string[]): Promise<void> =>
  eventually(async () => expect(await instances()).toEqual(expected));

const SERVE = `require('http').createServer((_, reply) => reply.writeHead(
  (globalThis.warm ||= !require('fs').existsSync(${JSON.stringify(WARMING_UP)})) ? 200 : 503).end(),
).listen(process.env.NOMAD_PORT_http)`;

const JOB = jobSpec('web', {
  group: {
    Name: 'app',
    Count: 2,
    Update: { MaxParallel: 0 },
    Migrate: { MaxParallel: 1, HealthCheck: 'checks', MinHealthyTime: 1e8, HealthyDeadline: 3e11 },
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: [
      {
        Name: 'web',
        Provider: 'nomad',
        PortLabel: 'http',
        Checks: [{ Type: 'http', Path: '/', Interval: 1e9, Timeout: 30e9 }],
      },
    ],
  },
  task: { Config: { command: process.execPath, args: ['-e', SERVE] }, Resources: { CPU: 10, MemoryMB: 128 } },
});

beforeAll(async () => {
  [server, worker] = await Promise.all([start('server'), start('worker')]);
  await api.bootstrapAcl();
  await setEligibility('server', 'ineligible');
  await call('jobs', { Job: JOB });
  await expectInstances('worker run healthy', 'worker run healthy');
  await setEligibility('server', 'eligible');
});

afterAll(() => cluster.stop());

test('an agent that shuts down keeps one instance until the replacement of the other passes its check', async () => {
  writeFileSync(WARMING_UP, '');
  worker.kill('SIGTERM');
  await expectInstances('server run running', 'worker run healthy');
  const { ID } = (await call<Stub[]>('job/web/allocations')).find(({ NodeName }) => NodeName === 'server') as Stub;
  await eventually(async () => {
    expect(Object.values(await call<object>(`client/allocation/${ID}/checks`))).toMatchObject([{ StatusCode: 503 }]);
  });
  expect(await instances()).toEqual(['server run running', 'worker run healthy']);
});

test('a second signal ends the wait, and the drain goes on after a restart', async () => {
  worker.kill('SIGTERM');
  expect(await worker.exit).toBe(1);
  worker = await start('worker');
  expect(await waitForNode('worker')).toMatchObject({ Drain: true, LastDrain: { Meta: { message: 'shutting down' } } });
  expect(await instances()).toEqual(['server run running', 'worker run healthy']);
});

test('the agent ends when its node is empty, and the node stays ineligible', async () => {
  worker.kill('SIGTERM');
  rmSync(WARMING_UP);
  expect(await worker.exit).toBe(0);
  expect((await instances()).filter((each) => each.startsWith('worker'))).toEqual([]);
  expect(await waitForNode('worker')).toMatchObject({ Drain: false, SchedulingEligibility: 'ineligible' });
  await expectInstances('server run healthy', 'server run healthy');
});

test('a server with the client role forces its drain although nothing can be placed', async () => {
  server.kill('SIGTERM');
  expect(await server.exit).toBe(0);
  expect(server.output).toContain('node drained');
  expect(server.output).not.toContain('no effect');
});
