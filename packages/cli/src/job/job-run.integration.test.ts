import { afterEach, describe, expect, test } from '@jest/globals';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const EVAL = '26cfc69e-1111-4111-8111-000000000001';
const NEXT = '26cfc69e-2222-4222-8222-000000000002';
const ALLOC = '5b1c0d9a-3333-4333-8333-000000000003';
const NODE = 'fb2170a8-4444-4444-8444-000000000004';
const HCL = `job "web" {
  group "app" {
    count = 2
    task "server" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
`;

let agent: ScriptedAgent | undefined;
const start = async (script: Script): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent({
    'PUT /v1/jobs': { EvalID: EVAL, JobModifyIndex: 7, Warnings: '' },
    [`GET /v1/evaluation/${EVAL}/allocations`]: [],
    ...script,
  });
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

const evaluation = (changes: object = {}) => ({
  ID: EVAL,
  Type: 'service',
  Priority: 50,
  TriggeredBy: 'job-register',
  JobID: 'web',
  Status: 'complete',
  CreateIndex: 8,
  ...changes,
});
/** Output with all times replaced by `T`. */
const timeless = (text: string): string => text.replaceAll(/\d{4}-\d\d-\d\dT[\d:]+Z/g, 'T');

describe('job run', () => {
  test('-output prints the job without sending requests', async () => {
    const { code, out } = await runInMemory(['job', 'run', '-output', '-'], HCL);
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      Job: { ID: 'web', TaskGroups: [{ Name: 'app', Count: 2, Tasks: [{ Name: 'server', Driver: 'raw_exec' }] }] },
    });
    const again = await runInMemory(['job', 'run', '-output', '-'], out);
    expect(again).toEqual({ code: 0, out, error: '' });
  });

  test('-detach registers the job with its source and prints the evaluation id', async () => {
    const { run, requests } = await start({});
    const result = await run(
      'job run',
      ['-detach', '-check-index=3', '-eval-priority=70', '-preserve-counts', '-'],
      HCL,
    );
    expect(result).toEqual({ code: 0, out: `Job registration successful\nEvaluation ID: ${EVAL}\n`, error: '' });
    expect(requests).toHaveLength(1);
    expect(requests[0]).toMatchObject({
      method: 'PUT',
      path: '/v1/jobs',
      body: {
        Job: { ID: 'web' },
        Submission: { Source: HCL, Format: 'hcl2' },
        EnforceIndex: true,
        JobModifyIndex: 3,
        PreserveCounts: true,
        EvalPriority: 70,
      },
    });
  });

  test('accepts JSON jobs with and without a Job wrapper, and sends known fields only', async () => {
    const { run, requests } = await start({});
    const job = { ID: 'api', TaskGroups: null, Priority: 70 };
    await run('job run', ['-detach', '-'], JSON.stringify({ Job: job }));
    await run('job run', ['-detach', '-json', '-'], JSON.stringify(job));
    for (const { body } of requests) expect(body).toMatchObject({ Job: job, Submission: { Format: 'json' } });
    expect(requests).toHaveLength(2);
  });

  test('follows the evaluation with blocking queries until it has finished', async () => {
    let asked = 0;
    const { run, seen } = await start({
      [`GET /v1/evaluation/${EVAL}`]: () => {
        asked += 1;
        return { index: 10 + asked, body: evaluation({ Status: asked < 2 ? 'pending' : 'complete' }) };
      },
      [`GET /v1/evaluation/${EVAL}/allocations`]: [
        { ID: ALLOC, NodeID: NODE, TaskGroup: 'app', DesiredStatus: 'run', ClientStatus: 'pending', CreateIndex: 9 },
        { ID: NEXT, NodeID: NODE, TaskGroup: 'app', DesiredStatus: 'run', ClientStatus: 'running', CreateIndex: 5 },
        { ID: EVAL, NodeID: NODE, TaskGroup: 'app', DesiredStatus: 'stop', ClientStatus: 'running', CreateIndex: 5 },
      ],
    });
    const { code, out } = await run('job run', ['-'], HCL);
    expect(timeless(out)).toBe(
      [
        '==> T: Monitoring evaluation "26cfc69e"',
        '    T: Evaluation triggered by job "web"',
        '    T: Allocation "5b1c0d9a" created: node "fb2170a8", group "app"',
        '    T: Allocation "26cfc69e" modified: node "fb2170a8", group "app"',
        '    T: Allocation "26cfc69e" marked to stop: node "fb2170a8", group "app"',
        '    T: Evaluation status changed: "pending" -> "complete"',
        '==> T: Evaluation "26cfc69e" finished with status "complete"',
        '',
      ].join('\n'),
    );
    expect(code).toBe(0);
    expect(seen().slice(1)).toEqual([
      `GET /v1/evaluation/${EVAL}?related=true`,
      `GET /v1/evaluation/${EVAL}?related=true&index=11`,
      `GET /v1/evaluation/${EVAL}/allocations`,
    ]);
  });

  test('explains placement failures and exits with 2', async () => {
    const { run } = await start({
      [`GET /v1/evaluation/${EVAL}`]: evaluation({
        BlockedEval: NEXT,
        FailedTGAllocs: {
          app: {
            NodesEvaluated: 3,
            NodesFiltered: 2,
            ConstraintFiltered: { '${attr.kernel.name} = windows': 2 },
            NodesExhausted: 1,
            DimensionExhausted: { memory: 1 },
            CoalescedFailures: 1,
          },
          lost: { NodesInPool: 0, NodePool: 'gpu', NodesAvailable: { dc1: 0 } },
        },
      }),
    });
    const { code, out } = await run('job run', ['-'], HCL);
    expect(timeless(out).split('\n').slice(3)).toEqual([
      '==> T: Evaluation "26cfc69e" finished with status "complete" but failed to place all allocations:',
      '    Task Group "app" (failed to place 2 allocations):',
      '      * Constraint "${attr.kernel.name} = windows": 2 nodes excluded by filter',
      '      * Resources exhausted on 1 nodes',
      '      * Dimension "memory" exhausted on 1 nodes',
      '',
      '    Task Group "lost" (failed to place 1 allocation):',
      '      * No nodes were eligible for evaluation',
      '      * No nodes in node pool "gpu"',
      '      * No nodes are available in datacenter "dc1"',
      '    Evaluation "26cfc69e" waiting for additional capacity to place remainder',
      '',
    ]);
    expect(code).toBe(2);
  });

  test('continues with the follow-up of a failed evaluation', async () => {
    const { run } = await start({
      [`GET /v1/evaluation/${EVAL}`]: evaluation({
        Status: 'failed',
        StatusDescription: 'evaluation reached delivery limit (3)',
        NextEval: NEXT,
      }),
      [`GET /v1/evaluation/${NEXT}`]: { ...evaluation(), ID: NEXT, TriggeredBy: 'failed-follow-up' },
      [`GET /v1/evaluation/${NEXT}/allocations`]: [],
    });
    const { code, out } = await run('job run', ['-verbose', '-'], HCL);
    expect(timeless(out)).toContain(
      `finished with status "failed": evaluation reached delivery limit (3)\n==> T: Monitoring next evaluation "${NEXT}" in 0s\n==> T: Monitoring evaluation "${NEXT}"\n`,
    );
    expect(code).toBe(0);
  });

  test('retries after a server error, but not after a refusal', async () => {
    let asked = 0;
    const { run } = await start({
      [`GET /v1/evaluation/${EVAL}`]: () => {
        asked += 1;
        return asked === 1 ? { status: 500, body: 'No cluster leader' } : { body: evaluation() };
      },
    });
    expect((await run('job run', ['-'], HCL)).code).toBe(0);
    await agent?.stop();
    const other = await start({ [`GET /v1/evaluation/${EVAL}`]: () => ({ status: 403, body: 'Permission denied' }) });
    expect(await other.run('job run', ['-'], HCL)).toMatchObject({
      code: 1,
      error: 'Unexpected response code: 403 (Permission denied)\n',
    });
  });

  test.each([
    [[], '', 'This command takes one argument: <path>'],
    [['/no/such/job.hcl'], '', 'Error reading /no/such/job.hcl: no such file or directory'],
    [['http://127.0.0.1/job.hcl'], '', 'Jobs are read from files: download http://127.0.0.1/job.hcl first.\n'],
    [['-', '-detach'], HCL, 'Flags go before the arguments: -detach must come before -\n'],
    [
      ['-var-file=http://127.0.0.1/names.hcl', '-'],
      HCL,
      'unable to parse var file: http://127.0.0.1/names.hcl: this is a URL, but only files can be read',
    ],
    [['-'], 'job "x" {\u0000', 'line 1, column 10 is a zero byte'],
    [
      ['-'],
      'job "x" {\n  periodc { }\n}',
      'stdin:2,3-10: Unsupported block type; Blocks of type "periodc" are not expected',
    ],
    [['-'], '{', 'Error getting job struct: Error parsing job file from -:\nstdin:1,2-2: Unclosed object'],
    [['-json', '-'], '[1]', 'Failed to parse JSON job: Job must be an object, got [1]'],
    [['-json', '-var=a=1', '-'], '{}', 'Invalid job options: cannot use variables with JSON files.'],
    [['-'], '{"Job":{}}', 'the job has no ID'],
    [['-json', '-'], HCL, 'Error getting job struct: Failed to parse JSON job: '],
    [['-check-index=-1', '-'], HCL, '-check-index must not be negative, got -1'],
  ])('refuses %j with input %j', async (args, input, reason) => {
    const { code, error } = await runInMemory(['job', 'run', ...args], input);
    expect(error).toContain(reason);
    expect(code).toBe(1);
  });

  test('ignores a variable without a value, with a warning', async () => {
    const { run } = await start({});
    expect(await run('job run', ['-detach', '-var', 'greeting', '-'], HCL)).toMatchObject({
      code: 0,
      error: '-var greeting is ignored because it has no value: use -var NAME=VALUE\n',
    });
  });

  test('prints the error texts of servers', async () => {
    const { run } = await start({
      'PUT /v1/jobs': () => ({ status: 500, body: 'Enforcing job modify index 0: job already exists' }),
    });
    expect(await run('job run', ['-check-index=0', '-'], HCL)).toEqual({
      code: 1,
      out: '',
      error: 'Enforcing job modify index 0: job already exists\nJob not updated\n',
    });
    await agent?.stop();
    const other = await start({ 'PUT /v1/jobs': () => ({ status: 403, body: 'Permission denied' }) });
    expect(await other.run('job run', ['-'], HCL)).toEqual({
      code: 1,
      out: '',
      error: 'Error submitting job: Unexpected response code: 403 (Permission denied)\n',
    });
  });

  test('region and namespace of the job take precedence over flags', async () => {
    const { run, seen } = await start({});
    const flags = ['-detach', '-region=europe', '-namespace=default'];
    await run('job run', [...flags, '-'], HCL.replace('{', '{\n  region = "asia"\n  namespace = "team"'));
    await run('job run', [...flags, '-'], HCL);
    expect(seen()).toEqual(['PUT /v1/jobs?region=asia&namespace=team', 'PUT /v1/jobs?region=europe&namespace=default']);
  });

  test('sends the other flags to the servers, except -ui, which opens the page of the job', async () => {
    const { run, requests, address } = await start({});
    const flags = ['-preserve-resources', '-policy-override', '-consul-namespace=c', '-vault-namespace=v', '-ui'];
    const placed = HCL.replace('{', '{\n  region = "asia"\n  namespace = "team"');
    expect(await run('job run', ['-detach', ...flags, '-'], placed)).toMatchObject({
      code: 0,
      error: '',
      pages: [`${address}/ui/jobs/web%40team?region=asia`],
    });
    expect(requests[0]?.body).toMatchObject({
      Job: { ConsulNamespace: 'c', VaultNamespace: 'v' },
      PreserveResources: true,
      PolicyOverride: true,
    });
  });
});
