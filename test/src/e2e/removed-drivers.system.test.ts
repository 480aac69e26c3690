import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, jobSpec, listProcesses, Program, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { shell, startSingleNode } from '../kit/single-node.js';

const EXTENSION = `
  import { RawExecDriver, TaskDriver } from '@steppe/client/di';
  import { ContainerModule } from 'inversify';
  import { spawn } from 'node:child_process';
  const nothing = async () => undefined;
  const fingerprint = async () => ({ attributes: {}, detected: true, healthy: true, healthDescription: '' });
  const usage = async () => ({ memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] });
  const running = (handle) => ({ handle, exit: new Promise(nothing), usage, stop: nothing, signal: nothing, detach: nothing });
  export default () => new ContainerModule(({ bind }) => {
    const add = (name, start) =>
      bind(TaskDriver).toDynamicValue((context) => ({ name, fingerprint, recover: nothing, start: start(context) }));
    add('wrapping', (context) => {
      const inner = context.get(RawExecDriver);
      return (task) => inner.start(task);
    });
    add('spawning', () => async ({ config, env }) =>
      running({ pid: spawn(config.command, config.args, { env, detached: true, stdio: 'ignore' }).pid }));
    add('opaque', () => async () => running({ machine: 'm-1' }));
  });`;
const WITH_PROCESSES = ['raw_exec', 'wrapping', 'spawning'];

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
}

skipUnless(
  describe,
  process.platform === 'linux',
  'needs Linux',
)('a node that restarts without its drivers', () => {
  const cluster = new Cluster();
  const node = cluster.add();
  const readAlloc = async (job: string): Promise<Alloc> => (await node.json<[Alloc]>(`/v1/job/${job}/allocations`))[0];
  const waitForStatus = (job: string, status: string) =>
    eventually(async () => expect((await readAlloc(job)).ClientStatus).toBe(status));
  const waitForEvent = (job: string, text: RegExp) =>
    eventually(async () => expect(JSON.stringify(await readAlloc(job))).toMatch(text));
  const stopJob = (job: string) => node.request(`/v1/job/${job}`, { method: 'DELETE' });
  const isRunning = (job: string): boolean =>
    listProcesses().some(({ environment }) => environment.includes(`MARK=${node.host} ${job}`));

  async function run(job: string, Driver: string): Promise<void> {
    // The child lacks the variables of the task, and only SIGKILL ends it.
    const Config = shell(`trap '' INT; env -i 'MARK=${node.host} ${job}' /bin/sleep 600; true`);
    await node.put('/v1/jobs', { Job: jobSpec(job, { task: { Driver, Config, KillTimeout: 200_000_000 } }) });
    await waitForStatus(job, 'running');
  }

  beforeAll(async () => {
    writeFileSync(join(cluster.directory, 'drivers.mjs'), EXTENSION);
    await startSingleNode(
      node,
      'plugin "raw_exec" { config { enabled = true } } extension "drivers" { module = "./drivers.mjs" }',
    );
    await Promise.all([
      run('opaque', 'opaque'),
      ...WITH_PROCESSES.flatMap((driver) => [run(driver, driver), run(`${driver}-2`, driver)]),
    ]);
    await node.stop();
    await startSingleNode(node, 'client { options { "driver.denylist" = "raw_exec" } }');
  });
  afterAll(() => cluster.stop());

  test('runs no command through another driver', async () => {
    await waitForEvent('wrapping', /Task recovered/);
    const { ID } = await readAlloc('wrapping');
    expect(await new Program(steppePath, ['alloc', 'exec', `-address=${node.url}`, '-i=false', ID, 'true']).exit).toBe(
      1,
    );
  });

  test.each(WITH_PROCESSES)('reports a task of %s as running, and ends it with its job', async (job) => {
    await waitForEvent(job, /is disabled on this node|has no driver/);
    expect([(await readAlloc(job)).ClientStatus, isRunning(job)]).toEqual(['running', true]);
    await stopJob(job);
    await waitForStatus(job, 'complete');
    expect([isRunning(job), isRunning(`${job}-2`)]).toEqual([false, true]);
  });

  test('neither reports the end of a task that it cannot stop, nor collects it', async () => {
    await stopJob('opaque');
    await waitForEvent('opaque', /Cannot stop the task/);
    await node.request('/v1/client/gc');
    const { ID, ClientStatus } = await readAlloc('opaque');
    expect([ClientStatus, (await node.request(`/v1/client/fs/ls/${ID}`)).status]).toEqual(['running', 200]);
  });

  test('driver.forget_tasks ends the wait for it', async () => {
    await node.stop();
    await startSingleNode(node, 'client { options { "driver.forget_tasks" = "opaque,spawning" } }');
    await waitForStatus('opaque', 'complete');
  });

  test('-stop-tasks ends the other tasks', async () => {
    await node.stop();
    const config = 'client { enabled = true network_interface = "lo" options { "driver.allowlist" = "exec" } }';
    expect(await node.spawn({ config, flags: ['-stop-tasks'] }).exit).toBe(0);
    expect(WITH_PROCESSES.filter((driver) => isRunning(`${driver}-2`))).toEqual([]);
  });
});
