import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, type Program } from '@steppe/testing';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

const CLIENT = `client { options { "driver.allowlist" = "raw_exec" } }
  plugin "raw_exec" { config { enabled = true } }`;

describe('a client agent under systemd', () => {
  const cluster = new Cluster();
  const host = ownLoopbackHost();
  const marks = join(cluster.directory, 'marks');
  const bin = join(cluster.directory, 'bin');
  let server: BuiltAgent;
  let agent: Program;

  function addNode(): BuiltAgent {
    const environment = { INVOCATION_ID: '1', STEPPE_DETAILED_EXIT_CODES: '1', PATH: `${bin}:${process.env['PATH']}` };
    return cluster.addWorker({ name: 'node', host, servers: [server.host], config: CLIENT, environment });
  }

  const run = (...flags: readonly string[]): Program => addNode().spawn({ flags });

  async function start(): Promise<void> {
    agent = (await addNode().start()).program;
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
      expect(await server.json('/v1/job/work/allocations')).toMatchObject([
        { ClientStatus: 'running', TaskStates: { main: { Restarts: 0 } } },
      ]);
    });
    writeFileSync(marks, '');
  }

  beforeAll(async () => {
    mkdirSync(bin);
    const settings = { name: 'server', host: ownLoopbackHost(), seeds: [], region: 'one' };
    server = await cluster.addServer({ ...settings, server: 'bootstrap_expect = 1 heartbeat_grace = "5m"' }).start();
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
    await server.json('/v1/jobs', {
      method: 'PUT',
      body: { Job: { ID: 'work', Type: 'batch', TaskGroups: [group] } },
    });
    await expectRunning('starts\n');
  });
  afterAll(async () => {
    await Promise.all(cluster.running.filter((each) => each !== server).map((each) => each.stop('SIGKILL')));
    await run('-stop-tasks').exit;
    await cluster.stop();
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
