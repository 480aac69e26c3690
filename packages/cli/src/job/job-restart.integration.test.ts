import { afterEach, describe, expect, test } from '@jest/globals';
import { deploymentOf, successfulDeployment } from '../testing/deployment-shapes.js';
import { ALLOC_ID, allocOf, EVAL_ID, evalOf, jobOf, jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const OTHER_ID = '6c2d1e8b-3333-4333-8333-000000000004';
const NEXT_ID = '7d3e2f7c-3333-4333-8333-000000000005';
const running = { TaskStates: { server: {} } };
const ALLOCS = [
  allocOf(running),
  allocOf({ ID: OTHER_ID, TaskStates: { server: {}, log: {} } }),
  allocOf({ ID: NEXT_ID, DesiredStatus: 'stop', ClientStatus: 'complete' }),
];
const restartOf = (id: string): string => `PUT /v1/client/allocation/${id}/restart`;

let agent: ScriptedAgent | undefined;
const start = async (script: Script = {}): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent({
    'GET /v1/jobs': [jobStubOf('web')],
    'GET /v1/job/web': jobOf('web'),
    'GET /v1/job/web/allocations': ALLOCS,
    'GET /v1/job/web/deployments': [successfulDeployment()],
    [`GET /v1/allocation/${ALLOC_ID}`]: allocOf(),
    [restartOf(ALLOC_ID)]: {},
    [restartOf(OTHER_ID)]: {},
    ...script,
  });
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

const timeless = (text: string): string => text.replaceAll(/\d{4}-\d\d-\d\dT[\d:]+Z/g, 'T');

describe('in place', () => {
  test('restarts the running allocations in batches', async () => {
    const { run, requests } = await start();
    const { code, out } = await run('job restart', ['-yes', '-batch-size=60%', 'web']);
    expect(timeless(out)).toBe(
      [
        '==> T: Restarting 2 allocations',
        '==> T: Restarting 1st batch of 2 allocations',
        '    T: Restarting running tasks in allocation "5b1c0d9a" for group "app"',
        '    T: Restarting running tasks in allocation "6c2d1e8b" for group "app"',
        '==> T: Job restart finished',
        '',
        'Job restarted successfully!',
        '',
      ].join('\n'),
    );
    expect(code).toBe(0);
    const bodies = requests.filter(({ method }) => method === 'PUT').map(({ body }) => body);
    expect(bodies).toEqual([
      { TaskName: '', AllTasks: false },
      { TaskName: '', AllTasks: false },
    ]);
  });

  test('restarts only the chosen tasks', async () => {
    const { run, requests } = await start();
    const { out } = await run('job restart', ['-yes', '-task=log', '-group=app', '-verbose', 'web']);
    expect(timeless(out)).toContain(`Skipping allocation "${ALLOC_ID}": it has no such task\n`);
    expect(timeless(out)).toContain(`Restarting task "log" in allocation "${OTHER_ID}" for group "app"\n`);
    expect(requests.at(-1)?.body).toEqual({ TaskName: 'log', AllTasks: false });
    expect((await run('job restart', ['-yes', '-group=none', 'web'])).out).toBe('No allocations to restart\n');
  });

  test('restarts no other allocation after one has failed to come back, unless a wait is given', async () => {
    const { run, requests } = await start({ [`GET /v1/allocation/${ALLOC_ID}`]: allocOf({ ClientStatus: 'failed' }) });
    const { code, error } = await run('job restart', ['-on-error=fail', 'web']);
    expect([code, error]).toEqual([1, expect.stringContaining('allocation "5b1c0d9a": its status is "failed"')]);
    expect(requests.filter(({ method }) => method === 'PUT')).toHaveLength(1);
    expect((await run('job restart', ['-on-error=fail', '-batch-wait=0s', 'web'])).code).toBe(0);
  });

  test('leaves the allocations to a deployment', async () => {
    const { run, requests } = await start({ 'GET /v1/job/web/deployments': [deploymentOf()] });
    const { code, out, error } = await run('job restart', ['-yes', 'web']);
    expect(timeless(out)).toBe('==> T: Restarting 2 allocations\n==> T: Job restart finished with errors\n');
    expect(error).toBe('\n1 error occurred while restarting job:\n* Deployment "d1a7c0de" is "running"\n');
    expect(code).toBe(1);
    expect(requests.every(({ method }) => method === 'GET')).toBe(true);
  });
});

describe('questions and errors', () => {
  const boom: Script = { [restartOf(ALLOC_ID)]: () => ({ status: 500, body: 'boom' }) };
  const problem = 'Error restarting allocation "5b1c0d9a": Unexpected response code: 500 (boom)';
  const terminal = { isTerminal: true };

  test.each([
    ['-yes', '', 'Restarting running tasks in allocation "6c2d1e8b"', 'Job restart finished with errors'],
    ['-on-error=fail', '', 'Stopping job restart due to error', 'Job restart finished with errors'],
    ['-on-error=ask', 'y\n', 'Restarting running tasks in allocation "6c2d1e8b"', 'Job restart finished with errors'],
    ['-on-error=ask', 'n\n', 'Ignore the errors above', 'Job restart canceled'],
    ['-on-error=ask', '', 'Ignore the errors above', 'Job restart canceled'],
  ])('after an error with %s and the answer %j', async (flag, input, then, end) => {
    const { run } = await start(boom);
    const { code, out, error } = await run('job restart', [flag, 'web'], input, terminal);
    expect(out).toContain(then);
    expect(out.trimEnd().endsWith(end)).toBe(true);
    expect(error).toBe(`\n1 error occurred while restarting job:\n* ${problem}\n`);
    expect(code).toBe(1);
  });

  test.each([
    ['\n', 2, 'Job restarted successfully!'],
    ['soon\ny\n', 2, 'Job restarted successfully!'],
    ['0s\n', 2, 'Job restarted successfully!'],
    ['n\n', 1, 'Job restart canceled'],
  ])('-batch-wait=ask with the answer %j', async (input, restarts, end) => {
    const { run, requests } = await start();
    const { code, out } = await run('job restart', ['-batch-wait=ask', 'web'], input, terminal);
    expect(out.trimEnd().endsWith(end)).toBe(true);
    expect(out.includes('Invalid answer "soon"')).toBe(input.startsWith('soon'));
    expect(requests.filter(({ method }) => method === 'PUT')).toHaveLength(restarts);
    expect(code).toBe(0);
  });

  test.each([
    [['-task=a', '-all-tasks'], 'The -all-tasks option cannot be used with -task'],
    [['-task=a', '-reschedule'], 'The -reschedule option cannot be used with -task'],
    [['-yes', '-batch-size=x'], 'Invalid -batch-size value "x": batch size must be an integer or a percentage'],
    [['-yes', '-batch-size=0%'], 'Invalid -batch-size value "0%": number value must be greater than zero'],
    [['-yes', '-batch-wait=x'], 'Invalid -batch-wait value "x": time: invalid duration "x"'],
    [['-on-error=x'], 'Invalid -on-error value "x": valid options are "ask" and "fail"'],
    [[], 'Invalid -on-error value "ask": "ask" cannot be used when terminal is not interactive'],
  ])('refuses %j', async (flags, reason) => {
    const { run } = await start();
    const { code, error } = await run('job restart', [...flags, 'web']);
    expect(error).toBe(`${reason}\nFor additional help try 'steppe job restart -help'\n`);
    expect(code).toBe(1);
  });
});

describe('-reschedule', () => {
  const replacing: Script = {
    'GET /v1/job/web/allocations': [allocOf(running)],
    [`PUT /v1/allocation/${ALLOC_ID}/stop`]: { EvalID: EVAL_ID },
    [`GET /v1/evaluation/${EVAL_ID}`]: evalOf(),
    [`GET /v1/allocation/${ALLOC_ID}`]: allocOf({ DesiredStatus: 'stop', NextAllocation: NEXT_ID }),
    [`GET /v1/allocation/${NEXT_ID}`]: allocOf({ ID: NEXT_ID }),
  };

  test('waits until the replacement runs', async () => {
    const { run } = await start(replacing);
    const { code, out } = await run('job restart', ['-yes', '-reschedule', 'web']);
    expect(timeless(out).split('\n').slice(0, 5)).toEqual([
      '==> T: Restarting 1 allocation',
      '    T: Rescheduling allocation "5b1c0d9a" for group "app"',
      '    T: Allocation "5b1c0d9a" replaced by "7d3e2f7c", waiting for "7d3e2f7c" to start running',
      '    T: Allocation "7d3e2f7c" is "running"',
      '==> T: Job restart finished',
    ]);
    expect(code).toBe(0);
  });

  test('forces an evaluation of system jobs, and refuses sysbatch jobs', async () => {
    const { run, requests } = await start({
      ...replacing,
      'GET /v1/job/web': jobOf('web', { Type: 'system' }),
      'PUT /v1/job/web/evaluate': { EvalID: EVAL_ID },
    });
    expect((await run('job restart', ['-yes', '-reschedule', 'web'])).code).toBe(0);
    expect(requests.map(({ body }) => body)).toContainEqual({ JobID: 'web', EvalOptions: { ForceReschedule: true } });
    await agent?.stop();
    const other = await start({ 'GET /v1/job/web': jobOf('web', { Type: 'sysbatch' }) });
    expect((await other.run('job restart', ['-yes', '-reschedule', 'web'])).error).toBe(
      'Jobs of type "sysbatch" are not allowed to be rescheduled.\n',
    );
  });

  test('stops nothing further if there is no place for a replacement', async () => {
    const { run, requests } = await start({
      ...replacing,
      'GET /v1/job/web/allocations': ALLOCS,
      [`GET /v1/evaluation/${EVAL_ID}`]: evalOf({ FailedTGAllocs: { app: { NodesEvaluated: 0 } } }),
    });
    const { code, out, error } = await run('job restart', ['-yes', '-reschedule', 'web']);
    expect(out).toContain('Stopping job restart due to unrecoverable error\n');
    expect(error).toContain(
      '* Error restarting allocation "5b1c0d9a": Evaluation "26cfc69e" has placement failures for group "app":\n' +
        '  * No nodes were eligible for evaluation\n',
    );
    expect(requests.filter(({ method }) => method === 'PUT')).toHaveLength(1);
    expect(code).toBe(1);
  });
});
