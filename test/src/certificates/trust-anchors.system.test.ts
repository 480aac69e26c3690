import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createCa, type CertificateAuthority } from '@steppe/certificates';
import { crossSign } from '@steppe/certificates/internal';
import { openHttpRequest } from '@steppe/runtime/http/internal';
import { ConsulServer, eventually, hasConsul, hasVault, skipUnless, VaultServer } from '@steppe/testing';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { Cluster } from '../kit/cluster.js';
import { HOUR_MS } from '../kit/observed-clock.js';
import { finished, runProgram, steppePath } from '../kit/programs.js';
import { newCa, writeTlsFiles } from './issuing-agents.js';

const NAME = 'server.global.nomad';
const CORRUPT = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';

const cluster = new Cluster();
const root = await newCa();

async function createIntermediate(name: string): Promise<CertificateAuthority> {
  const ca = await createCa({ name, nowMs: Date.now(), lifetimeMs: 5_000 * HOUR_MS });
  return { ...ca, certificate: await crossSign(ca, root) };
}

/** The certificate comes with its whole chain, and the CA file has only its issuer. */
async function writeFiles(ca: CertificateAuthority, role: 'server' | 'client') {
  const file = await writeTlsFiles(cluster.directory, ca, { role, hosts: [], ageHours: 0 });
  appendFileSync(file('cert'), ca.certificate + root.certificate);
  return { caFile: file('ca'), certFile: file('cert'), keyFile: file('key') };
}

const issuer = await createIntermediate('Issuing CA');
const [ofServer, ofClient] = [await writeFiles(issuer, 'server'), await writeFiles(issuer, 'client')];
const ofSibling = await writeFiles(await createIntermediate('Sibling CA'), 'client');
const caPath = join(cluster.write('cas/below/ca.pem', issuer.certificate), '../..');

const tlsBlock = ({ caFile, certFile, keyFile }: typeof ofServer): string => `tls {
  http = true rpc = true verify_https_client = true
  ca_file = "${caFile}" cert_file = "${certFile}" key_file = "${keyFile}"
}`;
const server = cluster.add({ config: `server { enabled = true bootstrap_expect = 1 } ${tlsBlock(ofServer)}` });

const variablesOf = (program: string, { certFile, keyFile } = ofClient) => ({
  [`${program}_CLIENT_CERT`]: certFile,
  [`${program}_CLIENT_KEY`]: keyFile,
  [`${program}_TLS_SERVER_NAME`]: NAME,
});
const connection = { NOMAD_ADDR: `https://${server.host}:4646`, ...variablesOf('NOMAD') };
const run = (command: string, variables: object) =>
  finished(runProgram(steppePath, command.split(' '), { environment: { ...connection, ...variables } }));

async function read<T>(path: string): Promise<T> {
  const [cert, key] = [readFileSync(ofClient.certFile), readFileSync(ofClient.keyFile)];
  const tls = { ca: root.certificate, cert, key, servername: NAME };
  const response = await openHttpRequest({ url: new URL(path, connection.NOMAD_ADDR), method: 'GET', tls });
  return (await json(response)) as T;
}

beforeAll(async () => {
  await server.start();
  await eventually(() => read('/v1/nodes'));
});
afterAll(() => cluster.stop());

test.each([
  ['an intermediate CA', { NOMAD_CACERT: ofClient.caFile }],
  ['a CA with CR line ends', { NOMAD_CACERT: cluster.write('cr.pem', issuer.certificate.replaceAll('\n', '\r')) }],
  ['a CA after a corrupt one', { NOMAD_CACERT: cluster.write('corrupt.pem', CORRUPT + issuer.certificate) }],
  ['a subdirectory', { NOMAD_CAPATH: caPath }],
  ["the system's CAs", { SSL_CERT_FILE: ofClient.caFile }],
  ['an address as the server name', { NOMAD_CACERT: ofClient.caFile, NOMAD_TLS_SERVER_NAME: '127.0.0.1' }],
])('a command verifies the agent with %s', async (_, variables) => {
  expect(await run('namespace list', variables)).toEqual({ code: 0, text: expect.stringContaining('default') });
});

test('neither side trusts another intermediate of the same root', async () => {
  const asCa = await run('namespace list', { NOMAD_CACERT: ofSibling.caFile, NOMAD_CAPATH: caPath });
  expect(asCa.text).toContain(`which is not in ${ofSibling.caFile}`);
  const asCaller = await run('namespace list', { NOMAD_CACERT: ofClient.caFile, ...variablesOf('NOMAD', ofSibling) });
  expect(asCaller.code).toBe(1);
});

skipUnless(
  describe,
  hasConsul && hasVault,
  'Consul or Vault is not installed',
)('with the variables of Consul and Vault', () => {
  let consul: ConsulServer;
  let vault: VaultServer;
  beforeAll(async () => {
    consul = await ConsulServer.start({ acl: true, tls: ofServer });
    cluster.onStop(() => consul.stop());
    vault = await VaultServer.start({ tls: ofServer });
    cluster.onStop(() => vault.stop());
  });

  test('a client agent reaches both, and its server, by mutual TLS', async () => {
    const environment = {
      ...variablesOf('CONSUL'),
      CONSUL_HTTP_ADDR: `${consul.host}:8501`,
      CONSUL_HTTP_SSL: 'true',
      CONSUL_HTTP_TOKEN_FILE: cluster.write('token', `${consul.rootToken}\n`),
      CONSUL_CAPATH: caPath,
      ...variablesOf('VAULT'),
      VAULT_CACERT: ofClient.caFile,
    };
    const config = `${tlsBlock(ofClient)}
      client { servers = ["${server.host}"] }
      vault { enabled = true address = "https://${vault.host}:8443" }`;
    await cluster.add({ app: 'worker', config, environment }).start();
    await eventually(async () => {
      const [{ ID }] = await read<[{ ID: string }]>('/v1/nodes');
      const { Attributes } = await read<{ Attributes: object }>(`/v1/node/${ID}`);
      expect(Object.keys(Attributes)).toEqual(expect.arrayContaining(['consul.version', 'vault.version']));
    });
  });

  test('setup vault reaches Vault, and names the variables that it ignores', async () => {
    const variables = {
      ...variablesOf('VAULT'),
      VAULT_ADDR: `https://${vault.host}:8443`,
      VAULT_TOKEN: vault.rootToken,
      VAULT_CACERT_BYTES: issuer.certificate,
      VAULT_MAX_RETRIES: '1',
    };
    const text = expect.stringContaining('no effect in Steppe: VAULT_MAX_RETRIES');
    expect(await run('setup vault -y -destroy', variables)).toEqual({ code: 0, text });
  });
});
