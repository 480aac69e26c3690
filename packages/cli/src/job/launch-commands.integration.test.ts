import { afterEach, describe, expect, test } from '@jest/globals';
import { EVAL_ID, evalOf, jobOf, jobStubOf } from '../testing/job-shapes.js';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const LAUNCH_ID = 'nightly/periodic-1767225600';
const DISPATCH_ID = 'render/dispatch-1767225600-0a0b0c0d';
const STUBS = [
  jobStubOf('nightly', { Type: 'batch', Periodic: true }),
  jobStubOf(LAUNCH_ID, { Type: 'batch', ParentID: 'nightly', Status: 'dead' }),
  jobStubOf('render', { Type: 'batch', ParameterizedJob: true }),
  jobStubOf(DISPATCH_ID, { Type: 'batch', ParentID: 'render', Status: 'dead' }),
  jobStubOf(`${DISPATCH_ID}/periodic-1`, { Type: 'batch', ParentID: DISPATCH_ID }),
  jobStubOf('web'),
];
/** Once a year, so that the printed time changes rarely. */
const PERIODIC = { Enabled: true, Spec: '', Specs: ['0 0 1 1 *'], SpecType: 'cron', TimeZone: 'UTC' };
const PARAMETERS = { Payload: 'optional', MetaRequired: ['file'], MetaOptional: ['size'] };

/** API answer about a job that launches others. */
const parentOf = (id: string, changes: object, dead: number): Script => ({
  [`GET /v1/job/${id}`]: jobOf(id, { Type: 'batch', ...changes }),
  [`GET /v1/job/${id}/summary`]: { Summary: {}, Children: { Pending: 0, Running: 0, Dead: dead } },
  [`GET /v1/job/${id}/allocations`]: [],
  [`GET /v1/job/${id}/evaluations`]: [],
  [`GET /v1/job/${id}/deployment`]: null,
});

let agent: ScriptedAgent | undefined;
const start = async (script: Script = {}, stubs = STUBS): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent({
    'GET /v1/jobs': ({ query }) => ({ body: stubs.filter(({ ID }) => ID.startsWith(query['prefix'] ?? '')) }),
    ...script,
  });
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

/** Output with the next launch replaced by `T`. */
const timeless = (text: string): string => text.replaceAll(/\d{4}-01-01T00:00:00Z \(\S+ from now\)/g, 'T');

describe('job status', () => {
  test('marks jobs in the list that launch others', async () => {
    const { run } = await start();
    const { out } = await run('job status');
    expect(out).toMatch(/^ID .*\nnightly +batch\/periodic +50/);
    expect(out).toMatch(/\nrender +batch\/parameterized +50/);
  });

  test('shows the next launch and the former ones of a periodic job', async () => {
    const { run } = await start(parentOf('nightly', { Periodic: PERIODIC }, 1));
    expect(timeless((await run('job status', ['nightly'])).out)).toBe(
      [
        'ID                   = nightly',
        'Name                 = nightly',
        'Submit Date          = 2026-01-02T03:04:05Z',
        'Type                 = batch',
        'Priority             = 50',
        'Datacenters          = *',
        'Namespace            = default',
        'Node Pool            = default',
        'Status               = running',
        'Periodic             = true',
        'Parameterized        = false',
        'Next Periodic Launch = T',
        '',
        'Children Job Summary',
        'Pending  Running  Dead',
        '0        0        1',
        '',
        'Previously Launched Jobs',
        'ID                           Status',
        'nightly/periodic-1767225600  dead',
        '',
      ].join('\n'),
    );
  });

  test('shows the next launch with the clock of its time zone', async () => {
    const periodic = { ...PERIODIC, TimeZone: 'Asia/Tokyo' };
    const { run } = await start({ 'GET /v1/job/nightly': jobOf('nightly', { Periodic: periodic }) });
    const { out } = await run('job status', ['-short', 'nightly']);
    expect(out).toMatch(/\nNext Periodic Launch = \d{4}-01-01T00:00:00\+09:00 \(\S+ from now\)\n$/);
  });

  test('shows a periodic job that has been stopped, or was never launched', async () => {
    const job = parentOf('nightly', { Periodic: PERIODIC, Stop: true, Status: 'dead' }, 0);
    const { run } = await start(job, STUBS.slice(0, 1));
    const { out } = await run('job status', ['nightly']);
    expect(out).toMatch(/\nNext Periodic Launch = none \(job stopped\)\n/);
    expect(out).toMatch(/\n\nNo instances of periodic job found\n$/);
  });

  test('shows the parameters and the launches of a parameterized job', async () => {
    const { run } = await start(parentOf('render', { ParameterizedJob: PARAMETERS }, 1));
    expect((await run('job status', ['render'])).out).toMatch(
      new RegExp(
        [
          '\nPeriodic      = false',
          'Parameterized = true',
          '',
          'Parameterized Job',
          'Payload           = optional',
          'Required Metadata = file',
          'Optional Metadata = size',
          '',
          'Parameterized Job Summary',
          'Pending  Running  Dead',
          '0        0        1',
          '',
          'Dispatched Jobs',
          'ID                                   Status',
          `${DISPATCH_ID}  dead`,
          '$',
        ].join('\n'),
      ),
    );
    await agent?.stop();
    const fresh = await start(parentOf('render', { ParameterizedJob: PARAMETERS }, 0), [STUBS[2] as (typeof STUBS)[0]]);
    expect((await fresh.run('job status', ['render'])).out).toMatch(
      /\n\nNo dispatched instances of parameterized job found\n$/,
    );
  });

  test('shows a dispatched job as an ordinary one, with its token', async () => {
    const changes = { ParameterizedJob: PARAMETERS, Dispatched: true, DispatchIdempotencyToken: 't1' };
    const { run } = await start({ [`GET /v1/job/${DISPATCH_ID}`]: jobOf(DISPATCH_ID, changes) });
    const { out } = await run('job status', ['-short', DISPATCH_ID]);
    expect(out).toMatch(/\nParameterized     = false\nIdempotency Token = t1\n$/);
  });
});

describe('job run', () => {
  const HCL = 'type = "batch"\n  group "app" {\n    task "a" {\n      driver = "node"\n    }\n  }';
  const REGISTERED = { 'PUT /v1/jobs': { EvalID: '', JobModifyIndex: 7, Warnings: '' } };

  test.each([
    ['periodic { crons = ["0 0 1 1 *"] }', 'Job registration successful\nApproximate next launch time: T\n'],
    ['periodic {\n    crons = ["0 0 1 1 *"]\n    enabled = false\n  }', 'Job registration successful\n'],
    ['parameterized {}', 'Job registration successful\n'],
  ])('shows when a job with %s starts', async (block, text) => {
    const { run } = await start(REGISTERED);
    const { code, out } = await run('job run', ['-'], `job "nightly" {\n  ${block}\n  ${HCL}\n}\n`);
    expect([code, timeless(out)]).toEqual([0, text]);
  });
});

describe('job periodic force', () => {
  test('launches a periodic job, and finds no others', async () => {
    const { run } = await start({ 'PUT /v1/job/nightly/periodic/force': { EvalID: EVAL_ID } });
    expect((await run('job periodic force', ['-detach', 'night'])).out).toBe(
      `Force periodic successful\nEvaluation ID: ${EVAL_ID}\n`,
    );
    expect((await run('job periodic force', ['web'])).error).toBe('No periodic job(s) with prefix or ID "web" found\n');
  });
});

describe('job dispatch', () => {
  const DISPATCH = 'PUT /v1/job/render/dispatch';
  const dispatched = { DispatchedJobID: DISPATCH_ID, EvalID: EVAL_ID };

  test('sends metadata and a payload', async () => {
    const { run, requests } = await start({ [DISPATCH]: dispatched });
    const flags = ['-detach', '-meta=file=a=b', '-meta=size=', '-idempotency-token=t1', '-priority=70'];
    expect(await run('job dispatch', [...flags, '-id-prefix-template=x', 'render', '-'], 'some text')).toEqual({
      code: 0,
      out: `Dispatched Job ID = ${DISPATCH_ID}\nEvaluation ID     = 26cfc69e\n`,
      error: '',
    });
    expect(requests.at(-1)).toMatchObject({
      query: { idempotency_token: 't1' },
      body: {
        JobID: 'render',
        Payload: Buffer.from('some text').toString('base64'),
        Meta: { file: 'a=b', size: '' },
        IdPrefixTemplate: 'x',
        Priority: 70,
      },
    });
  });

  test('follows the evaluation', async () => {
    const { run } = await start({
      [DISPATCH]: dispatched,
      [`GET /v1/evaluation/${EVAL_ID}`]: evalOf({ JobID: DISPATCH_ID }),
      [`GET /v1/evaluation/${EVAL_ID}/allocations`]: [],
    });
    const { code, out } = await run('job dispatch', ['render']);
    expect(out).toMatch(/\nEvaluation ID +=.26cfc69e\n\n==> \S+ Monitoring evaluation "26cfc69e"\n[^]*"complete"\n$/);
    expect(code).toBe(0);
  });

  test.each([
    [0, 0],
    [1, 2],
  ])('-wait waits for the end of the job (%d failed: exit code %d)', async (Failed, exitCode) => {
    let asked = 0;
    const { run } = await start({
      [DISPATCH]: { ...dispatched, EvalID: '' },
      [`GET /v1/job/${DISPATCH_ID}`]: () => {
        asked += 1;
        return { index: 10 + asked, body: jobOf(DISPATCH_ID, { Status: asked < 3 ? 'running' : 'dead' }) };
      },
      [`GET /v1/job/${DISPATCH_ID}/summary`]: { Summary: { run: { Failed, Lost: 0 } } },
    });
    expect((await run('job dispatch', ['-wait', 'render'])).code).toBe(exitCode);
    expect(asked).toBe(3);
  });

  test('prints only the job if nothing had to be evaluated', async () => {
    const { run } = await start({ [DISPATCH]: { ...dispatched, EvalID: '' } });
    expect((await run('job dispatch', ['render'])).out).toBe(`Dispatched Job ID = ${DISPATCH_ID}\n`);
  });

  test.each([
    [['-meta=file', 'render'], 'Error parsing meta value: file\n'],
    [['web'], 'No parameterized job(s) with prefix or ID "web" found\n'],
    [['render'], 'Failed to dispatch job: Unexpected response code: 400 (Dispatch did not provide'],
    [['render', '/no/such/file'], 'Error reading /no/such/file: no such file or directory\n'],
  ])('refuses %j', async (args, problem) => {
    const { run } = await start({
      [DISPATCH]: () => ({ status: 400, body: 'Dispatch did not provide required meta keys: [file]' }),
    });
    const { code, error } = await run('job dispatch', args);
    expect([code, error.startsWith(problem)]).toEqual([1, true]);
  });

  test('needs the name of a job', async () => {
    expect((await runInMemory(['job', 'dispatch'])).error).toMatch(/^This command takes one or two arguments/);
  });
});
