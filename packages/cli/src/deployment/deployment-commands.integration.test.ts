import { afterEach, describe, expect, test } from '@jest/globals';
import { DEPLOYMENT_ID, deploymentOf, groupStateOf, successfulDeployment } from '../testing/deployment-shapes.js';
import { allocOf, EVAL_ID, evalOf, jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const OLDER_ID = 'd2000000-5555-4555-8555-000000000006';
const OLDER = successfulDeployment({ ID: OLDER_ID, JobVersion: 0, CreateIndex: 9 });
const SHORT_ID = 'd1a7c0de';

let agent: ScriptedAgent | undefined;
const start = async (script: Script = {}): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent({
    'GET /v1/deployments': ({ query }) => ({
      body: [OLDER, deploymentOf()].filter(({ ID }) => ID.startsWith(query['prefix'] ?? '')),
    }),
    'GET /v1/jobs': ({ query }) => ({
      body: [jobStubOf('web')].filter(({ ID }) => ID.startsWith(query['prefix'] ?? '')),
    }),
    ...script,
  });
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

/** Replies with each body in turn, then repeats the last one. */
const inTurn = (...bodies: readonly object[]) => {
  let at = 0;
  return () => {
    const body = bodies[Math.min(at, bodies.length - 1)];
    at += 1;
    return { index: 10 + at, body };
  };
};

/** Output with the current time replaced by `T`. */
const timeless = (text: string): string => text.replaceAll(/^((?:==>| {4})? ?)\d{4}-\d\d-\d\dT[\d:]+Z/gm, '$1T');

const LIST = [
  'ID        Job ID  Job Version  Status      Description',
  'd1a7c0de  web     1            running     Deployment is running',
  'd2000000  web     0            successful  Deployment completed successfully',
  '',
].join('\n');

/** The printed state of a deployment without canaries. */
const stateText = (status: string, description: string, healthy: number): string =>
  [
    'ID          = d1a7c0de',
    'Job ID      = web',
    'Job Version = 1',
    `Status      = ${status}`,
    `Description = ${description}`,
    '',
    'Deployed',
    'Task Group  Desired  Placed  Healthy  Unhealthy  Progress Deadline',
    `app         2        2       ${healthy}        0          2026-01-02T03:14:05Z`,
    '',
  ].join('\n');

describe('deployment list and status', () => {
  test('lists deployments, newest first', async () => {
    const { run, seen } = await start();
    expect((await run('deployment list')).out).toBe(LIST);
    expect((await run('deployment status')).out).toBe(LIST);
    expect((await run('deployment list', ['-verbose', '-filter=JobVersion == 1'])).out).toContain(
      `\n${DEPLOYMENT_ID}  web`,
    );
    expect(seen().at(-1)).toBe('GET /v1/deployments?filter=JobVersion+%3D%3D+1');
    expect((await run('deployment list', ['-namespace=*'])).out).toMatch(/^ID +Namespace +Job ID/);
    expect((await run('deployment list', ['-t', '{{len .}}'])).out).toBe('2\n');
  });

  test('reports that there are none', async () => {
    const { run } = await start({ 'GET /v1/deployments': [] });
    expect(await run('deployment list')).toEqual({ code: 0, out: 'No deployments found\n', error: '' });
  });

  test('shows one deployment; columns appear only if a group uses them', async () => {
    const { run } = await start();
    expect((await run('deployment status', [SHORT_ID])).out).toBe(stateText('running', 'Deployment is running', 0));
    expect((await run('deployment status', ['-json', SHORT_ID.slice(0, 3)])).out).toContain(`"ID": "${DEPLOYMENT_ID}"`);
    await agent?.stop();
    const TaskGroups = {
      web: groupStateOf({ DesiredCanaries: 1, AutoRevert: true }),
      db: groupStateOf({ ProgressDeadline: 0, RequireProgressBy: null }),
    };
    const other = await start({ 'GET /v1/deployments': [deploymentOf({ TaskGroups })] });
    expect((await other.run('deployment status', ['-verbose', SHORT_ID])).out.split('\n').slice(-5)).toEqual([
      'Deployed',
      'Task Group  Auto Revert  Promoted  Desired  Canaries  Placed  Healthy  Unhealthy  Progress Deadline',
      'db          false        N/A       2        0         2       0        0          N/A',
      'web         true         false     2        1         2       0        0          2026-01-02T03:14:05Z',
      '',
    ]);
  });

  test.each([
    [['00000000'], 'Error retrieving deployment: Deployment ID "00000000" matched no deployments\n'],
    [['a'], 'Error retrieving deployment: Identifier must contain at least two characters.\n'],
    [['-monitor', '-json', SHORT_ID], "The monitor flag cannot be used with the '-json' or '-t' flags\n"],
    [['-monitor', '-wait=soon', SHORT_ID], '-wait must be a positive duration such as 30m, got soon\n'],
  ])('refuses %j', async (args, problem) => {
    const { run } = await start();
    const { code, error } = await run('deployment status', args);
    expect([code, error.startsWith(problem)]).toEqual([1, true]);
  });

  test('lists the deployments that an ambiguous prefix matches', async () => {
    const ids = ['d1a7c0de-5555-4555-8555-000000000005', 'd1a7ffff-5555-4555-8555-000000000005'];
    const { run } = await start({ 'GET /v1/deployments': ids.map((ID) => deploymentOf({ ID })) });
    const { code, error } = await run('deployment status', ['d1a7']);
    expect(error).toMatch(/^Error retrieving deployment: Prefix matched multiple deployments\n\nID +Job ID/);
    for (const id of ids) expect(error).toContain(id);
    expect(code).toBe(1);
  });
});

describe('following a deployment', () => {
  const CHANGES = [deploymentOf(), deploymentOf({}, { HealthyAllocs: 1 }), successfulDeployment()];

  test('appends each state to a file until the last one', async () => {
    const { run, seen } = await start({ [`GET /v1/deployment/${DEPLOYMENT_ID}`]: inTurn(...CHANGES) });
    const { code, out } = await run('deployment status', ['-monitor', '-wait=1s', SHORT_ID]);
    expect(timeless(out)).toBe(
      [
        'T: Monitoring deployment "d1a7c0de"\n',
        `T\n${stateText('running', 'Deployment is running', 0)}`,
        `T\n${stateText('running', 'Deployment is running', 1)}`,
        `T\n${stateText('successful', 'Deployment completed successfully', 2)}`,
      ].join('\n'),
    );
    expect(code).toBe(0);
    const path = `GET /v1/deployment/${DEPLOYMENT_ID}?namespace=default`;
    expect(seen().slice(1)).toEqual([
      path,
      `${path}&stale=true&wait=1s&index=11`,
      `${path}&stale=true&wait=1s&index=12`,
    ]);
  });

  test('redraws the state in a terminal, and marks the end', async () => {
    const { run } = await start({ [`GET /v1/deployment/${DEPLOYMENT_ID}`]: inTurn(...CHANGES) });
    const { out } = await run('deployment status', ['-monitor', SHORT_ID], '', { isTerminal: true });
    expect(out).toMatch(/ {2}⠋ Deployment "d1a7c0de" in progress\.\.\.\n/);
    // Moves up over the twelve lines of the former state.
    const last = out.slice(out.lastIndexOf('\u001b[12A')).replaceAll('\u001b', 'ESC');
    expect(last).toMatch(/^ESC\[12A\rESC\[JESC\[\?7l {2}✓ Deployment "d1a7c0de" successful\n[^]*\nESC\[\?7h$/);
  });

  test('includes the allocations with -verbose', async () => {
    const { run } = await start({
      [`GET /v1/deployment/${DEPLOYMENT_ID}`]: successfulDeployment(),
      [`GET /v1/deployment/allocations/${DEPLOYMENT_ID}`]: [allocOf()],
    });
    const { out } = await run('deployment status', ['-monitor', '-verbose', SHORT_ID]);
    expect(out).toMatch(/\n\nAllocations\nID +Eval ID [^]*\n5b1c0d9a-3333-/);
  });

  test('a failed read ends it', async () => {
    const { run, requests } = await start({
      [`GET /v1/deployment/${DEPLOYMENT_ID}`]: () => ({ status: 500, body: 'No cluster leader' }),
    });
    const { code, error } = await run('deployment status', ['-monitor', SHORT_ID]);
    expect(error).toBe('Unexpected response code: 500 (No cluster leader)\n');
    expect([code, requests.length]).toEqual([1, 2]);
  });
});

describe('changing a deployment', () => {
  const written = (changes: object = {}) => ({ EvalID: EVAL_ID, RevertedJobVersion: null, ...changes });
  const change = (operation: string) => `PUT /v1/deployment/${operation}/${DEPLOYMENT_ID}`;

  test.each([
    ['pause', [], 'pause', { Pause: true }, { EvalID: '' }, `Deployment "${DEPLOYMENT_ID}" paused\n`],
    [
      'resume',
      ['-detach'],
      'pause',
      { Pause: false },
      {},
      `Deployment "${DEPLOYMENT_ID}" resumed\nEvaluation ID: ${EVAL_ID}\n`,
    ],
    ['unblock', [], 'unblock', {}, { EvalID: '' }, `Deployment "${DEPLOYMENT_ID}" unblocked\n`],
    ['fail', ['-detach'], 'fail', {}, {}, `Deployment "${DEPLOYMENT_ID}" failed\nEvaluation ID: ${EVAL_ID}\n`],
    [
      'fail',
      ['-detach'],
      'fail',
      {},
      { RevertedJobVersion: 0 },
      `Deployment "${DEPLOYMENT_ID}" failed. Auto-reverted to job version 0.\nEvaluation ID: ${EVAL_ID}\n`,
    ],
    ['promote', ['-detach'], 'promote', { All: true }, {}, `Evaluation ID: ${EVAL_ID}\n`],
    [
      'promote',
      ['-detach', '-group=a', '-group=b'],
      'promote',
      { Groups: ['a', 'b'] },
      {},
      `Evaluation ID: ${EVAL_ID}\n`,
    ],
  ])('%s %j', async (command, flags, operation, body, reply, text) => {
    const { run, requests } = await start({ [change(operation)]: written(reply) });
    expect(await run(`deployment ${command}`, [...flags, SHORT_ID])).toEqual({ code: 0, out: text, error: '' });
    expect(requests.at(-1)).toMatchObject({
      query: { namespace: 'default' },
      body: operation === 'fail' ? undefined : { DeploymentID: DEPLOYMENT_ID, ...body },
    });
  });

  test.each([
    ['promote', 'promote', 'Error promoting deployment: '],
    ['pause', 'pause', 'Error pausing deployment: '],
    ['resume', 'pause', 'Error resuming deployment: '],
    ['unblock', 'unblock', 'Error unblocking deployment: '],
    ['fail', 'fail', 'Error failing deployment: '],
  ])('%s prints the reason of a refusal', async (command, operation, start_) => {
    const problem = `can't ${command} terminal deployment`;
    const { run } = await start({ [change(operation)]: () => ({ status: 400, body: problem }) });
    expect(await run(`deployment ${command}`, [SHORT_ID])).toEqual({
      code: 1,
      out: '',
      error: `${start_}Unexpected response code: 400 (${problem})\n`,
    });
  });

  test('promote follows the evaluation and then the deployment', async () => {
    const { run } = await start({
      [change('promote')]: written(),
      [`GET /v1/evaluation/${EVAL_ID}`]: evalOf({ DeploymentID: DEPLOYMENT_ID }),
      [`GET /v1/evaluation/${EVAL_ID}/allocations`]: [],
      [`GET /v1/deployment/${DEPLOYMENT_ID}`]: successfulDeployment(),
    });
    const { code, out } = await run('deployment promote', [SHORT_ID]);
    expect(timeless(out)).toBe(
      [
        '==> T: Monitoring evaluation "26cfc69e"',
        '    T: Evaluation triggered by job "web"',
        '    T: Evaluation within deployment: "d1a7c0de"',
        '    T: Evaluation status changed: "pending" -> "complete"',
        '==> T: Evaluation "26cfc69e" finished with status "complete"',
        '==> T: Monitoring deployment "d1a7c0de"',
        '    ',
        `T\n${stateText('successful', 'Deployment completed successfully', 2)}`,
      ].join('\n'),
    );
    expect(code).toBe(0);
  });

  test('follows the deployment that an evaluation has begun, not the one that caused it', async () => {
    const { run } = await start({
      [change('fail')]: written(),
      [`GET /v1/evaluation/${EVAL_ID}`]: inTurn(
        evalOf({ Status: 'pending', DeploymentID: DEPLOYMENT_ID }),
        evalOf({ DeploymentID: OLDER_ID }),
      ),
      [`GET /v1/evaluation/${EVAL_ID}/allocations`]: [],
      [`GET /v1/deployment/${OLDER_ID}`]: OLDER,
    });
    const { code, out } = await run('deployment fail', [SHORT_ID]);
    expect(out.match(/Evaluation within deployment: .*/g)).toEqual(['Evaluation within deployment: "d1a7c0de"']);
    expect(out).toContain('Monitoring deployment "d2000000"\n');
    expect(code).toBe(0);
  });

  test.each([
    ['at once', 'Deployment marked as failed', 0],
    ['late', 'Deployment marked as failed - rolling back to job version 0', 1],
  ])(
    'a failure that brings back an older version %s ends after that, with exit code 1',
    async (_, StatusDescription, waits) => {
      const failed = deploymentOf({ Status: 'failed', StatusDescription }, { AutoRevert: true });
      const { run } = await start({
        [change('fail')]: written({ RevertedJobVersion: 0 }),
        [`GET /v1/evaluation/${EVAL_ID}`]: evalOf({ DeploymentID: DEPLOYMENT_ID }),
        [`GET /v1/evaluation/${EVAL_ID}/allocations`]: [],
        [`GET /v1/deployment/${DEPLOYMENT_ID}`]: failed,
        'GET /v1/job/web/deployment': inTurn(...Array.from({ length: waits }, () => failed), OLDER),
        [`GET /v1/deployment/${OLDER_ID}`]: OLDER,
      });
      const { code, out } = await run('deployment fail', [SHORT_ID]);
      expect(out).toMatch(/\nStatus +=.failed\n[^]*\n\n {4}\n\S+Z\nID +=.d2000000\n[^]*\nStatus +=.successful\n/);
      expect(code).toBe(1);
    },
  );
});

describe('job deployments and promote', () => {
  test('lists the deployments of a job, or shows the latest one', async () => {
    const { run, seen } = await start({
      'GET /v1/job/web/deployments': [OLDER, deploymentOf()],
      'GET /v1/job/web/deployment': deploymentOf(),
    });
    expect((await run('job deployments', ['web'])).out).toBe(LIST);
    expect(seen().at(-1)).toBe('GET /v1/job/web/deployments?namespace=default&all=false');
    expect((await run('job deployments', ['-latest', 'web'])).out).toBe(
      stateText('running', 'Deployment is running', 0),
    );
    expect((await run('job deployments', ['-all', '-t={{len .}}', 'web'])).out).toBe('2\n');
  });

  test('promotes the latest deployment', async () => {
    const { run, requests } = await start({
      'GET /v1/job/web/deployment': deploymentOf(),
      [`PUT /v1/deployment/promote/${DEPLOYMENT_ID}`]: { EvalID: EVAL_ID },
    });
    expect((await run('job promote', ['-detach', 'web'])).out).toBe(`Evaluation ID: ${EVAL_ID}\n`);
    expect(requests.at(-1)?.body).toEqual({ DeploymentID: DEPLOYMENT_ID, All: true });
    expect((await run('job promote', ['nosuch'])).error).toBe('No job(s) with prefix or ID "nosuch" found\n');
    await agent?.stop();
    const other = await start({ 'GET /v1/job/web/deployment': null });
    expect(await other.run('job promote', ['web'])).toEqual({
      code: 1,
      out: '',
      error: 'Job "web" has no deployment to promote\n',
    });
  });
});
