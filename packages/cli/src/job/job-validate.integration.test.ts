import { afterEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

const HCL = `job "web" {
  region = "asia"
  group "app" {
    task "server" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
`;
const WITH_TYPO = HCL.replace('/bin/true', '${vars.command}');

let agent: ScriptedAgent | undefined;
const start = async (reply: object): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent({ 'PUT /v1/validate/job': () => reply });
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

describe('job validate', () => {
  test('accepts a valid job and sends the request to its region', async () => {
    const { run, seen } = await start({ body: { ValidationErrors: null, Error: '', Warnings: '' } });
    const result = await run('job validate', ['-region=europe', '-namespace=team', '-'], HCL);
    expect(result).toEqual({ code: 0, out: 'Job validation successful\n', error: '' });
    expect(seen()).toEqual(['PUT /v1/validate/job?region=asia&namespace=team']);
  });

  test('says if the servers could not check the settings of a driver', async () => {
    const { run } = await start({ body: { DriverConfigValidated: false, Error: '', Warnings: '' } });
    const { code, out } = await run('job validate', ['-'], HCL);
    expect([code, out]).toEqual([0, expect.stringMatching(/could not validate all driver.*successful/s)]);
  });

  test('prints the warnings for the file and those of the servers, then the errors', async () => {
    const Error = '1 error occurred:\n\t* Missing task driver\n\n';
    const Warnings = '1 warning:\n\n* cron is deprecated';
    const { run } = await start({ body: { ValidationErrors: ['Missing task driver'], Error, Warnings } });
    const { code, out, error } = await run('job validate', ['-'], WITH_TYPO);
    expect(out).toMatch(/^Job Warnings:\n2 warnings:\n\n\* stdin:6,\d+-\d+: .*vars.*\n\* cron is deprecated\n\n$/);
    expect(error).toBe('Job validation errors:\n1 error occurred:\n\t* Missing task driver\n');
    expect(code).toBe(1);
  });

  test('does not fall back to a local check when the agent refuses the request', async () => {
    const { run } = await start({ status: 403, body: 'Permission denied' });
    expect(await run('job validate', ['-'], HCL)).toEqual({
      code: 1,
      out: '',
      error: 'Error validating job: Unexpected response code: 403 (Permission denied)\n',
    });
  });

  test('checks the file itself if no server of its region can be reached', async () => {
    const { run } = await start({ status: 500, body: 'No path to region' });
    const { code, out } = await run('job validate', ['-'], HCL.replace('driver =', 'kind = "x"\ndriver ='));
    expect(out).toMatch(/^Driver configuration not validated[^]*has kind, which is ignored[^]*successful\n$/);
    expect(code).toBe(0);
  });

  test('names the line of a syntax error in JSON, and unknown fields', async () => {
    const { run } = await start({ body: { ValidationErrors: null, Error: '', Warnings: '' } });
    const broken = await run('job validate', ['-'], '{\n  "ID": "web",\n  "Type": batch\n}');
    expect(broken.error).toContain('line 3, column 11: expected a value');
    const misspelled = await run('job validate', ['-'], '{ "ID": "web", "Datacenter": "a" }');
    expect(misspelled.out).toContain('unknown fields are ignored: "Job.Datacenter"');
  });

  describe('without an agent', () => {
    const validate = (text: string) =>
      runInMemory(
        ['job', 'validate', `-address=unix://${join(createTempDirectory(), 'no-agent-is-here.sock')}`, '-'],
        text,
      );
    const told = "Driver configuration not validated since connection to Nomad agent couldn't be established.\n\n";

    test('accepts a valid job with any priority', async () => {
      const urgent = HCL.replace('region = "asia"', 'priority = 200');
      expect(await validate(urgent)).toEqual({ code: 0, out: `${told}Job validation successful\n`, error: '' });
    });

    test('prints the errors of an invalid job', async () => {
      const { code, out, error } = await validate(HCL.replace('"raw_exec"', '""'));
      expect([code, out]).toEqual([1, told]);
      expect(error).toMatch(/^Job validation errors:\n1 error occurred:\n\t\* Task group app validation failed: /);
      expect(error).toContain('Missing task driver');
    });
  });
});
