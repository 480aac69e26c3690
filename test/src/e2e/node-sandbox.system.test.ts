import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { request } from '../kit/requests.js';

const canIsolate =
  process.getuid?.() === 0 && spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0;

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>>;
}

const ALL_MODES = 'plugin "node" { config { allowed_isolation = ["process", "thread", "sandbox"] } }';
const ONE_PORT = { Networks: [{ DynamicPorts: [{ Label: 'http' }] }] };
const PRINT_PORT = 'console.log(process.env.PORT)';
const SERVER = `
  process.on('SIGHUP', () => console.log('reloaded'));
  require('node:http').createServer((_, response) => response.end('served')).listen(process.env.PORT, () => ${PRINT_PORT});`;

const describeWithNamespaces = skipUnless(describe, canIsolate, 'needs root and namespaces');

describeWithNamespaces('the sandbox of the node driver', () => {
  const cluster = new Cluster();
  const [home, volume] = [join(cluster.directory, 'home'), join(cluster.directory, 'volume')];
  const agent = cluster.addServer({
    name: 'one',
    runner: [join(home, 'bin/node')],
    config: `client { enabled = true \n host_volume "data" { path = "${volume}" } }`,
  });
  const url = `http://${agent.host}:4646`;

  beforeAll(async () => {
    const node = process.env['STEPPE_TEST_NODE'] ?? process.execPath;
    mkdirSync(join(home, 'bin'), { recursive: true, mode: 0o700 });
    copyFileSync(node, join(home, 'bin/node'));
    // Some builds have their libraries beside them.
    symlinkSync(join(node, '../../lib'), join(home, 'lib'));
    writeFileSync(join(home, 'bin/private.cjs'), 'console.log("private")');
    mkdirSync(volume);
    writeFileSync(join(volume, 'file'), 'of the volume');
    await agent.start();
  });
  afterAll(async () => {
    for (const { ID } of await agent.json<{ ID: string }[]>('/v1/jobs')) await stop(ID);
    await cluster.stop('SIGTERM');
  });

  async function waitFor(job: string, status: string) {
    const { ID: id, TaskStates } = await eventually(async () => {
      const [found] = await agent.json<Alloc[]>(`/v1/job/${job}/allocations`);
      if (found === undefined || !new RegExp(status).test(found.ClientStatus)) throw new Error(JSON.stringify(found));
      return found;
    });
    const log = async (type = 'stdout') =>
      (await request(`${url}/v1/client/fs/logs/${id}?task=t&type=${type}&plain=true`)).text.trim();
    return { id, log, events: TaskStates['t']?.Events.map(({ DisplayMessage }) => DisplayMessage).join('\n') };
  }

  async function run(
    ID: string,
    code: string,
    { status = 'complete|failed', config = {}, task = {}, group = {} } = {},
  ) {
    const Templates = [{ DestPath: 'local/main.cjs', EmbeddedTmpl: code, Perms: '0600' }];
    const Config = { module: 'local/main.cjs', ...config };
    const Tasks = [{ Name: 't', Driver: 'node', Config, Templates, Resources: { CPU: 100, MemoryMB: 256 }, ...task }];
    const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
    const Job = { ID, Type: 'batch', TaskGroups: [{ Name: 'g', ...once, Tasks, ...group }] };
    await eventually(async () => {
      expect((await request(`${url}/v1/jobs`, { method: 'PUT', body: { Job } })).status).toBe(200);
    });
    return waitFor(ID, status);
  }

  async function stop(job: string) {
    await request(`${url}/v1/job/${job}`, { method: 'DELETE' });
    return waitFor(job, 'complete|failed');
  }

  const execIn = (id: string, code: string) =>
    finished(steppe('alloc', 'exec', `-address=${url}`, '-i=false', '-t=false', id, 'node', '-p', code));

  test('a task that names no mode is sandboxed where only that is allowed', async () => {
    const code = `
      const { readdirSync, readFileSync, existsSync } = require('node:fs');
      console.log(JSON.stringify({
        user: require('node:os').userInfo().username,
        local: [process.env.NOMAD_TASK_DIR, '{{ env "NOMAD_TASK_DIR" }}', __dirname],
        isMain: require.main === module,
        besideNode: readdirSync(require('node:path').dirname(process.execPath)),
        seesHome: existsSync('${home}'),
        isInPath: String(require('node:child_process').execSync('node -p process.execPath')).trim() === process.execPath,
        volume: readFileSync('/data/file', 'utf8'),
        hasSmallHeap: require('node:v8').getHeapStatistics().heap_size_limit < 450 * 2 ** 20,
        childHasSameHeap: Number(require('node:child_process').execSync('node -p "v8.getHeapStatistics().heap_size_limit"')) === require('node:v8').getHeapStatistics().heap_size_limit,
      }));`;
    const { log } = await run('view', code, {
      group: { Volumes: { data: { Type: 'host', Source: 'data' } } },
      task: { VolumeMounts: [{ Volume: 'data', Destination: '/data' }] },
    });
    expect(await log('stderr')).toBe('');
    expect(JSON.parse(await log())).toEqual({
      user: 'nobody',
      local: ['/local', '/local', '/local'],
      isMain: true,
      besideNode: ['node'],
      seesHome: false,
      isInPath: true,
      volume: 'of the volume',
      hasSmallHeap: true,
      childHasSameHeap: true,
    });
  });

  test('NODE_OPTIONS of the job overrides the heap limit', async () => {
    const { log } = await run('heap', 'console.log(require("node:v8").getHeapStatistics().heap_size_limit >> 20)', {
      task: { Env: { NODE_OPTIONS: '--max-old-space-size=64' } },
    });
    expect(Number(await log())).toBeLessThan(128);
  });

  test('it calls a default function', async () => {
    const { log } = await run('function', 'module.exports = ({ args }) => console.log(args[0])', {
      config: { args: ['called'] },
    });
    expect(await log()).toBe('called');
  });

  test('it runs a Node.js that only root may read', async () => {
    chmodSync(join(home, 'bin/node'), 0o700);
    const { events } = await run('umask', 'process.exitCode = 3');
    chmodSync(join(home, 'bin/node'), 0o755);
    expect(events).toContain('Exit Code: 3');
  });

  test.each([
    ['process', { config: { isolation: 'process' } }, 'allowed_isolation'],
    ['thread', { config: { isolation: 'thread' } }, 'allowed_isolation'],
    ['root', { task: { User: '0' } }, 'running as user "0" is disallowed'],
    ['outside', { config: { module: join(home, 'bin/private.cjs') } }, 'config.module was not found in the sandbox'],
    ['blocked', { config: { heartbeat: '1s' } }, 'heartbeat'],
  ])('a task fails with its cause: %s', async (name, changes, cause) => {
    expect((await run(name, 'for (;;);', changes)).events).toContain(cause);
  });

  test.each([
    ['own', { group: ONE_PORT, task: { Env: { PORT: '1' } } }, '1'],
    ['two', { group: { Networks: [{ DynamicPorts: [{ Label: 'a' }, { Label: 'b' }] }] } }, 'undefined'],
    ['mapped', { group: { Networks: [{ Mode: 'none', DynamicPorts: [{ Label: 'a', To: 8080 }] }] } }, '8080'],
  ])('PORT: %s', async (name, changes, port) => {
    expect(await (await run(name, PRINT_PORT, changes)).log()).toBe(port);
  });

  test('a server stays in its sandbox when the agent restarts with another default', async () => {
    const { id, log } = await run('server', SERVER, { status: 'running', group: ONE_PORT });
    await agent.stop('SIGKILL');
    await agent.start({ config: ALL_MODES });
    await eventually(async () => expect((await request(`http://${agent.host}:${await log()}`)).text).toBe('served'));
    await eventually(async () => expect((await execIn(id, 'os.userInfo().username')).text).toBe('nobody\n'));
    await request(`${url}/v1/client/allocation/${id}/signal`, { method: 'PUT', body: { Signal: 'SIGHUP' } });
    await eventually(async () => expect(await log()).toContain('reloaded'));
    expect((await stop('server')).events).toContain('Exit Code: 130');
  });

  test('where all modes are allowed, the job chooses the sandbox by its name', async () => {
    const named = await run('named', 'console.log(__dirname)', { config: { isolation: 'sandbox' } });
    expect(await named.log()).toBe('/local');
    const changes = { config: { isolation: `\${MODE}` }, task: { Env: { MODE: 'sandbox' } } };
    expect((await run('variable', PRINT_PORT, changes)).events).toContain('without variables');
  });

  test('a task from before the sandbox became the default keeps running outside of it, with its commands', async () => {
    const { id } = await run('earlier', 'setInterval(() => {}, 1000)', { status: 'running' });
    await agent.stop('SIGKILL');
    await agent.start();
    await eventually(async () =>
      expect((await execIn(id, 'console.log(process.env.NOMAD_TASK_DIR)')).text).toContain(id),
    );
  });
});
