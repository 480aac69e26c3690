// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  createTempDirectory,
  eventually,
  PackageRegistry,
  skipUnless,
  writeFiles,
  writeNodeMirror,
} from '@steppe/testing';
import { exec } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { whyNoHosts } from '../docs/test-hosts.js';
import { Cluster } from '../kit/cluster.js';
import { runBatchTask } from '../kit/single-node.js';

const MAIN = fileURLToPath(new URL('../../../apps/server/dist/bundle/main.mjs', import.meta.url));
const LIBRARY = new URL('../../../packages/apps/dist/index.js', import.meta.url).href;
const API = new URL('../../../packages/api/dist/index.js', import.meta.url).href;
const HEADERS = join(process.execPath, '../../include/node');
const ADDON = `#include <node_api.h>
  NAPI_MODULE_INIT() { napi_value text; napi_create_string_utf8(env, "compiled", 8, &text); return text; }`;
const MACH_O = Buffer.from('cffaedfe0c000001', 'hex');
const VERSION = process.versions.node;

const cluster = new Cluster();
const agent = cluster.add();
const registry = new PackageRegistry();
const hasCompiler = [HEADERS, '/usr/bin/g++', '/usr/bin/make', '/usr/bin/python3'].every((path) => existsSync(path));
const reason = whyNoHosts() ?? (hasCompiler ? undefined : 'needs g++, make, python3 and the headers of Node.js');
const env: NodeJS.ProcessEnv = { PATH: process.env['PATH'], HOME: createTempDirectory() };
const project = createTempDirectory();

const run = async (line: string): Promise<string> =>
  (
    await promisify(exec)(`steppe() { node ${MAIN} "$@"; }; (${line}) 2>&1`, { cwd: project, env }).catch(
      (error: unknown) => Promise.reject(new Error((error as { stdout: string }).stdout)),
    )
  ).stdout;

const expectAnswer = (pattern: RegExp): Promise<void> =>
  eventually(async () => {
    const [service] = await agent.json<{ Address: string; Port: number }[]>('/v1/service/shop?healthy=true');
    expect(await (await fetch(`http://${service?.Address}:${service?.Port}`)).text()).toMatch(pattern);
  });

async function installAsOnMac(): Promise<void> {
  await registry.start();
  const names = ['darwin-arm64', `linux-${process.arch}`].map((platform) => {
    const [os, cpu] = platform.split('-');
    registry.publish(`@pixels/${platform}`, { os: [os], cpu: [cpu] }, { 'index.js': `module.exports = '${os}'` });
    return [`@pixels/${platform}`, '1.0.0'] as const;
  });
  registry.publish(
    'pixels',
    { optionalDependencies: Object.fromEntries(names) },
    { 'index.js': 'module.exports = require(`@pixels/${process.platform}-${process.arch}`)' },
  );
  registry.publish(
    'addon',
    { main: 'build/Release/a.node' },
    { 'a.c': ADDON, 'binding.gyp': '{ "targets": [{ "target_name": "a", "sources": ["a.c"] }] }' },
  );
  const where = `node -p "'runs ' + process.execPath"`;
  writeFiles(project, {
    '.npmrc': registry.npmrc,
    'package.json': JSON.stringify({
      name: 'shop',
      dependencies: { pixels: '1', addon: '1' },
      steppe: { healthyDeadline: '4m', release: where, cron: { report: { at: '0 3 29 2 *', run: where } } },
    }),
    'server.js': `process.on('SIGHUP', () => console.log('has a signal'));
      require('http').createServer((_, response) => response.end([require('pixels'), require('addon'), process.execPath, process.getuid()].join())).listen(process.env.PORT);`,
  });
  await run('npm install --os=darwin --cpu=arm64 --ignore-scripts --no-audit --no-update-notifier');
  writeFiles(project, { 'node_modules/addon/build/Release/a.node': MACH_O });
}

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('from a Mac, with the credential of an app', () => {
  beforeAll(async () => {
    const headers = readdirSync(HEADERS)
      .filter((name) => name.includes('.'))
      .map((name) => [`include/node/${name}`, readFileSync(join(HEADERS, name))] as const);
    const files = { 'bin/node': readFileSync(process.execPath), ...Object.fromEntries(headers) };
    env['STEPPE_NODE_MIRROR'] = writeNodeMirror([{ version: VERSION, files }]);
    chmodSync(dirname(agent.dataDir), 0o755);
    await agent.start({
      config: `acl { enabled = true }
        server { enabled = true bootstrap_expect = 1 scheduler_threads = false }
        client { enabled = true network_interface = "lo" cpu_total_compute = 4000 gc_interval = "1h" }
        plugin "node" { config { allowed_isolation = ["process", "sandbox"] } }`,
    });
    await agent.bootstrapAcl();
    await agent.waitForNodes(1);
    const file = join(createTempDirectory(), 'ci.json');
    await agent.command('connection export', '-app=shop', '-shared-namespace', file);
    env['STEPPE_CONNECTION'] = readFileSync(file, 'utf8');
    await installAsOnMac();
  });
  afterAll(() => cluster.stop());

  test('the library fetches and compiles what the node needs, and leaves the project alone', async () => {
    const list = (): Promise<string> => run('find . -printf "%p %C@\\n"');
    const before = await list();
    const program = writeFiles(createTempDirectory(), {
      'deploy.mjs': `import { ApiClient } from '${API}';
        import { applyPlan, buildApp, planChange, readApp } from '${LIBRARY}';
        const { address, token } = JSON.parse(process.env.STEPPE_CONNECTION);
        const client = new ApiClient({ address, token });
        const app = await readApp(client, 'shop');
        const plan = planChange(app, { kind: 'code', build: await buildApp(client, app, { directory: '.' }) });
        const { status, warnings } = await applyPlan(client, plan);
        console.log(plan.changes, status, warnings);`,
    });
    expect(await run(`node ${program}/deploy.mjs`)).toMatch(/A node compiles addon[^]*deployed undefined/);
    await expectAnswer(/^linux,compiled,/);
    expect(await list()).toBe(before);
  });

  test('nothing is fetched or compiled again, also after a garbage collection', async () => {
    await agent.command('system gc');
    const output = await run('steppe deploy');
    expect(output).toContain('No changes');
    expect(output).not.toMatch(/Download|Compiling|Warning/);
  });

  test('every task of an app has its own Node.js, which returns with a revert', async () => {
    writeFiles(project, { 'node_modules/addon/a.c': `${ADDON}\n` });
    const own = 'runs /local/node/bin/node';
    expect(await run(`steppe deploy -node=${Number.parseInt(VERSION, 10)}`)).toContain(own);
    await expectAnswer(/^linux,compiled,\/local\/node\/bin\/node,65534$/);
    expect(await run('steppe deploy -node=')).not.toContain(own);
    await run('STEPPE_NODE_MIRROR=/nonexistent steppe app revert');
    await expectAnswer(/local\/node/);
    expect(await run('steppe app run -i=false node -p process.execPath')).toContain('/local/node/bin/node');
    await run('steppe job periodic force -detach shop/cron-report');
    await eventually(async () => expect(await run('steppe app logs -all -process=report')).toContain(own));
    const [{ AllocID = '' } = {}] = await agent.json<{ AllocID?: string }[]>('/v1/service/shop?healthy=true');
    await agent.command('alloc signal', '-s=SIGHUP', AllocID);
    await eventually(async () => expect(await run('steppe app logs')).toContain('has a signal'));
    const file = join(createTempDirectory(), 'profile');
    expect(await agent.command('profile cpu', `-alloc=${AllocID}`, '-seconds=1', `-o=${file}`)).toMatchObject({
      code: 0,
    });
  }, 600_000);

  test('the driver runs an executable only in the sandbox', async () => {
    const { events } = await runBatchTask(agent, 'node', {
      module: 'a.js',
      isolation: 'process',
      executable: '/bin/true',
    });
    expect(events).toContain('needs isolation = "sandbox"');
  });

  test('a module that no longer compiles stops the deployment, and one that never has gets a warning', async () => {
    writeFiles(project, { 'node_modules/addon/a.c': '#error broken source' });
    await expect(run('steppe deploy')).rejects.toThrow(/broken source[^]*Nothing was deployed/);
    // Under another name it has no earlier result, and the app no longer loads it.
    writeFiles(project, {
      'node_modules/addon/package.json': '{ "name": "other-addon", "version": "1.0.0" }',
      'node_modules/addon/index.js': '',
    });
    expect(await run('steppe deploy')).toMatch(
      /broken source[^]*is deployed[^]*addon could not be compiled[^]*addon is built for darwin/,
    );
  });
});
