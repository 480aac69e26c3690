import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, Program } from '@steppe/testing';
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { connect as connectTls } from 'node:tls';
import { fileURLToPath } from 'node:url';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster, startBuiltAgent } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';

const cluster = new Cluster();
const { directory } = cluster;
const count = availableParallelism();
afterEach(() => cluster.stop());

describe('signals and exit codes', () => {
  const leaving = 'leave_on_interrupt = true\nleave_on_terminate = true\n';

  test.each([
    ['SIGINT', '', 1],
    ['SIGTERM', '', 1],
    ['SIGINT', leaving, 0],
    ['SIGTERM', leaving, 0],
  ] as const)('%s with %p ends the agent with %i, streams and idle connections open', async (signal, text, code) => {
    const config = cluster.write(`${signal}-${code}.hcl`, text);
    const { program, url, host } = await startBuiltAgent(`-config=${config}`);
    const stream = await fetch(`${url}/v1/agent/monitor?plain=true`);
    const idle = connect(4646, host);
    idle.on('error', () => undefined);
    await once(idle, 'connect');
    program.kill(signal);
    expect(await program.exit).toBe(code);
    expect(program.output).toContain(`==> Caught signal: ${signal}`);
    // Waits for the agent to close the stream.
    await stream.text().catch(() => undefined);
    idle.destroy();
  });

  test('SIGHUP with a key that does not match the certificate changes nothing and logs the reason', async () => {
    const fixture = (name: string): string =>
      fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));
    const [cert, key] = [join(directory, 'cert.pem'), join(directory, 'key.pem')];
    copyFileSync(fixture('server-global'), cert);
    copyFileSync(fixture('server-global-key'), key);
    const settings = (level: string) =>
      `log_level = "${level}"\ntls {\n  http = true\n  cert_file = "${cert}"\n  key_file = "${key}"\n}\n`;
    const config = cluster.write('tls.hcl', settings('INFO'));
    const { program, host } = await startBuiltAgent(`-config=${config}`, '-log-level=');
    copyFileSync(fixture('stranger'), cert);
    writeFileSync(config, settings('DEBUG'));
    program.kill('SIGHUP');
    await program.waitFor('==> Reload failed: tls.cert_file and tls.key_file cannot be used together');
    expect(program.output).not.toContain('log level changed');
    copyFileSync(fixture('stranger-key'), key);
    program.kill('SIGHUP');
    await program.waitFor('configuration reloaded');
    const socket = connectTls({ host, port: 4646, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    expect(socket.getPeerCertificate().subject.CN).toBe('stranger');
    socket.destroy();
    program.kill('SIGINT');
    expect(await program.exit).toBe(1);
  });
});

describe('a running agent', () => {
  const schedulers = (workers: number, types = '["batch"]') =>
    `server {\n  num_schedulers = ${workers}\n  enabled_schedulers = ${types}\n}\n`;
  // The shared cluster ends after each test, with every process that uses its directory.
  const config = new Cluster().write('reload.hcl', `log_level = "INFO"\n${schedulers(count)}`);
  let agent: BuiltAgent;
  beforeAll(async () => {
    agent = await startBuiltAgent(`-config=${config}`, '-log-level=');
  });
  afterAll(async () => {
    await agent.stop('SIGINT');
    expect(await agent.program.exit).toBe(1);
  });

  function reload(text: string): void {
    writeFileSync(config, text);
    agent.program.kill('SIGHUP');
  }

  async function listWorkers(): Promise<readonly string[]> {
    const reply = await agent.json<{ schedulers: { id: string; enabled_schedulers: string[] }[] }>(
      '/v1/agent/schedulers',
    );
    for (const { enabled_schedulers } of reply.schedulers) expect(enabled_schedulers).toEqual(['_core', 'batch']);
    return reply.schedulers.map(({ id }) => id);
  }

  test('has the scheduler workers of its configuration', async () => {
    expect(await listWorkers()).toHaveLength(count);
  });

  test('SIGHUP reloads, and logs which settings changed and which need a restart', async () => {
    const { program } = agent;
    reload(`log_level = "DEBUG"\nregion = "elsewhere"\n${schedulers(count)}`);
    await program.waitFor('restart');
    expect(await agent.json('/v1/agent/self')).toMatchObject({ config: { LogLevel: 'DEBUG', Region: 'global' } });
    expect(program.stdout).toMatch(/log_level/);
    expect(program.stdout).toMatch(/region/);
    reload('log_levle = "WARN"\n');
    await program.waitFor('log_levle');
    expect((await agent.request('/v1/agent/health')).status).toBe(200);
  });

  test('scheduler workers follow a reload, and stay unchanged if it is invalid', async () => {
    const half = Math.floor(count / 2);
    reload(schedulers(half));
    const ids = await eventually(async () => {
      const now = await listWorkers();
      expect(now).toHaveLength(half);
      return now;
    });
    const refused = /failed to read configuration|received invalid arguments for scheduler pool reload; ignoring/g;
    const refusals = () => agent.program.output.match(refused)?.length ?? 0;
    for (const text of [schedulers(100_000), schedulers(-1), schedulers(1, '["cron"]')]) {
      const before = refusals();
      reload(text);
      await eventually(() => expect(refusals()).toBe(before + 1));
      expect(await listWorkers()).toEqual(ids);
    }
  });

  test('makes another one at its address print one sentence and exit with code 1', async () => {
    const { code, text } = await finished(steppe('agent', '-dev', `-bind=${agent.host}`));
    expect(code).toBe(1);
    expect(text).toMatch(/(?:^|\n)==> [^\n]*listen tcp [\d.]+:\d+: bind: address already in use\n$/);
  });
});

test('systemd is notified when the agent is ready, reloads and stops, in this order', async () => {
  const log = cluster.write('notified', '');
  const program = join(directory, 'systemd-notify');
  writeFileSync(program, `#!/bin/sh\necho "$@" >> ${log}\n`, { mode: 0o755 });
  const environment = { NOTIFY_SOCKET: '/run/systemd/notify', PATH: `${directory}:${process.env['PATH']}` };
  const agent = cluster.add({ isDev: true, environment }).spawn();
  const lines = (): readonly string[] => readFileSync(log, 'utf8').trim().split('\n');
  await eventually(() => expect(lines()).toEqual(['READY=1']));
  agent.kill('SIGHUP');
  await eventually(() => expect(lines()).toHaveLength(3));
  agent.kill('SIGINT');
  expect(await agent.exit).toBe(1);
  await eventually(() =>
    expect(lines()).toEqual([
      'READY=1',
      expect.stringMatching(/^RELOADING=1 MONOTONIC_USEC=\d+$/),
      'READY=1',
      'STOPPING=1',
    ]),
  );
});

describe('scheduler workers', () => {
  test.each([
    ['above', `num_schedulers = ${count + 1}`, `number of schedulers should be between 0 and ${count}`],
    ['below', 'num_schedulers = -1', 'server.num_schedulers must be at least 0, got -1'],
    [
      'unknown',
      'enabled_schedulers = ["cron"]',
      'invalid configuration: unknown scheduler "cron" in enabled schedulers',
    ],
  ])('%s: %s stops the start with an error that names the valid values', async (name, setting, reason) => {
    const config = cluster.write(`schedulers-${name.replaceAll(' ', '-')}.hcl`, `server {\n  ${setting}\n}\n`);
    const { code, text } = await finished(steppe('agent', '-dev', `-bind=${ownLoopbackHost()}`, `-config=${config}`));
    expect(code).toBe(1);
    expect(text).toContain(reason);
  });
});

describe('signals during startup', () => {
  const starting = async (): Promise<Program> => {
    const program = steppe('agent', '-dev', `-bind=${ownLoopbackHost()}`);
    await program.waitFor('state opened');
    return program;
  };

  test('SIGHUP reloads after startup', async () => {
    const program = await starting();
    program.kill('SIGHUP');
    await program.waitFor('configuration reloaded');
    expect(program.output.indexOf('agent started')).toBeLessThan(program.output.indexOf('configuration reloaded'));
    program.kill('SIGINT');
    expect(await program.exit).toBe(1);
  });

  test('SIGINT stops it', async () => {
    const program = await starting();
    program.kill('SIGINT');
    expect(await program.exit).toBe(1);
    expect(program.stdout).toContain('==> Caught signal: SIGINT\n');
    expect(program.stderr).toBe('');
  });
});

describe('a failed start prints one sentence and exits with code 1', () => {
  test('no role', async () => {
    // Without an address, a machine that has only loopback reports that first.
    expect(await finished(steppe('agent', '-bind=192.0.2.1'))).toEqual({
      code: 1,
      text: '==> Must specify either server, client or dev mode for the agent.\n',
    });
  });

  test.each([
    ['an unknown key', 'datacentre = "dc1"\n', 'unexpected keys datacentre (line 1)'],
    ['a wrong type', 'ports {\n  http = "many"\n}\n', 'ports.http must be an integer, got "many" (line 2)'],
    ['a syntax error', 'server {\n', 'At 2:1: object expected closing RBRACE got: EOF'],
  ])('%s names the file, line and key', async (name, text, reason) => {
    const config = cluster.write(`${name.replaceAll(/\W/g, '-')}.hcl`, text);
    expect(await finished(steppe('agent', '-dev', `-config=${config}`))).toEqual({
      code: 1,
      text: `==> Error loading configuration from ${config}: Error loading ${config}: ${reason}\n`,
    });
  });

  test('an unknown flag', async () => {
    const { code, text } = await finished(steppe('agent', '-dve'));
    expect(code).toBe(1);
    expect(text).toContain('-dve');
  });
});

test('a worker registers with a server on the same machine and becomes ready', async () => {
  const { host, program: server } = await cluster
    .add({ config: 'server { enabled = true bootstrap_expect = 1 }' })
    .start();
  const config = `ports { http = 4656 }\n client { servers = ["${host}:4647"] }`;
  const worker = cluster.add({ name: 'worker', app: 'worker', host, config, flags: ['-node=worker-1'] }).spawn();
  await worker.waitFor('node registration complete');
  const nodes = (await (await fetch(`http://${host}:4646/v1/nodes`)).json()) as Record<string, unknown>[];
  expect(nodes).toMatchObject([{ Name: 'worker-1', Status: expect.stringMatching(/^(initializing|ready)$/) }]);
  const id = nodes[0]?.['ID'];
  const seen = await fetch(`http://${host}:4656/v1/node/${String(id)}`);
  expect(await seen.json()).toMatchObject({ ID: id, Name: 'worker-1' });
  expect((await fetch(`http://${host}:4656/v1/agent/members`)).status).toBe(200);
  worker.kill('SIGINT');
  server.kill('SIGINT');
  expect([await worker.exit, await server.exit]).toEqual([1, 1]);
});

test('a program that embeds an agent exits by itself after the agent has stopped', async () => {
  const source = `
    import { createServerAgent } from '@steppe/server';
    import { nodeHost } from '@steppe/agent';
    import { diskFiles, loadAgentConfig, machineInterfaces, parseAgentFlags } from '@steppe/config';
    const { config } = loadAgentConfig(
      { flags: parseAgentFlags(['-dev', '-bind=${ownLoopbackHost()}']), environment: {} },
      { files: diskFiles, interfaces: machineInterfaces, cpuCount: 2 },
    );
    const host = { ...nodeHost(process, async () => config), writeLog: () => undefined };
    const agent = createServerAgent({ config, host });
    await agent.start();
    const { host: address, port } = agent.httpAddresses[0];
    for (const path of ['health', 'members', 'self', 'host', 'pprof/heap', 'pprof/profile?seconds=1']) {
      await (await fetch(\`http://\${address}:\${port}/v1/agent/\${path}\`)).arrayBuffer();
    }
    const monitor = await fetch(\`http://\${address}:\${port}/v1/agent/monitor\`);
    await agent.stop();
    await monitor.arrayBuffer().catch(() => undefined);
    process.on('exit', () => console.log('ended by itself, holding', process.getActiveResourcesInfo().filter((name) => /Server|Socket|TCP|Timeout/.test(name))));
  `;
  const here = fileURLToPath(new URL('../../dist/e2e/', import.meta.url));
  const script = join(here, 'embedding-program.mjs');
  writeFileSync(script, source);
  const program = new Program(script, []);
  expect([await program.exit, program.output]).toEqual([0, 'ended by itself, holding []\n']);
  rmSync(script);
});
