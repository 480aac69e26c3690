import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, type Program } from '@steppe/testing';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished } from '../kit/programs.js';
import { createReader, statusesFor, type Token } from './acl-tokens.js';

const SECRET = 'cAnArY-5eCr3t';
const cluster = new Cluster({ hasAcl: true });
const secretFile = cluster.write('state-secret', 'a secret of at least 32 characters\n');
const server = cluster.addServer({
  name: 'solo',
  server: `bootstrap_expect = 1 state { secret_file = "${secretFile}" }`,
});
beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

test('a second server of the region is rejected with an error that explains the fix', async () => {
  const second = cluster.addServer({ name: 'second', seeds: [server.host], joinFirst: true });
  const { code, text } = await finished(second.spawn());
  expect(code).toBe(1);
  expect(text).toMatch(/member 'solo\.one' is a second server of region 'one'.*set server\.bootstrap_expect/);
});

test('only one agent at a time uses a data directory', async () => {
  const { code, text } = await finished(cluster.addServer({ name: server.name }).spawn());
  expect(code).toBe(1);
  expect(text).toContain(`uses ${join(server.dataDir, 'server')}: stop it, or give each agent its own data_dir`);
});

test('a plan names the allocations that registering the job would create', async () => {
  const job = cluster.write(
    'sleep.hcl',
    'job "sleep" {\n group "g" {\n  count = 4\n  task "t" {\n   driver = "raw_exec"\n   config { command = "sleep" }\n  }\n }\n}',
  );
  const { code, text } = await server.command('job plan', job);
  expect(text).toContain('+ Task Group: "g" (4 create)');
  expect(text).toContain('WARNING: Failed to place all allocations.');
  expect(code).toBe(1);
});

describe('after a kill', () => {
  let killed: Program;
  let reader: Token;
  let variable: unknown;

  beforeAll(async () => {
    const worker = await cluster.addWorker({ name: 'kept', servers: [server.host] }).start();
    await server.waitForNodes(1);
    await worker.stop('SIGKILL');
    reader = await createReader(server, '1h');
    variable = await server.put('/v1/var/a/b', { Items: { k: SECRET } });
    await server.put('/v1/operator/keyring/rotate?full=true');
    killed = server.program;
    await server.stop('SIGKILL');
    await server.start();
  });

  test('nodes, tokens and variables are still there', async () => {
    expect(await server.json('/v1/nodes')).toMatchObject([{ Name: 'kept', Status: 'ready' }]);
    expect(await statusesFor(reader, [server])).toEqual([200]);
    expect((await server.request('/v1/acl/tokens')).status).toBe(200);
    expect(await server.json('/v1/var/a/b')).toEqual(variable);
  });

  test('an interrupted rotation of the root key continues', () =>
    eventually(async () => {
      const keys = await server.json<readonly { readonly State: string }[]>('/v1/operator/keyring/keys');
      expect(keys.map(({ State }) => State).toSorted()).toEqual(['active', 'inactive']);
    }));

  test('neither files nor logs contain the values of variables', () => {
    const texts = readdirSync(server.dataDir, { recursive: true, withFileTypes: true })
      .filter((file) => file.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
    expect(texts.some((text) => text.includes('a/b'))).toBe(true);
    for (const text of [...texts, killed.stdout, server.program.stdout]) {
      expect([text.includes(SECRET), text.includes('PRIVATE KEY')]).toEqual([false, false]);
    }
  });

  test('a reset file allows another bootstrap', async () => {
    const bootstrap = () => server.request('/v1/acl/bootstrap', { method: 'PUT', token: '' });
    const index = /reset index: (\d+)/.exec((await bootstrap()).text)?.[1] ?? '';
    const reset = join(server.dataDir, 'server', 'acl-bootstrap-reset');
    writeFileSync(reset, '1');
    expect((await bootstrap()).text).toBe(`Invalid bootstrap reset index (specified 1, reset index: ${index})`);
    writeFileSync(reset, `  ${index}\n`);
    const { SecretID } = JSON.parse((await bootstrap()).text) as Token;
    expect(SecretID).not.toBe(server.token);
    for (const token of [server.token, SecretID]) {
      expect((await server.request('/v1/acl/tokens', { token })).status).toBe(200);
    }
    expect((await bootstrap()).status).toBe(400);
  });
});
