// @needs registry
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ownLoopbackHost } from '@steppe/testing';
import { readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../kit/api-client.js';
import { version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';
import { INSTALL_TIMEOUT_MS, Project, tarballs } from './project.js';

/** Names of the packages in a `node_modules` directory. */
const installed = (directory: string): readonly string[] =>
  readdirSync(directory)
    .filter((name) => !name.startsWith('.'))
    .flatMap((name) =>
      name.startsWith('@') ? readdirSync(join(directory, name)).map((rest) => `${name}/${rest}`) : [name],
    );

const configuration = (data: string, host: string, roles: string): string => `
  data_dir = "${data}"
  bind_addr = "${host}"
  advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
  ${roles}
`;

/** A program that prints the namespaces of a server with a data directory, and adds one. */
const storedNamespaces = (data: string): string => `
  const local = '127.0.0.1';
  const settings = {
    dataDir: ${JSON.stringify(data)},
    bindAddr: local,
    advertise: { http: local, rpc: local, serf: local },
    logLevel: 'off',
    server: { enabled: true, bootstrapExpect: 1 },
  };
  const config = { ...withSettings(defaultAgentConfig(), settings), ports: { http: 0, rpc: 0, serf: 0 } };
  const agent = createServerAgent({ config: resolveAddresses(config, () => []) });
  agent.start().then(async () => {
    const url = \`http://\${local}:\${agent.httpAddresses[0].port}/v1/\`;
    const namespaces = await (await fetch(url + 'namespaces?wait=10s')).json();
    console.log(namespaces.map(({ Name }) => Name).join(' '));
    await fetch(url + 'namespace', { method: 'PUT', body: '{"Name":"kept"}' });
    await agent.stop();
  });`;

describe('the tarballs of the apps, installed with npm', () => {
  const project = new Project();
  const host = ownLoopbackHost();
  const data = join(project.directory, 'data');
  const server = configuration(data, host, 'server { enabled = true bootstrap_expect = 1 }');
  beforeAll(
    () => project.run('npm', 'install', '--no-audit', '--no-fund', ...tarballs('server', 'worker')),
    INSTALL_TIMEOUT_MS,
  );
  afterAll(() => project.delete());

  test('add no packages but the binary of LMDB', () => {
    expect(installed(join(project.directory, 'node_modules'))).toEqual([
      `@lmdb/lmdb-${process.platform}-${process.arch}`,
      '@steppe/server',
      '@steppe/worker',
    ]);
  });

  test('read a job in TypeScript', async () => {
    project.write('job.ts', readFileSync(join(root, 'examples/web.ts'), 'utf8'));
    expect(await project.run('node_modules/.bin/steppe', 'job', 'run', '-output', 'job.ts')).toContain('"ID": "web"');
  });

  test('run a server with a data directory, and a worker that registers with it', async () => {
    project.write('server.hcl', server);
    project.write('worker.hcl', configuration(`${data}-worker`, ownLoopbackHost(), `client { servers = ["${host}"] }`));
    const agent = project.start('node_modules/.bin/steppe', 'agent', '-config=server.hcl');
    await agent.waitFor('cluster leadership acquired');
    const worker = project.start('node_modules/.bin/steppe-worker', '-config=worker.hcl');
    try {
      const api = new ApiClient(`http://${host}:4646`);
      await worker.waitFor('node registration complete');
      // The node is ready after its first heartbeat.
      await api.waitForNodes(1);
      expect(await project.run('npx', 'steppe', 'node', 'status', `-address=${api.url}`)).toMatch(/eligible +ready/);
      expect(readdirSync(join(project.directory, 'data/server/state'))).toContain('state.mdb');
    } finally {
      worker.kill('SIGINT');
      agent.kill('SIGINT');
      await Promise.all([worker.exit, agent.exit]);
    }
  });

  test('without the binary, only the lmdb engine fails, and says so', async () => {
    const binaries = join(project.directory, 'node_modules/@lmdb');
    renameSync(binaries, `${binaries}-away`);
    try {
      project.write('server.hcl', server);
      const failed = project.start('node_modules/.bin/steppe', 'agent', '-config=server.hcl');
      expect(await failed.exit).toBe(1);
      expect(failed.stderr).toContain(`the lmdb engine needs the optional package @lmdb/lmdb-${process.platform}`);
      const dev = project.start('node_modules/.bin/steppe', 'agent', '-dev', `-bind=${host}`);
      await dev.waitFor('agent started');
      dev.kill('SIGINT');
      await dev.exit;
    } finally {
      renameSync(`${binaries}-away`, binaries);
    }
  });

  test.each([
    ['an ES module', 'index.mjs', "import { createServerAgent } from '@steppe/server';"],
    ['CommonJS', 'index.cjs', "const { createServerAgent } = require('@steppe/server');"],
  ])('%s can run an agent in its process, which finds its stored state again', async (_kind, file, first) => {
    const library = first.replace('createServerAgent', 'defaultAgentConfig, resolveAddresses, withSettings');
    project.write(file, `${first}\n${library}\n${storedNamespaces(join(project.directory, `${file}-data`))}`);
    expect(await project.run(process.execPath, file)).toBe('default\n');
    expect(await project.run(process.execPath, file)).toBe('default kept\n');
  });
});

test(
  'pnpm installs the tarball of the server app without refusing anything',
  async () => {
    const project = new Project();
    try {
      const output = await project.run(join(root, 'node_modules/.bin/pnpm'), 'add', ...tarballs('server'));
      expect(output).not.toMatch(/warn|ignored/i);
      expect(await project.run('node_modules/.bin/steppe', 'version')).toContain(`Steppe v${version}\n`);
    } finally {
      await project.delete();
    }
  },
  INSTALL_TIMEOUT_MS,
);
