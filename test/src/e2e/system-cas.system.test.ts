import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MockServer, Program } from '@steppe/testing';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { tlsFixture } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppePath } from '../kit/programs.js';
import { runBatchTask, shell, startSingleNode } from '../kit/single-node.js';

const UNSET = Object.fromEntries(
  ['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS', 'https_proxy', 'no_proxy', 'NO_PROXY'].map((name) => [
    name,
    '',
  ]),
);

/** A site with a certificate of a private CA, and a proxy that leads only to this site. */
const server = await MockServer.start((_request, response) => response.end('"from the site"'), {
  tls: { cert: readFileSync(tlsFixture('server-global')), key: readFileSync(tlsFixture('server-global-key')) },
});
server.raw.on('connect', (_request, socket) => {
  socket.write('HTTP/1.1 200 OK\r\n\r\n');
  pipeline(socket, connect(server.port, '127.0.0.1'), socket, () => undefined);
});
const BEHIND_PROXY = 'https://server.global.nomad';

const cluster = new Cluster();
const node = cluster.add();
const directory = join(cluster.directory, 'cas');
beforeAll(() => {
  mkdirSync(directory);
  copyFileSync(tlsFixture('ca'), join(directory, 'company.crt'));
});
afterAll(() => cluster.stop('SIGTERM'));

async function ask(variables: Readonly<Record<string, string>>): Promise<string> {
  const environment = { ...UNSET, STEPPE_ADDR: server.url, ...variables };
  return (await finished(new Program(steppePath, ['operator', 'api', '/v1/status/leader'], { environment }))).text;
}

test.each([
  ['SSL_CERT_FILE', tlsFixture('ca')],
  ['SSL_CERT_DIR', directory],
  ['NODE_EXTRA_CA_CERTS', tlsFixture('ca')],
])('the command line trusts the CAs in %s', async (name, value) => {
  expect(await ask({ [name]: value })).toContain('from the site');
});

test('the command line trusts them for a proxy too', async () => {
  const variables = { SSL_CERT_DIR: directory, STEPPE_ADDR: BEHIND_PROXY, HTTPS_PROXY: server.url };
  expect(await ask(variables)).toContain('from the site');
});

test('a CA for the command line excludes those of the system', async () => {
  expect(await ask({ SSL_CERT_DIR: directory, STEPPE_CACERT: tlsFixture('stranger') })).toContain('local issuer');
});

test('the command line names a file of CAs that it cannot read, but only if it uses TLS', async () => {
  const variables = { SSL_CERT_FILE: tlsFixture('missing') };
  expect(await ask(variables)).toMatch(/SSL_CERT_FILE: cannot read .*missing\.pem.*local issuer/s);
  expect(await ask({ ...variables, STEPPE_ADDR: `http://127.0.0.1:${server.port}` })).not.toContain('SSL_CERT_FILE');
});

test("artifacts trust the CAs in the agent's environment, also through a proxy", async () => {
  await startSingleNode(
    node,
    `plugin "raw_exec" { config { enabled = true } }
     client { artifact { set_environment_variables = "HTTPS_PROXY,NO_PROXY" } }`,
    { ...UNSET, SSL_CERT_DIR: directory, HTTPS_PROXY: server.url, NO_PROXY: '127.0.0.1' },
  );
  const Artifacts = [`${server.url}/a`, `${BEHIND_PROXY}/b`].map((GetterSource) => ({ GetterSource }));
  expect(await runBatchTask(node, 'raw_exec', shell('cat local/a local/b'), { Artifacts })).toMatchObject({
    status: 'complete',
    output: '"from the site"'.repeat(2),
  });
});
