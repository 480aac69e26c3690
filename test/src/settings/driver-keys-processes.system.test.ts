import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { MockServer, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { readlinkSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { runBatchTask, shell, startSingleNode } from '../kit/single-node.js';
import { DRIVER_KEYS } from './driver-keys.js';

const canIsolate =
  process.getuid?.() === 0 && spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0;
const TOOL = '#!/bin/sh\necho ran\n';
const cluster = new Cluster();
const node = cluster.add();
const files = await MockServer.start((_, response) => response.end(TOOL), { host: node.host });

beforeAll(async () => {
  const denied = 'denied_host_uids = "1" denied_host_gids = "2"';
  await startSingleNode(
    node,
    `client { options { "driver.allowlist" = "raw_exec,exec,node" "alloc_dir.mounts" = "false" } }
     plugin "raw_exec" { config { enabled = true denied_envvars = ["OF_NODE"] ${denied} } }
     plugin "exec" { config { allow_caps = ["chown", "net_admin"] allowed_modes { pid = ["host"] ipc = ["host"] } ${denied} } }
     plugin "node" { config { allowed_isolation = ["process", "thread"] } }`,
  );
});
afterAll(() => cluster.stop('SIGTERM'));

const ARTIFACT = { Artifacts: [{ GetterSource: `${files.url}/tool` }] };
const template = (DestPath: string, EmbeddedTmpl = TOOL, Perms = '0644') => ({
  Templates: [{ DestPath, EmbeddedTmpl, Perms }],
});

describe.each(canIsolate ? ['raw_exec', 'exec'] : ['raw_exec'])('the command of %s', (driver) => {
  test.concurrent.each([
    ['local/tool', ARTIFACT],
    ['/tool', template('local/tool', TOOL, '0600')],
    ['${NOMAD_SECRETS_DIR}/tool', template('secrets/tool')],
    ['${NOMAD_ALLOC_DIR}/tool', template('../alloc/tool')],
  ])('%s gets the execute bit', async (command, rest) => {
    expect(await runBatchTask(node, driver, { command }, rest)).toMatchObject({ status: 'complete', output: 'ran' });
  });
});

test.concurrent('a command outside of the allocation keeps its mode', async () => {
  const command = join(cluster.directory, 'tool');
  writeFileSync(command, TOOL, { mode: 0o644 });
  expect([(await runBatchTask(node, 'raw_exec', { command })).status, statSync(command).mode & 0o111]).toEqual([
    'failed',
    0,
  ]);
});

test.concurrent('raw_exec runs its command in work_dir, without denied variables and with oom_score_adj', async () => {
  const script = 'pwd; echo "[$OF_NODE$OF_TASK$KEPT]"; until grep -x 77 /proc/$$/oom_score_adj; do sleep 0.1; done';
  const config = shell(script, { work_dir: '/usr', denied_envvars: ['OF_TASK'], oom_score_adj: 77 });
  const { output } = await runBatchTask(node, 'raw_exec', config, { Env: { OF_NODE: 'a', OF_TASK: 'b', KEPT: 'c' } });
  expect(output).toBe('/usr\n[c]\n77');
});

test.concurrent('raw_exec names its unsupported settings in an event', async () => {
  const keys = DRIVER_KEYS.flatMap((row) => ('outcome' in row ? row.keys : [])).filter((key) =>
    key.startsWith('raw_exec.task.'),
  );
  const names = keys.map((key) => key.replace('raw_exec.task.', ''));
  const { events, status } = await runBatchTask(
    node,
    'raw_exec',
    shell('true', Object.fromEntries(names.map((name) => [name, 'a']))),
  );
  expect([status, names.filter((name) => !events.includes(`without ${name}`))]).toEqual(['complete', []]);
});

test.concurrent.each([
  ['process', 'true'],
  ['thread', 'false'],
])('node runs its module with its args in a %s', async (isolation, isMain) => {
  const source = `import { isMainThread } from 'node:worker_threads'; export default ({ args }) => console.log(args[0], isMainThread);`;
  const { output } = await runBatchTask(
    node,
    'node',
    { module: 'local/a.mjs', args: ['last'], isolation },
    template('local/a.mjs', source),
  );
  expect(output).toBe(`last ${isMain}`);
});

test.concurrent('node runs a process in work_dir, and refuses it for a thread', async () => {
  const config = { module: 'local/a.mjs', work_dir: '/usr' };
  const module = template('local/a.mjs', 'console.log(process.cwd());');
  expect((await runBatchTask(node, 'node', config, module)).output).toBe('/usr');
  expect((await runBatchTask(node, 'node', { ...config, isolation: 'thread' }, module)).events).toContain('work_dir');
});

test.concurrent('node ends a module that blocks for longer than its heartbeat', async () => {
  const source = 'export default (_) => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); };';
  const { events } = await runBatchTask(
    node,
    'node',
    { module: 'local/a.mjs', heartbeat: '700ms' },
    template('local/a.mjs', source),
  );
  expect(events).toMatch(/700 ?ms/);
});

const describeWithNamespaces = skipUnless(describe, canIsolate, 'needs root and namespaces');

describeWithNamespaces('with root and namespaces', () => {
  const NAMESPACES = 'readlink /proc/self/ns/pid /proc/self/ns/ipc';
  const shared = (output: string): readonly string[] =>
    ['pid', 'ipc'].filter((kind) => output.includes(readlinkSync(`/proc/self/ns/${kind}`)));

  test.concurrent.each([
    ['raw_exec', 'daemon', 'uid 1'],
    ['raw_exec', 'bin', 'gid 2'],
    ['exec', 'daemon', 'uid 1'],
    ['exec', 'bin', 'gid 2'],
  ])('%s refuses the user %s for its denied %s', async (driver, User, id) => {
    expect((await runBatchTask(node, driver, shell('true'), { User })).events).toContain(
      `running as ${id} is disallowed`,
    );
  });

  test.concurrent('exec runs its command in work_dir, with the capabilities that task and node choose', async () => {
    const config = shell('pwd; grep CapEff /proc/self/status', {
      work_dir: '/local',
      cap_add: ['net_admin'],
      cap_drop: ['chown'],
    });
    expect((await runBatchTask(node, 'exec', config)).output).toBe('/local\nCapEff:\t0000000000001000');
  });

  test.concurrent.each(['pid', 'ipc'])(
    'exec shares the %s namespace with a task that asks, if allowed_modes lets it',
    async (kind) => {
      expect(
        shared((await runBatchTask(node, 'exec', shell(NAMESPACES, { [`${kind}_mode`]: 'host' }))).output),
      ).toEqual([kind]);
    },
  );

  test.concurrent('exec has the default modes of the node, and the older option enables raw_exec', async () => {
    const other = cluster.add();
    try {
      await startSingleNode(
        other,
        `plugin "exec" { config { default_pid_mode = "host" default_ipc_mode = "host" } }
        client { options { "driver.denylist" = "docker,podman" "driver.raw_exec.enable" = "1" "alloc_dir.mounts" = "false" } }`,
      );
      expect(shared((await runBatchTask(other, 'exec', shell(NAMESPACES))).output)).toEqual(['pid', 'ipc']);
      expect((await runBatchTask(other, 'raw_exec', shell('true'))).status).toBe('complete');
    } finally {
      await other.stop('SIGTERM');
    }
  });
});
