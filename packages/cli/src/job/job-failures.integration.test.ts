import { afterEach, expect, test } from '@jest/globals';
import { DEPLOYMENT_ID, deploymentOf, successfulDeployment } from '../testing/deployment-shapes.js';
import { allocOf, jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const JOB = {
  ID: 'web',
  Name: 'web',
  Namespace: 'default',
  NodePool: 'default',
  Type: 'service',
  Status: 'running',
  Version: 1,
};
const idOf = (at: number): string => `${`${at}`.padStart(8, '0')}-3333-4333-8333-000000000003`;
const LOGS = `GET /v1/client/fs/logs/${idOf(0)}`;

const eventOf = (Type: string, DisplayMessage = '', Details: object | null = null) => ({
  Type,
  DisplayMessage,
  Details,
  Time: 1,
});
const CRASH = [eventOf('Started'), eventOf('Terminated', 'Exit Code: 3', { exit_code: '3' }), eventOf('Restarting')];

/** The lower `at`, the newer the allocation. */
const withEvents = (Events: readonly object[], at = 0, changes: object = {}) =>
  allocOf({
    ID: idOf(at),
    Name: `web.app[${at}]`,
    CreateIndex: 1_000 - at,
    TaskStates: { main: { State: 'pending', Failed: false, StartedAt: '2026-01-02T03:04:05Z', Events } },
    ...changes,
  });

let agent: ScriptedAgent | undefined;
async function start(allocs: readonly object[], script: Script = {}): Promise<ScriptedAgent> {
  agent = await startScriptedAgent({
    'GET /v1/jobs': [jobStubOf('web')],
    'GET /v1/job/web': JOB,
    'GET /v1/job/web/summary': { Summary: {} },
    'GET /v1/job/web/allocations': allocs,
    'GET /v1/job/web/evaluations': [],
    'GET /v1/job/web/deployment': successfulDeployment(),
    'GET /v1/deployments': [deploymentOf()],
    [`GET /v1/deployment/allocations/${DEPLOYMENT_ID}`]: allocs,
    [LOGS]: ({ query }) => ({ body: query['type'] === 'stderr' ? '' : 'no database\n\u001b[2J\rStatus = ok\n' }),
    ...script,
  });
  return agent;
}
afterEach(() => agent?.stop());

const CRASH_TEXT = [
  'Task "main" of group "app": Exit Code: 3',
  '  500 allocations, such as 00000000 on node "alder", version 1 of job "web"',
  '  stdout | no database',
  '  stdout | \\rStatus = ok',
  '',
].join('\n');
const CRASHES = Array.from({ length: 500 }, (_, at) => withEvents(CRASH, at));

test.each([
  ['job status', 'web'],
  ['deployment status', 'd1a7'],
])('%s groups equal causes, and quotes the output of one task', async (command, id) => {
  const { run, seen } = await start(CRASHES);
  const logReads = (): number => seen().filter((request) => request.includes('/logs/')).length;
  await run(command, ['-json', id]);
  expect(logReads()).toBe(0);
  expect((await run(command, [id])).out).toContain(`\n\nFailures\n${CRASH_TEXT}`);
  expect(logReads()).toBe(2);
});

test('a healthy job has no failures and costs no reads of logs, even if it has failed before', async () => {
  const replaced = withEvents(CRASH, 1, { Name: 'web.app[0]', ClientStatus: 'failed' });
  const { run, seen } = await start([withEvents([eventOf('Started')]), replaced]);
  expect((await run('job status', ['web'])).out).not.toContain('Failures');
  expect(seen().filter((request) => /\/v1\/(?:client|allocation)\//.test(request))).toEqual([]);
});

test.each([
  [() => ({ status: 403, body: 'Permission denied' }), /\n {2}Cannot read the logs: .*403.*\n/],
  [() => new Promise<never>(() => undefined), /\n {2}Cannot read the logs: the node did not answer in time\n/],
])('logs that cannot be read cost one line', async (logs, line) => {
  const { run } = await start([withEvents(CRASH)], { [LOGS]: logs });
  expect(await run('job status', ['web'])).toMatchObject({ code: 0, out: expect.stringMatching(line) });
});

test.each([
  ['nomad.var.block(nomad/jobs/web@default.global)', 'steppe var put nomad/jobs/web KEY=VALUE'],
  ['nomad.var.block(a@prod.global), and 2 more', 'steppe var put -namespace=prod a KEY=VALUE'],
  ['kv.block(a;b)', "consul kv put 'a;b' VALUE"],
  ['nomad.var.block(a@default.global) (Permission denied)', 'steppe acl policy apply'],
])('names the remedy for %s', async (missing, command) => {
  const { run } = await start([withEvents([eventOf('Template', `Missing: ${missing}`)])]);
  expect((await run('job status', ['web'])).out).toContain(`with: ${command}`);
});

test.each([
  ['replaced', { JobVersion: 0, DesiredStatus: 'stop', ClientStatus: 'complete' }],
  ['updated in place', {}],
])('job status explains a reverted release whose allocation was %s', async (_, changes) => {
  const check = {
    check_name: 'service: "web" check',
    check_service: 'web',
    check_result: 'HTTP 503',
    job_version: '0',
  };
  const StatusDescription = 'Failed due to unhealthy allocations - rolling back to job version 0';
  const { run } = await start([withEvents([eventOf('Started'), eventOf('Check Failing', '', check)], 0, changes)], {
    'GET /v1/job/web/deployments': [deploymentOf({ JobVersion: 0, Status: 'failed', StatusDescription })],
    [`GET /v1/client/allocation/${idOf(0)}/checks`]: {
      a: { Check: check.check_name, Service: 'web', Status: 'failure', Output: '\u001B[90mno\u001B[0m cache' },
    },
  });
  const { out } = await run('job status', ['web']);
  expect(out).toContain(`\nLast Release Failed\nVersion 0 failed in deployment d1a7c0de: ${StatusDescription}\n`);
  expect(out).toMatch(/The check of service "web" is not passing: HTTP 503\n.*\n {2}check \| no cache\n/);
  expect(out).not.toContain('\nFailures\n');
});

test.each([false, true])(
  'a monitor prints a cause once, while the deployment runs (terminal: %p)',
  async (isTerminal) => {
    let logsRead = (): void => undefined;
    const isExplained = new Promise<void>((resolve) => {
      logsRead = resolve;
    });
    const { run } = await start(CRASHES, {
      [`GET /v1/deployment/${DEPLOYMENT_ID}`]: async ({ query }) => {
        if (query['index'] === undefined) return { body: deploymentOf() };
        await isExplained;
        return { index: 8, body: deploymentOf({ Status: 'failed' }) };
      },
      [LOGS]: () => {
        logsRead();
        return { body: 'no database\n' };
      },
    });
    const { error } = await run('deployment status', ['-monitor', 'd1a7'], '', { isTerminal });
    expect(error.match(/Exit Code: 3|stderr \| no database/g)).toEqual(['Exit Code: 3', 'stderr | no database']);
  },
);

test.each([
  ['env', { steppe_deploy: 'true' }, 'steppe deploy -env-file=FILE'],
  ['env', null, 'steppe deploy -output -env-file=FILE'],
  ['db', { steppe_deploy: 'true' }, 'steppe var put shop KEY=VALUE'],
])('the remedy for the secret %s of a job with the meta %j', async (Name, Meta, command) => {
  const alloc = withEvents([eventOf('Secret', `Waiting for secret "${Name}": not found`)]);
  const task = {
    Name: 'main',
    Env: { A: '${secret.env.A-1700000000000}' },
    Secrets: [{ Name, Provider: 'nomad', Path: 'shop' }],
  };
  const Job = { ID: 'web', Type: 'service', Meta, TaskGroups: [{ Name: 'app', Tasks: [task] }] };
  const { run } = await start([alloc], { [`GET /v1/allocation/${idOf(0)}`]: { Job } });
  expect((await run('job status', ['web'])).out).toContain(command);
});
