// @needs real-time
// @needs registry
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { chmodSync, cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';
import { bundlePath } from '../kit/programs.js';
import { version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';
import { buildRelease } from './releases.js';

const HAS_RELEASES = process.env['STEPPE_TEST_UPGRADE'] === '1';
/** Building a release takes minutes, so by default this build stands in for one, under another version. */
const [SUPPORTED, buildSupported] = HAS_RELEASES ? ['0.7.0', () => buildRelease('cd07a2eb')] : ['0.6.1', () => root];
const STEP = 'which is too old: upgrade it to 0.6.0 first';

const ADDRESSES = { s1: '10.0.0.11', s2: '10.0.0.12', s3: '10.0.0.13', c1: '10.0.0.14' };
const SERVERS = ['s1', 's2', 's3'];

const EXTENSION = `import { json } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { provide } from '@steppe/extension';
import { defineTable } from '@steppe/state';
import { StateStore, StateTable } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
const TABLE = defineTable({ name: 'acme_notes', key: ({ id }) => id });
export default () => new ContainerModule(({ bind }) => {
  bind(StateTable).toConstantValue(TABLE);
  provide(bind(HttpRouteContribution), { state: StateStore }, ({ state }) => ({ routes: [
    { path: '/v1/acme/notes', methods: ['GET'], acl: undefined, handle: () => json(state.snapshot().rows(TABLE).map(({ id }) => id)) },
    { path: '/v1/acme/note/:id', methods: ['PUT'], acl: undefined, answeredBy: { kind: 'leader' },
      handle: async ({ path }) => json((await state.transact((tx) => tx.put(TABLE, { id: path.id }))).index) },
  ] }));
});`;

const nodeJob = (id: string, type: string, body: string) => `job "${id}" {
  type = "${type}"
  task "t" {
    driver = "node"
    config { module = "local/main.mjs" }
    resources {
      cpu    = 20
      memory = 128
    }
    template {
      destination = "local/main.mjs"
      data        = ${JSON.stringify(body)}
    }
  }
}`;
const FILES = {
  'acme.mjs': EXTENSION,
  'worker.hcl': nodeJob(
    'worker',
    'service',
    'import { setTimeout } from "node:timers/promises"; export default ({ signal }) => setTimeout(1e9, 0, { signal }).catch(() => {});',
  ),
  'shop/package.json': '{ "name": "shop", "scripts": { "start": "node server.js" } }',
  'shop/server.js': "require('http').createServer((_, reply) => reply.end(process.env.WORD)).listen(process.env.PORT);",
  'shop.env': 'WORD=open',
};

/** Copies both programs of a checkout to where the hosts see them. */
function copyPrograms(checkout: string, shownVersion: string): string {
  const directory = createTempDirectory();
  for (const app of ['server', 'worker'] as const)
    cpSync(dirname(bundlePath(app, checkout)), join(directory, app), { recursive: true, dereference: true });
  cpSync(join(checkout, 'apps/server/node_modules/@lmdb'), join(directory, 'node_modules/@lmdb'), {
    recursive: true,
    dereference: true,
  });
  const files = checkout === root ? readdirSync(directory, { recursive: true, encoding: 'utf8' }) : [];
  for (const file of files.filter((name) => /\.[cm]js$/.test(name)).map((name) => join(directory, name)))
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll(`"${version}"`, `"${shownVersion}"`));
  // The pack of commands has fixed positions, so its version cannot be changed.
  if (checkout === root) cpSync(join(directory, 'server/program.mjs'), join(directory, 'server/main.mjs'));
  return directory;
}

const reason = whyNoHosts();

/** Sets up three servers and a client with tasks before the tests of the current block. */
function useRegion(earlier: string, checkoutOf: () => string) {
  const hosts = new TestHosts();
  const files = writeFiles(createTempDirectory(), FILES);
  const run = (name: string, command: string) => hosts.all.find((host) => host.name === name)!.run(command);
  async function on(name: string, command: string) {
    const { code, output } = await run(name, command);
    if (code !== 0) throw new Error(`${name}: \`${command}\` exited with ${code}:\n${output}`);
    return output.trim();
  }
  // A warning, such as that of a failover, would be mixed with the reply.
  const api = async (path: string, flags = '') =>
    JSON.parse(await on('s1', `steppe operator api ${flags} '${path}' 2>/dev/null`));
  /** As npm does, it replaces the files under the running agent. */
  const install = (name: string, from: string) =>
    on(
      name,
      `rm -rf /usr/local/lib/steppe; mkdir -p /usr/local/lib/steppe; cp -r ${from}/{server,worker,node_modules} /usr/local/lib/steppe
        chmod -R a+rX,go-w /usr/local/lib/steppe; chmod a+x /usr/local/lib/steppe/*/main.mjs
        ln -sf /usr/local/lib/steppe/server/main.mjs /usr/local/bin/steppe; ln -sf /usr/local/lib/steppe/worker/main.mjs /usr/local/bin/steppe-worker`,
    );
  const tokenFor = async (role: string) =>
    /steppe1-\S+/.exec(await on('s1', `steppe join-token create -role=${role}`))?.[0];
  const notesOn = async (name: string) => JSON.parse(await on(name, 'steppe operator api /v1/acme/notes 2>/dev/null'));
  const readTasks = async () =>
    (await api('/v1/allocations?task_states=true')).map(({ ID, ClientStatus, TaskStates }: Record<string, never>) => [
      ID,
      ClientStatus,
      Object.values<{ StartedAt: string }>(TaskStates ?? {})[0]?.StartedAt,
    ]);
  let tasks: unknown[][];

  beforeAll(async () => {
    chmodSync(files, 0o755);
    const old = copyPrograms(checkoutOf(), earlier);
    await hosts.create(ADDRESSES);
    await Promise.all(Object.keys(ADDRESSES).map((name) => install(name, old)));
    const extend = `install -m 644 ${files}/acme.mjs /usr/local/lib/acme.mjs; echo 'extension "acme" { module = "/usr/local/lib/acme.mjs" }' >> /etc/steppe/server.hcl`;
    await on('s1', `steppe init -no-start; ${extend}; steppe init`);
    for (const [name, flag] of [
      ['s2', ''],
      ['s3', '-systemd'],
    ] as const) {
      const join = `steppe join ${flag} %s ${ADDRESSES.s1} ${await tokenFor('server')}`;
      await on(name, `${join.replace('%s', '-no-start')}; ${extend}; ${join.replace('%s', '')}`);
    }
    const join = `steppe-worker join %s ${ADDRESSES.s1} ${await tokenFor('client')}`;
    // Hosts share the cgroups of the real machine.
    const edit = `sed -i 's/^client {/&\\n  cgroup_parent = "upgrade-${randomUUID()}"/; /driver.denylist/d' /etc/steppe/worker.hcl`;
    // A real release has written this line, and without it the upgrade would stop for the tasks.
    const sandbox = `grep -q allowed_isolation /etc/steppe/worker.hcl || echo 'plugin "node" { config { allowed_isolation = ["sandbox"] } }' >> /etc/steppe/worker.hcl`;
    await on('c1', `${join.replace('%s', '-no-start')}; ${edit}; ${sandbox}; ${join.replace('%s', '')}`);
    await on('s1', `steppe job run -detach ${files}/worker.hcl`);
    await on('s1', `steppe deploy -detach -env-file=${files}/shop.env ${files}/shop`);
    await eventually(() => api('/v1/acme/note/before', '-X PUT'));
    await eventually(async () => expect(await api('/v1/status/peers')).toHaveLength(3));
    tasks = await eventually(async () => {
      const all = await readTasks();
      expect(all.map(([, status]: string[]) => status)).toEqual(['running', 'running']);
      return all;
    });
  }, 1_800_000);
  afterAll(() => hosts.remove());
  const expectSameTasks = () => eventually(async () => expect(await readTasks()).toEqual(tasks));
  return { files, run, on, api, install, tokenFor, notesOn, expectSameTasks };
}

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)(`a region of ${SUPPORTED}`, () => {
  const { files, run, on, api, install, notesOn, expectSameTasks } = useRegion(SUPPORTED, buildSupported);
  const notes = ['before'];

  test('after an installation, doctor names both versions, and so does the check', async () => {
    await install('s1', '/run/shared');
    const doctor = await run('s1', 'steppe doctor');
    expect(doctor.output).toContain(`It runs version ${SUPPORTED}, and the installed steppe is ${version}`);
    const check = await on('s1', 'steppe upgrade -check');
    expect(check).toContain(`Upgrade from ${SUPPORTED} to ${version}`);
    await eventually(async () =>
      expect((await api('/v1/agent/members')).Members).toContainEqual(
        expect.objectContaining({ Tags: expect.objectContaining({ installed: version }) }),
      ),
    );
    await install('c1', '/run/shared');
    await eventually(async () => expect(await api('/v1/nodes')).toMatchObject([{ InstalledVersion: version }]));
  });

  test('a server is not restarted while the region needs it, or if the new version would not start', async () => {
    const pid = await on('s1', 'cat /var/lib/steppe/agent.pid');
    await on('s3', 'systemctl stop steppe');
    await eventually(async () => expect(await api('/v1/status/peers')).toHaveLength(2));
    const needed = await run('s1', 'steppe upgrade -timeout=1s');
    await on('s3', 'systemctl boot');
    expect(needed).toEqual({
      code: 1,
      output: expect.stringContaining(`2 of its 3 servers must work, and these are not healthy: ${ADDRESSES.s3}`),
    });
    await on('s1', 'mv /usr/local/lib/acme.mjs{,.away}');
    // The agent does not get this variable from the shell.
    await on(
      's1',
      `echo 'if (!process.env.ACME_KEY) process.exit(0); export default () => [];' > /usr/local/lib/acme.mjs`,
    );
    const broken = [await run('s1', 'ACME_KEY=1 steppe upgrade'), await run('s1', 'ACME_KEY=1 steppe start')];
    await on('s1', 'mv /usr/local/lib/acme.mjs{.away,}');
    const refusal = { code: 1, output: expect.stringMatching(/would not start:.*"acme": has ended/s) };
    expect(broken).toEqual([refusal, refusal]);
    expect(await on('s1', 'cat /var/lib/steppe/agent.pid')).toBe(pid);
  });

  test.each([
    ['s1', 'steppe upgrade'],
    ['s2', 'steppe start'],
    ['s3', 'steppe upgrade'],
    ['c1', 'steppe-worker upgrade'],
  ])(
    '%s runs the new version when `%s` returns, and the extension and the tasks keep working',
    async (name, command) => {
      if (name !== 's1') await install(name, '/run/shared');
      expect(await on(name, command)).toContain(`runs version ${SUPPORTED}`);
      const health = `curl -ski https://${ADDRESSES[name as 's1']}:4646/v1/agent/health`;
      expect((await on('s1', health)).toLowerCase()).toContain(`x-steppe-version: ${version}`);
      await eventually(() => api(`/v1/acme/note/${name}`, '-X PUT'));
      notes.push(name);
      for (const server of SERVERS)
        await eventually(async () => expect(await notesOn(server)).toEqual(notes.toSorted()));
      await expectSameTasks();
    },
  );

  test('afterwards, a repetition restarts nothing, and apps can be deployed', async () => {
    expect(await on('c1', 'steppe-worker upgrade; steppe-worker config validate /etc/steppe/worker.hcl')).not.toContain(
      'Restarting',
    );
    await on('s1', `steppe deploy -detach -isolation=sandbox -name=second ${files}/shop`);
    expect(await api('/v1/uploads')).not.toEqual([]);
    expect([await notesOn('s1'), await api('/v1/operator/state/unreadable')]).toEqual([notes.toSorted(), []]);
    expect((await run('s1', 'steppe doctor')).output).not.toContain('It runs version');
  });
});

skipUnless(
  describe,
  reason === undefined && HAS_RELEASES,
  reason ?? 'needs STEPPE_TEST_UPGRADE=1',
)('a region of 0.5.0', () => {
  const { run, on, api, install, tokenFor, expectSameTasks } = useRegion('0.5.0', () => buildRelease('9ace4ac8'));
  const refusal = { code: 1, output: expect.stringContaining(STEP) };
  const stopAgent = (name: string, directory: string) =>
    on(
      name,
      `pid=$(cat /var/lib/${directory}/agent.pid); kill -INT $pid; while kill -0 $pid 2>/dev/null; do sleep 0.1; done`,
    );
  const expectNode = (fields: object) => eventually(async () => expect(await api('/v1/nodes')).toMatchObject([fields]));
  const HELD = { Status: 'initializing', StatusDescription: expect.stringContaining(STEP) };

  test('its agents are neither restarted nor joined, and get no commands', async () => {
    const token = await tokenFor('client');
    await Promise.all(['s1', 'c1'].map((name) => install(name, '/run/shared')));
    for (const command of ['upgrade', 'upgrade -force', 'upgrade -check', 'start', 'app list', 'ingress status'])
      expect([command, await run('s1', `steppe ${command}`)]).toEqual([command, refusal]);
    expect(await run('c1', 'steppe-worker upgrade')).toEqual(refusal);
    const flags = '-dir=/var/tmp/other -name=other -no-start';
    expect(await run('c1', `steppe-worker join ${flags} ${ADDRESSES.s1} ${token}`)).toEqual(refusal);
    expect((await run('s1', 'steppe doctor')).output).toContain(STEP);
    await expectSameTasks();
  });

  test('a client that is started all the same keeps its tasks, and gets no new ones', async () => {
    await stopAgent('c1', 'steppe-worker');
    await run('c1', 'steppe-worker start');
    await expectNode({ ...HELD, Version: expect.stringContaining(version) });
    await expectSameTasks();
  });

  test('a server that is started all the same is not ready under an old leader', async () => {
    await stopAgent('s1', 'steppe');
    await eventually(async () =>
      expect(await on('s2', 'curl -sk https://10.0.0.12:4646/v1/status/leader')).toMatch(/10\.0\.0\.1[23]/),
    );
    expect(await run('s1', 'steppe start')).toEqual(refusal);
    await expectSameTasks();
  });

  test('once all have been stopped and started, their data has opened directly', async () => {
    await Promise.all(['s2', 's3'].map((name) => install(name, '/run/shared')));
    await stopAgent('s2', 'steppe');
    await run('s2', 'steppe start');
    await on('s3', 'systemctl stop steppe; steppe start -systemd');
    await expectNode({ Status: 'ready' });
    await expectSameTasks();
    expect(await api('/v1/operator/state/unreadable')).toEqual([]);
  });
});
