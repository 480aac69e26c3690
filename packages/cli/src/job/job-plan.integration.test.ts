import { afterEach, describe, expect, test } from '@jest/globals';
import { evalOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

let agent: ScriptedAgent | undefined;
const start = async (script: Script): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent(script);
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

describe('job plan', () => {
  const HCL = 'job "web" {\n  group "app" {\n    task "server" {\n      driver = "raw_exec"\n    }\n  }\n}\n';
  const diff = {
    Type: 'Edited',
    ID: 'web',
    Fields: [{ Type: 'Edited', Name: 'Priority', Old: '50', New: '60', Annotations: null }],
    Objects: null,
    TaskGroups: [
      {
        Type: 'Edited',
        Name: 'app',
        Fields: [{ Type: 'Edited', Name: 'Count', Old: '1', New: '3', Annotations: ['forces create'] }],
        Objects: null,
        Updates: { create: 2, ignore: 1, destroy: 0 },
        Tasks: [
          {
            Type: 'Edited',
            Name: 'server',
            Annotations: ['forces create/destroy update'],
            Fields: null,
            Objects: [
              {
                Type: 'Added',
                Name: 'Config',
                Fields: [{ Type: 'Added', Name: 'command', Old: '', New: '/bin/x', Annotations: null }],
                Objects: null,
              },
            ],
          },
        ],
      },
    ],
  };
  const plan = (changes: object = {}) => ({
    Annotations: { DesiredTGUpdates: { app: { Ignore: 1, Place: 0, InPlaceUpdate: 1 } } },
    FailedTGAllocs: null,
    CreatedEvals: null,
    Diff: diff,
    JobModifyIndex: 12,
    Warnings: '',
    ...changes,
  });

  test('shows the differences and a command that registers the planned job', async () => {
    const { run, requests } = await start({ 'PUT /v1/job/web/plan': plan() });
    const { out, code } = await run('job plan', ['-verbose', '-'], HCL);
    expect(out).toBe(
      [
        '+/- Job: "web"',
        '+/- Priority: "50" => "60"',
        '+/- Task Group: "app" (2 create, 1 ignore)',
        '  +/- Count: "1" => "3" (forces create)',
        '  +/- Task: "server" (forces create/destroy update)',
        '    + Config {',
        '      + command: "/bin/x"',
        '      }',
        '',
        'Changes:',
        '- app: 1 Ignore, 1 InPlaceUpdate',
        '',
        'Scheduler dry-run:',
        '- All tasks successfully allocated.',
        '',
        'Job Modify Index: 12',
        'To submit the job with version verification run:',
        '',
        'steppe job run -check-index 12 -',
        '',
        'With -check-index, the job is only registered if it has not changed since this plan.',
        '',
      ].join('\n'),
    );
    expect(code).toBe(0);
    expect(requests[0]?.body).toMatchObject({ Job: { ID: 'web' }, Diff: true });
  });

  test('exits with 1 if allocations would start or stop, and explains placement failures', async () => {
    const { run, requests } = await start({
      'PUT /v1/job/web/plan': plan({
        Annotations: { DesiredTGUpdates: { app: { Place: 1 } } },
        FailedTGAllocs: { app: { NodesEvaluated: 1, NodesExhausted: 1, DimensionExhausted: { cpu: 1 } } },
        CreatedEvals: [evalOf({ WaitUntil: '2026-05-05T00:00:00Z' }), evalOf()],
        Diff: null,
        Warnings: 'beware',
      }),
    });
    const { out, code } = await run('job plan', ['-diff=false', '-'], HCL);
    expect(out).toMatch(/^Scheduler dry-run:\n- WARNING: Failed to place all allocations.\nTask Group "app"/);
    expect(out).toContain('* Dimension "cpu" exhausted on 1 nodes\n- A follow-up evaluation is due at 2026-05-05');
    expect(out).toContain('beware');
    expect(code).toBe(1);
    expect(requests[0]?.body).toMatchObject({ Diff: false });
  });

  test('names the allocations that would be evicted', async () => {
    const evicted = { ID: 'a1', JobID: 'nightly', TaskGroup: 'app', Namespace: 'default' };
    const { run } = await start({
      'PUT /v1/job/web/plan': plan({ Annotations: { DesiredTGUpdates: null, PreemptedAllocs: [evicted] } }),
    });
    const { out } = await run('job plan', ['-diff=false', '-'], HCL);
    expect(out).toContain(
      '\n\nPreemptions:\n\nAlloc ID  Job ID   Task Group\na1        nightly  app\n\nJob Modify Index',
    );
  });

  test('exits with 0 for an unchanged job, even if some of it is still to be placed', async () => {
    const { run } = await start({
      'PUT /v1/job/web/plan': plan({
        Diff: { ...diff, Type: 'None', Fields: null, TaskGroups: null },
        Annotations: { DesiredTGUpdates: { app: { Place: 2 } } },
      }),
    });
    expect((await run('job plan', ['-'], HCL)).code).toBe(0);
  });

  test('exits with 255 on errors', async () => {
    const { run } = await start({ 'PUT /v1/job/web/plan': () => ({ status: 403, body: 'Permission denied' }) });
    expect(await run('job plan', ['-'], HCL)).toEqual({
      code: 255,
      out: '',
      error: 'Error during plan: Unexpected response code: 403 (Permission denied)\n',
    });
    expect((await run('job plan')).code).toBe(255);
  });

  test('prints the plan as JSON or with a template, with the same exit codes', async () => {
    const { run } = await start({
      'PUT /v1/job/web/plan': plan({ Annotations: { DesiredTGUpdates: { app: { Stop: 1 } } } }),
    });
    const asJson = await run('job plan', ['-json-output', '-'], HCL);
    expect([asJson.code, JSON.parse(asJson.out)]).toMatchObject([1, { JobModifyIndex: 12, Diff: { ID: 'web' } }]);
    expect(await run('job plan', ['-t={{.JobModifyIndex}}', '-'], HCL)).toEqual({ code: 1, out: '12\n', error: '' });
    expect(await run('job plan', ['-json-output', '-t={{.ID}}', '-'], HCL)).toEqual({
      code: 255,
      out: '',
      error: 'Both -json-output and -t formatting are not allowed\n',
    });
  });

  test('shows the next launch of a periodic job', async () => {
    const launch = new Date(Date.now() + 7_200_000).toISOString();
    const { run } = await start({ 'PUT /v1/job/web/plan': plan({ NextPeriodicLaunch: launch }) });
    const { out } = await run('job plan', ['-'], HCL);
    expect(out).toMatch(
      /\n- If submitted now, next periodic launch would be at [\dT:-]+Z \((2h0m0s|1h59m\d+s) from now\)\.\n/,
    );
  });

  test('quotes the flags of the plan in the command that registers the job', async () => {
    const { run, requests } = await start({ 'PUT /v1/job/web/plan': plan() });
    const flags = ["-var=motd=it's $(hostname)", '-namespace=team', '-hcl2-strict=false', '-policy-override'];
    const { out } = await run('job plan', [...flags, '-'], HCL);
    expect(out).toContain(
      String.raw`steppe job run -check-index 12 '-var=motd=it'\''s $(hostname)' -namespace=team -hcl2-strict=false -${'\n'}`,
    );
    expect(requests).toMatchObject([{ query: { namespace: 'team' }, body: { PolicyOverride: true } }]);
  });
});
