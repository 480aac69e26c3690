import { afterEach, describe, expect, test } from '@jest/globals';
import { DEPLOYMENT_ID } from '../testing/deployment-shapes.js';
import { allocOf, EVAL_ID, evalOf, jobOf, jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

let agent: ScriptedAgent | undefined;
const start = async (script: Script = {}): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent({
    'GET /v1/jobs': ({ query }) => ({
      body: [jobStubOf('web'), jobStubOf('web-2', { Namespace: 'team', Stop: true, Status: 'dead' })].filter(({ ID }) =>
        ID.startsWith(query['prefix'] ?? ''),
      ),
    }),
    'GET /v1/job/web': jobOf('web'),
    'GET /v1/job/web/deployment': null,
    ...script,
  });
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

describe('job status', () => {
  test('lists jobs, with a namespace column for all namespaces', async () => {
    const { run } = await start();
    expect((await run('job status')).out).toBe(
      [
        'ID     Type     Priority  Status          Submit Date',
        'web    service  50        running         2026-01-02T03:04:05Z',
        'web-2  service  50        dead (stopped)  2026-01-02T03:04:05Z',
        '',
      ].join('\n'),
    );
    expect((await run('job status', ['-namespace=*'])).out).toMatch(/^ID +Namespace +Type.*\n.*\nweb-2 +team /);
    expect((await run('job status', ['-t', '{{range .}}{{.ID}} {{end}}'])).out).toBe('web web-2 \n');
  });

  test('reports that there are no jobs', async () => {
    const { run } = await start({ 'GET /v1/jobs': [] });
    expect(await run('job status')).toEqual({ code: 0, out: 'No running jobs\n', error: '' });
    expect(await run('job status', ['web'])).toEqual({
      code: 1,
      out: '',
      error: 'No job(s) with prefix or ID "web" found\n',
    });
  });

  test('names another namespace that has the job', async () => {
    const { run } = await start({
      'GET /v1/jobs': ({ query }) => ({ body: query['namespace'] === '*' ? [{ ID: 'web', Namespace: 'team' }] : [] }),
    });
    expect((await run('job status', ['web'])).error).toContain('add -namespace=team');
  });

  test('shows the state of a job and its blocked placements', async () => {
    const counts = { Queued: 1, Starting: 0, Running: 1, Failed: 0, Complete: 0, Lost: 0, Unknown: 0 };
    const { run, seen } = await start({
      'GET /v1/job/web/summary': { Summary: { app: counts } },
      'GET /v1/job/web/allocations': [allocOf()],
      'GET /v1/job/web/evaluations': [
        evalOf({ FailedTGAllocs: { app: { NodesEvaluated: 0 } } }),
        evalOf({ ID: '77777777-1111-4111-8111-000000000001', Status: 'blocked', CreateIndex: 11 }),
      ],
    });
    const { out, code } = await run('job status', ['-evals', 'web']);
    expect(code).toBe(0);
    expect(out).toBe(
      [
        'ID            = web',
        'Name          = web',
        'Submit Date   = 2026-01-02T03:04:05Z',
        'Type          = service',
        'Priority      = 50',
        'Datacenters   = *',
        'Namespace     = default',
        'Node Pool     = default',
        'Status        = running',
        'Periodic      = false',
        'Parameterized = false',
        '',
        'Summary',
        'Task Group  Queued  Starting  Running  Failed  Complete  Lost  Unknown',
        'app         1       0         1        0       0         0     0',
        '',
        'Evaluations',
        'ID        Priority  Triggered By  Status    Placement Failures',
        '77777777  50        job-register  blocked   N/A - In Progress',
        '26cfc69e  50        job-register  complete  true',
        '',
        'Placement Failure',
        'Task Group "app":',
        '  * No nodes were eligible for evaluation',
        '',
        'Allocations',
        'ID        Node ID   Task Group  Version  Desired  Status   Created   Modified',
        '5b1c0d9a  fb2170a8  app         1        run      running  1h1m ago  2h ago',
        '',
      ].join('\n'),
    );
    expect(seen()).toContain('GET /v1/job/web/allocations?namespace=default&all=false');
    const json = await run('job status', ['-json', '-all-allocs', 'web']);
    expect(JSON.parse(json.out)).toMatchObject({ ID: 'web', Summary: { app: counts }, Allocations: [{}] });
    expect((await run('job status', ['-short', 'web'])).out).toMatch(/^ID .*\n[^]*\nParameterized = false\n$/);
  });

  test('accepts a unique prefix in any namespace and refuses an ambiguous one', async () => {
    const { run, seen } = await start({ 'GET /v1/job/web-2': jobOf('web-2') });
    expect((await run('job status', ['-short', 'web-'])).code).toBe(0);
    expect(seen()).toEqual(['GET /v1/jobs?prefix=web-&per_page=20', 'GET /v1/job/web-2?namespace=team']);
    const several = await run('job status', ['we']);
    expect(several.error).toMatch(/^Prefix matched multiple jobs\n\nID +Namespace [^]*web-2 +team/);
    expect(several.code).toBe(1);
  });
});

describe('job stop', () => {
  const stopped = { EvalID: EVAL_ID, JobModifyIndex: 9, Warnings: '' };

  test('stops a job with a full id without confirmation', async () => {
    const { run, seen } = await start({ 'DELETE /v1/job/web': stopped });
    const { out, code } = await run('job stop', ['-detach', '-purge', '-no-shutdown-delay', '-eval-priority=7', 'web']);
    expect([code, out]).toEqual([0, `${EVAL_ID}\n`]);
    expect(seen().at(-1)).toBe(
      'DELETE /v1/job/web?namespace=default&purge=true&global=false&eval_priority=7&no_shutdown_delay=true',
    );
  });

  test('succeeds even if it has cancelled a deployment', async () => {
    const { run, requests } = await start({
      'DELETE /v1/job/web': stopped,
      [`GET /v1/evaluation/${EVAL_ID}`]: evalOf({ DeploymentID: DEPLOYMENT_ID }),
      [`GET /v1/evaluation/${EVAL_ID}/allocations`]: [],
    });
    expect((await run('job stop', ['web'])).code).toBe(0);
    expect(requests.some(({ path }) => path.includes('deployment'))).toBe(false);
  });

  test.each([
    ['y\n', [], 1],
    ['n\n', [], 0],
    ['', [], 0],
    ['', ['-yes'], 1],
  ])('asks for confirmation if the id is a prefix (%j %j)', async (input, flags, expected) => {
    const { run, requests } = await start({
      'DELETE /v1/job/web-2': { ...stopped, EvalID: '' },
      'GET /v1/job/web-2': jobOf('web-2'),
    });
    expect((await run('job stop', [...flags, 'web-'], input)).code).toBe(0);
    expect(requests.filter(({ method }) => method === 'DELETE')).toHaveLength(expected);
  });
});

describe('job start', () => {
  const registered = { Job: { ID: 'web', Stop: false }, EnforceIndex: true, JobModifyIndex: 12 };

  test.each([
    ['its source', { Source: 'job "web" {}' }, { Source: 'job "web" {}' }],
    ['no source', undefined, null],
  ])('registers the last version again, with %s', async (_, submission, Submission) => {
    const { run, requests } = await start({
      'GET /v1/job/web': jobOf('web', { Stop: true }),
      ...(submission === undefined ? {} : { 'GET /v1/job/web/submission': submission }),
      'PUT /v1/jobs': { EvalID: EVAL_ID, JobModifyIndex: 13, Warnings: '' },
    });
    expect((await run('job start', ['-detach', 'web'])).out).toBe(`Job start successful\nEvaluation ID: ${EVAL_ID}\n`);
    expect(requests.at(-1)?.body).toMatchObject({ ...registered, Submission });
  });

  test('refuses a job that runs', async () => {
    const { run } = await start();
    expect(await run('job start', ['web'])).toEqual({ code: 1, out: '', error: 'Job "web" has not been stopped\n' });
  });
});

describe('job scale, job eval', () => {
  const written = { EvalID: EVAL_ID, JobModifyIndex: 9, Warnings: '' };

  test('scales the only group if none is named', async () => {
    const { run, requests } = await start({ 'PUT /v1/job/web/scale': written });
    expect((await run('job scale', ['-detach', 'web', '5'])).out).toBe(
      `Job scale successful\nEvaluation ID: ${EVAL_ID}\n`,
    );
    expect((await run('job scale', ['-detach', 'web', 'app', '0'])).code).toBe(0);
    expect(requests.filter(({ method }) => method === 'PUT').map(({ body }) => body)).toMatchObject([
      { Count: 5, Target: { Group: 'app', Job: 'web', Namespace: 'default' } },
      { Count: 0, Target: { Group: 'app' } },
    ]);
  });

  test.each([
    [['web', 'many'], 'The count must be an integer of at least 0, got "many"'],
    [['web', 'app', '-1'], 'The count must be an integer of at least 0, got "-1"'],
    [['web'], 'This command takes two or three arguments'],
    [['web', '5'], 'Group name required: job "web" has the groups "a", "b"'],
  ])('refuses %j', async (args, reason) => {
    const { run } = await start({ 'GET /v1/job/web': jobOf('web', { TaskGroups: [{ Name: 'a' }, { Name: 'b' }] }) });
    const { code, error } = await run('job scale', args);
    expect(error).toContain(reason);
    expect(code).toBe(1);
  });

  test('forces rescheduling and follows the evaluation', async () => {
    const { run, requests } = await start({
      'PUT /v1/job/web/evaluate': written,
      [`GET /v1/evaluation/${EVAL_ID}`]: evalOf(),
      [`GET /v1/evaluation/${EVAL_ID}/allocations`]: null,
    });
    const { out, code } = await run('job eval', ['-force-reschedule', 'web']);
    expect(out).toContain('finished with status "complete"');
    expect(code).toBe(0);
    expect(requests[1]?.body).toEqual({ JobID: 'web', EvalOptions: { ForceReschedule: true } });
  });
});

describe('job inspect, history and allocs', () => {
  const versions = {
    Versions: [jobOf('web'), jobOf('web', { Version: 0, TaskGroups: [{ Name: 'app', Count: 1, Tasks: [] }] })],
  };

  test('inspect prints the job as JSON or its source', async () => {
    const { run } = await start({
      'GET /v1/job/web/versions': versions,
      'GET /v1/job/web/submission': ({ query }) => ({ body: { Source: `# version ${query['version']}` } }),
    });
    expect(JSON.parse((await run('job inspect', ['web'])).out)).toEqual({ Job: jobOf('web') });
    expect((await run('job inspect', ['-version=0', '-t', '{{.Version}}', 'web'])).out).toBe('0\n');
    expect((await run('job inspect', ['-hcl', 'web'])).out).toBe('# version 1\n');
    expect(JSON.parse((await run('job inspect', ['-json', 'web'])).out)).toEqual(jobOf('web'));
    expect(await run('job inspect', ['-version=7', 'web'])).toEqual({
      code: 1,
      out: '',
      error: 'Error inspecting job: job "web" with version 7 couldn\'t be found\n',
    });
  });

  test('inspect prints a command that registers the job with the same variables, safely quoted', async () => {
    const Source = [
      'variable "n" {}',
      'variable "names" {\n  type = list(string)\n}',
      'variable "motd" {\n  type = string\n}',
      'job "web" {}',
      '',
    ].join('\n');
    const { run } = await start({
      'GET /v1/job/web/submission': {
        Source,
        Format: 'hcl2',
        VariableFlags: { n: '3', other: 'of the environment' },
        Variables: 'names = ["a"]\nmotd = "$(rm web)"\n\nnames = ["b"]\n',
      },
    });
    expect(await run('job inspect', ['-hcl', '-with-vars', 'web'])).toEqual({
      code: 0,
      out: Source,
      error:
        '\nTo run this job as originally submitted:\n\n' +
        'steppe job inspect -namespace=default -hcl web | ' +
        `steppe job run -namespace=default '-var=names=["b"]' '-var=motd=$(rm web)' -var=n=3 -\n`,
    });
  });

  test('inspect reports a job that was registered without its source', async () => {
    const { run } = await start();
    expect(await run('job inspect', ['-hcl', 'web'])).toMatchObject({
      code: 1,
      error: 'Error inspecting job: job "web" with version 1 was registered without its source\n',
    });
  });

  test.each([
    [['-hcl', '-json'], 'can only use one of -hcl or -json'],
    [['-hcl', '-t={{.ID}}'], 'can only use one of -hcl or -t'],
    [['-with-vars'], 'can only use -with-vars with -hcl'],
  ])('inspect refuses %j', async (flags, problem) => {
    const { run } = await start();
    const { code, error } = await run('job inspect', [...flags, 'web']);
    expect([code, error.split('\n')[0]]).toEqual([1, problem]);
  });

  test('history lists versions and their changes', async () => {
    const { run } = await start({ 'GET /v1/job/web/versions': versions });
    expect((await run('job history', ['web'])).out).toBe(
      'Version     = 1\nStable      = false\nSubmit Date = 2026-01-02T03:04:05Z\n\n' +
        'Version     = 0\nStable      = false\nSubmit Date = 2026-01-02T03:04:05Z\n',
    );
    const { out } = await run('job history', ['-p', '-version=1', 'web']);
    expect(out).toMatch(/\nDiff {8}= \n\+\/- Job: "web"\n\+\/- Task Group: "app"\n {2}\+\/- Count: "1" => "2"/);
    expect(out).toMatch(/\n {2}\+ +Task: "server"/);
    const sameVersion = await run('job history', ['-p', '-diff-version=0', '-version=0', 'web']);
    expect(sameVersion.out).toMatch(/\nSubmit Date = \S+\n$/);
    expect((await run('job history', ['-diff-version=0', 'web'])).error).toContain('can only be used with -p');
    expect((await run('job history', ['-p', '-diff-tag=gold', 'web'])).error).toBe('tag "gold" not found\n');
    expect(JSON.parse((await run('job history', ['-json', 'web'])).out)).toHaveLength(2);
    expect((await run('job history', ['-full', '-version=0', 'web'])).out).toContain('"Version": 0');
    expect((await run('job history', ['-version=5', 'web'])).error).toBe('Job version 5 not found\n');
  });

  test('allocs lists allocations, with full ids if -verbose is set', async () => {
    const { run } = await start({ 'GET /v1/job/web/allocations': [allocOf()] });
    expect((await run('job allocs', ['web'])).out).toMatch(
      /\n5b1c0d9a +fb2170a8 +app +1 +run +running +1h1m ago +2h ago\n$/,
    );
    expect((await run('job allocs', ['-verbose', 'web'])).out).toMatch(
      /\n[0-9a-f-]{36} +[0-9a-f-]{36} +[0-9a-f-]{36} +alder /,
    );
  });
});

test('job scaling-events lists the events of all groups, newest first', async () => {
  const event = {
    Error: false,
    Message: '',
    Meta: null,
    EvalID: EVAL_ID,
    Time: Date.parse('2026-01-02T03:04:05Z') * 1e6,
  };
  const app = [
    { ...event, Count: null, PreviousCount: 3, Error: true, Message: 'no room', EvalID: null, CreateIndex: 9 },
    { ...event, Count: 3, PreviousCount: 1, CreateIndex: 5 },
  ];
  const TaskGroups = {
    app: { Desired: 3, Events: app },
    db: { Desired: 1, Events: [{ ...event, Count: 1, PreviousCount: 2, CreateIndex: 7 }] },
    idle: { Desired: 1, Events: null },
  };
  const { run } = await start({ 'GET /v1/job/web/scale': { JobID: 'web', TaskGroups } });
  expect((await run('job scaling-events', ['web'])).out).toBe(
    [
      'Task Group  Count  PrevCount  Date',
      'app                3          2026-01-02T03:04:05Z',
      'db          1      2          2026-01-02T03:04:05Z',
      'app         3      1          2026-01-02T03:04:05Z',
      '',
    ].join('\n'),
  );
  const { out } = await run('job scaling-events', ['-verbose', 'web']);
  expect(out).toMatch(/^Task Group +Count +PrevCount +Error +Message +Eval ID +Date\napp +3 +true +no room +2026/);
  expect(out).toContain(EVAL_ID);
  expect(JSON.parse((await run('job scaling-events', ['-json', 'web'])).out)).toEqual(TaskGroups);
  await agent?.stop();
  const none = await start({ 'GET /v1/job/web/scale': { JobID: 'web', TaskGroups: { idle: { Events: null } } } });
  expect((await none.run('job scaling-events', ['web'])).out).toBe('No events found\n');
});
