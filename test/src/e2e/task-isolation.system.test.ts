import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, MockServer, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { getJson, request } from '../kit/requests.js';

const canIsolate =
  process.getuid?.() === 0 && spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0;

interface Alloc {
  readonly ID: string;
  readonly JobVersion: number;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>>;
}

const describeWithNamespaces = skipUnless(describe, canIsolate, 'needs root and namespaces');

describeWithNamespaces('a node that runs jobs of others (needs root and namespaces)', () => {
  const cluster = new Cluster();
  const host = ownLoopbackHost();
  const url = `http://${host}:4646`;
  let agent: BuiltAgent;

  async function startAgent(): Promise<void> {
    const system = ['/bin', '/lib', '/lib64', '/usr', '/etc/passwd'].map((path) => `"${path}" = "${path}"`);
    const config = `
      client {
        enabled = true
        options {
          "user.denylist" = "root,daemon"
          "user.checked_drivers" = "exec,raw_exec"
          "env.allowlist" = "PATH,HIDDEN,SHOWN_TOKEN"
          "env.denylist" = "HIDDEN"
        }
        # A careless choice, which contains the agent's configuration and data.
        chroot_env { ${system.join('\n')} \n "${cluster.directory}" = "/node" }
      }
      plugin "raw_exec" { config { enabled = true } }`;
    agent = await cluster
      .addServer({ name: 'one', host, config, environment: { HIDDEN: '1', SHOWN_TOKEN: '2' } })
      .start();
  }

  beforeAll(async () => {
    chmodSync(cluster.directory, 0o755);
    writeFileSync(join(cluster.directory, 'public'), 'public\n');
    await startAgent();
  });
  afterAll(async () => {
    const jobs = await getJson<{ ID: string }[]>(`${url}/v1/jobs`);
    for (const { ID } of jobs) await request(`${url}/v1/job/${ID}`, { method: 'DELETE' });
    await eventually(async () => {
      const allocs = await getJson<Alloc[]>(`${url}/v1/allocations`);
      expect(allocs.filter(({ ClientStatus }) => !['complete', 'failed'].includes(ClientStatus))).toEqual([]);
    });
    await cluster.stop('SIGTERM');
  });

  async function run(ID: string, script: string, { status = 'complete', task = {}, group = {}, version = 0 } = {}) {
    const Config = { command: '/bin/sh', args: ['-c', script] };
    const Tasks = [
      { Name: 't', Driver: 'exec', Config, KillTimeout: 1e8, Resources: { CPU: 1, MemoryMB: 32 }, ...task },
    ];
    const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
    const Job = { ID, Type: 'batch', TaskGroups: [{ Name: 'g', ...once, Tasks, ...group }] };
    await eventually(async () => {
      expect((await request(`${url}/v1/jobs`, { method: 'PUT', body: { Job } })).status).toBe(200);
    });
    const alloc = await eventually(async () => {
      const found = (await getJson<Alloc[]>(`${url}/v1/job/${ID}/allocations`)).find(
        (each) => each.JobVersion === version,
      );
      if (found?.ClientStatus !== status) throw new Error(`${ID}: ${JSON.stringify(found)}`);
      return found;
    });
    const output = async () =>
      (await request(`${url}/v1/client/fs/logs/${alloc.ID}?task=t&type=stdout&plain=true`)).text;
    const events = alloc.TaskStates['t']?.Events.map(({ DisplayMessage }) => DisplayMessage);
    return { id: alloc.ID, output, events, directory: join(cluster.directory, 'one/alloc', alloc.ID) };
  }

  test.each([
    ['exec', '0'],
    ['raw_exec', 'daemon'],
  ])('user.denylist refuses %s as %s', async (Driver, User) => {
    const { events } = await run(`denied-${User}`, 'true', { status: 'failed', task: { Driver, User } });
    expect(events).toContain(`validate: running as user "${User}" is disallowed`);
  });

  test("a task sees chroot_env without the agent's files, and its environment without env.denylist", async () => {
    const script =
      'cat /node/public /node/one.hcl; ls /node/one /etc/ 2>/dev/null | grep -v :; echo "[$HIDDEN$SHOWN_TOKEN]"';
    expect(await (await run('view', script)).output()).toBe('public\npasswd\n[2]\n');
  });

  test('a task owns its templates and artifacts, and its secrets are in memory until it ends', async () => {
    const artifacts = await MockServer.start((_, response) => response.end('downloaded\n'), { host });
    const source = `${artifacts.url}/file`;
    const task = {
      Resources: { CPU: 1, MemoryMB: 32, SecretsMB: 2 },
      Templates: ['secrets/key', '../alloc/new/key'].map((DestPath) => ({
        DestPath,
        Perms: '0600',
        EmbeddedTmpl: 'key\n',
      })),
      Artifacts: ['local/app', 'secrets/app'].map((RelativeDest) => ({ GetterSource: source, RelativeDest })),
    };
    const script = `set -e; cat /secrets/key /alloc/new/key /secrets/app/file; touch /local/app/file /local/app/new /alloc/logs/own
      df --output=fstype,size /secrets | tail -1 | tr -s ' '`;
    const { output, directory } = await run('files', script, { task });
    expect(await output()).toBe('key\nkey\ndownloaded\ntmpfs 2048\n');
    expect(readdirSync(join(directory, 't')).toSorted()).toEqual(['local', 'secrets', 'tmp']);
    await eventually(() => expect(readdirSync(join(directory, 't/secrets'))).toEqual([]));
  });

  test('links of a task mislead neither a restarted agent nor the next allocation', async () => {
    const outside = join(cluster.directory, 'outside');
    mkdirSync(outside, { mode: 0o700 });
    const script = `set -e; echo kept >/secrets/own; cd /alloc; for name in data tmp logs; do mv $name $name.old; ln -s ${outside} $name; done
      touch /local/done; exec sleep 600`;
    const group = { EphemeralDisk: { SizeMB: 101, Sticky: true } };
    const first = await run('links', script, { status: 'running', group });
    await eventually(() => statSync(join(first.directory, 't/local/done')));
    await agent.stop('SIGTERM');
    await startAgent();
    await eventually(async () => {
      const command = steppe('exec', `-address=${url}`, '-i=false', first.id, 'cat', '/secrets/own');
      expect(await finished(command)).toEqual({ code: 0, text: 'kept\n' });
    });
    const second = await run('links', 'ls /local; touch /alloc/data/new', { group, version: 1 });
    expect(await second.output()).toBe('done\n');
    await request(`${url}/v1/client/allocation/${first.id}/gc`, { method: 'PUT' });
    expect([statSync(outside).mode & 0o7777, readdirSync(outside)]).toEqual([0o700, []]);
    expect(statSync(first.directory, { throwIfNoEntry: false })).toBeUndefined();
  });

  test('the socket of a task accepts 100 connections', async () => {
    const { directory } = await run('socket', 'exec sleep 600', { status: 'running' });
    const sockets = Array.from({ length: 105 }, () => connect(join(directory, 't/secrets/api.sock')).resume());
    for (const socket of sockets) socket.on('error', () => undefined);
    await eventually(() => expect(sockets.filter(({ closed }) => closed)).toHaveLength(5));
    for (const socket of sockets) socket.destroy();
  });
});
