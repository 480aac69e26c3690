import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, Program } from '@steppe/testing';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { workerPath } from './built-agent.js';
import type { RunningAgent } from './cluster-agents.js';
import { ClusterAgents } from './cluster-agents.js';
import { must } from './token-requests.js';

const CLIENT = `client { options { "driver.allowlist" = "raw_exec" } }
  plugin "raw_exec" { config { enabled = true } }`;

describe('a client agent under systemd', () => {
  const agents = new ClusterAgents();
  const host = ownLoopbackHost();
  const marks = join(agents.folder, 'marks');
  const bin = join(agents.folder, 'bin');
  const programs: Program[] = [];
  let server: RunningAgent;
  let agent: Program;

  function run(...flags: readonly string[]): Program {
    const config = `-config=${agents.workerFile('node', host, [server.host], CLIENT)}`;
    const environment = { INVOCATION_ID: '1', STEPPE_DETAILED_EXIT_CODES: '1', PATH: `${bin}:${process.env['PATH']}` };
    const program = new Program(workerPath, [config, ...flags], { environment });
    programs.push(program);
    return program;
  }

  async function start(): Promise<void> {
    agent = run();
    await agent.waitFor('==> Steppe agent started!');
  }

  /** @param state - what `systemctl is-system-running` prints */
  async function stop(state: 'degraded' | 'stopping'): Promise<void> {
    writeFileSync(join(bin, 'systemctl'), `#!/bin/sh\necho ${state}\nexit 1\n`, { mode: 0o755 });
    agent.kill('SIGINT');
    expect(await agent.exit).toBe(1);
  }

  const marked = (): string => readFileSync(marks, 'utf8');
  async function expectRunning(expected: string): Promise<void> {
    await eventually(async () => {
      expect(marked()).toBe(expected);
      expect(await must(server, '/v1/job/work/allocations', {})).toMatchObject([
        { ClientStatus: 'running', TaskStates: { main: { Restarts: 0 } } },
      ]);
    });
    writeFileSync(marks, '');
  }

  beforeAll(async () => {
    mkdirSync(bin);
    const settings = { name: 'server', host: ownLoopbackHost(), seeds: [], region: 'one' };
    server = await agents.server({ ...settings, server: 'bootstrap_expect = 1 heartbeat_grace = "5m"' });
    await start();
    const script = `trap 'echo stops >>${marks}; exit 0' USR1; echo starts >>${marks}; sleep 1000 & wait`;
    const task = {
      Name: 'main',
      Driver: 'raw_exec',
      Config: { command: '/bin/sh', args: ['-c', script] },
      Resources: { CPU: 20, MemoryMB: 20 },
      KillSignal: 'SIGUSR1',
      KillTimeout: 30e9,
    };
    const group = { Name: 'g', RestartPolicy: { Attempts: 0, Mode: 'fail' }, Tasks: [task] };
    await must(server, '/v1/jobs', {
      method: 'PUT',
      body: { Job: { ID: 'work', Type: 'batch', TaskGroups: [group] } },
    });
    await expectRunning('starts\n');
  });
  afterAll(async () => {
    for (const program of programs) program.kill('SIGKILL');
    await Promise.all(programs.map(({ exit }) => exit));
    await run('-stop-tasks').exit;
    await agents.killAll();
    agents.removeFiles();
  });

  test('refuses -stop-tasks while it runs, with the exit code of failures', async () => {
    expect([await run('-stop-tasks').exit, marked()]).toEqual([2, '']);
  });

  test('stops its tasks when the machine shuts down, and the next agent starts them again', async () => {
    await stop('stopping');
    expect(marked()).toBe('stops\n');
    await start();
    await expectRunning('stops\nstarts\n');
  });

  test('leaves its tasks running at any other stop, until -stop-tasks', async () => {
    await stop('degraded');
    expect(marked()).toBe('');
    expect([await run('-stop-tasks').exit, marked()]).toEqual([0, 'stops\n']);
    await start();
    await expectRunning('stops\nstarts\n');
  });
});
