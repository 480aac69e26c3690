import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

/** Namespaces stand for the machine: its processes and mounts end at once, and its pids repeat. */
const MACHINE = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'];
const canReboot = process.getuid?.() === 0 && spawnSync('unshare', [...MACHINE.slice(1), 'true']).status === 0;
const CLIENT = `client { max_kill_timeout = "1s" options { "driver.allowlist" = "raw_exec" } }
  plugin "raw_exec" { config { enabled = true } }`;

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Record<string, { State: string }> | null;
}

(canReboot ? describe : describe.skip)(`a node${canReboot ? '' : ' (skipped: no PID namespaces)'}`, () => {
  const cluster = new Cluster();
  const host = ownLoopbackHost();
  const file = (name: string): string => join(cluster.directory, name);
  let server: BuiltAgent;
  let machine: BuiltAgent;

  async function boot(): Promise<void> {
    // The shell reaps orphans, as the first process of a machine does.
    const runner = [...MACHINE, 'sh', '-c', '"$@"; true', 'sh', process.execPath];
    machine = await cluster.addWorker({ name: 'node', host, servers: [server.host], config: CLIENT, runner }).start();
  }

  const powerOff = (): Promise<void> => machine.stop('SIGKILL');

  beforeAll(async () => {
    const settings = { name: 'server', host: ownLoopbackHost(), seeds: [], region: 'one' };
    server = await cluster.addServer({ ...settings, server: 'bootstrap_expect = 1 heartbeat_grace = "5m"' }).start();
    await boot();
  });
  afterAll(() => cluster.stop());

  const task = (Name: string, script: string, Lifecycle?: object) => ({
    Name,
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', script] },
    Resources: { CPU: 20, MemoryMB: 20 },
    Lifecycle,
  });
  const register = (ID: string, ...Tasks: readonly object[]) => {
    const group = { Name: 'g', RestartPolicy: { Attempts: 0, Mode: 'fail' }, Tasks };
    return server.json('/v1/jobs', { method: 'PUT', body: { Job: { ID, TaskGroups: [group] } } });
  };
  const allocWith = (job: string, name: string, State: string): Promise<Alloc> =>
    eventually(async () => {
      const allocs = await server.json<Alloc[]>(`/v1/job/${job}/allocations`);
      expect(allocs).toMatchObject([{ TaskStates: { [name]: { State } } }]);
      return allocs[0] as Alloc;
    });

  test('runs prestart tasks again after a reboot, before the main task and whatever the restart policy says', async () => {
    const log = file('starts');
    await register(
      'shop',
      task('init', `echo init $(cat secrets/key) >>${log}; echo key >secrets/key`, { Hook: 'prestart' }),
      task('main', `echo main $(cat ../init/secrets/key) >>${log}; exec sleep 1000`),
    );
    for (const round of [1, 2, 3]) {
      await eventually(async () => expect(readFileSync(log, 'utf8')).toBe('init\nmain key\n'));
      await allocWith('shop', 'main', 'running');
      if (round === 3) break;
      await powerOff();
      writeFileSync(log, '');
      await boot();
    }
  });

  /** Its poststop task runs until it is killed, and notes that. */
  async function registerEndless(job: string): Promise<Alloc> {
    const script = `trap 'echo killed >${file(job)}; exit' INT; echo ready >${file(job)}; while :; do sleep 0.1; done`;
    await register(job, task('main', 'exec sleep 1000'), task('last', script, { Hook: 'poststop' }));
    const alloc = await allocWith(job, 'main', 'running');
    await server.json(`/v1/job/${job}`, { method: 'DELETE' });
    await noted(job, 'ready\n');
    return alloc;
  }

  const noted = (job: string, text: string): Promise<void> =>
    eventually(async () => expect(readFileSync(file(job), 'utf8')).toBe(text));

  test('kills an endless poststop task when its job is purged', async () => {
    await registerEndless('purged');
    await server.json('/v1/job/purged?purge=true', { method: 'DELETE' });
    await noted('purged', 'killed\n');
  });

  test('kills an endless poststop task when its allocation is collected', async () => {
    const { ID } = await registerEndless('collected');
    // The request fails if the servers take too long to acknowledge the end.
    await eventually(() => server.json(`/v1/client/allocation/${ID}/gc`, { method: 'PUT' }));
    await allocWith('collected', 'last', 'dead');
  });
});
