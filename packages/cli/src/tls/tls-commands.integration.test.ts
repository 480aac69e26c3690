import { loadX509 } from '@steppe/certificates/internal';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { runInMemory } from '../testing/scripted-agent.js';

const before = process.cwd();
let directory: string;
beforeEach(() => {
  directory = createTempDirectory();
  process.chdir(directory);
});
afterEach(() => {
  process.chdir(before);
});

const run = (line: string) => runInMemory(line.split(' '));
const read = (file: string): string => readFileSync(file, 'utf8');

describe('certificates of a new authority', () => {
  test('have the names, rights and files that agents expect', async () => {
    expect(await run('tls ca create')).toEqual({
      code: 0,
      out: '==> CA certificate saved to: nomad-agent-ca.pem\n==> CA certificate key saved to: nomad-agent-ca-key.pem\n',
      error: '',
    });
    const created = await run('tls cert create -server -region=eu -additional-ipaddress=2001:db8::1');
    expect(created.code).toBe(0);
    expect(created.error).toMatch(/^==> WARNING: /);
    const authority = new X509Certificate(read('nomad-agent-ca.pem'));
    const server = new X509Certificate(read('eu-server-nomad.pem'));
    expect(authority.ca).toBe(true);
    expect(server.ca).toBe(false);
    expect(server.checkIssued(authority)).toBe(true);
    expect(server.verify(authority.publicKey)).toBe(true);
    expect(server.checkPrivateKey(createPrivateKey(read('eu-server-nomad-key.pem')))).toBe(true);
    expect(server.subject).toBe('CN=server.eu.nomad');
    for (const name of ['server.eu.nomad', 'localhost']) expect(server.checkHost(name)).toBe(name);
    for (const address of ['127.0.0.1', '2001:db8::1']) expect(server.checkIP(address)).toBe(address);
    expect(Date.parse(server.validTo) - Date.parse(server.validFrom)).toBe(365 * 86_400_000);
    expect(statSync('eu-server-nomad-key.pem').mode & 0o777).toBe(0o600);
  });

  test('come with a warning if agents would refuse them for a server', async () => {
    await run('tls ca create');
    const create = 'tls cert create -server -ca=nomad-agent-ca.pem -key=nomad-agent-ca-key.pem';
    expect((await run(`${create} -domain=corp`)).error).toContain('Add -additional-dnsname=server.global.nomad');
    expect((await run(`${create} -domain=team -additional-dnsname=server.global.nomad`)).error).not.toContain('reject');
  });

  test('let agents connect to each other', async () => {
    for (const line of ['ca create', 'cert create -server', 'cert create -client']) {
      expect((await run(`tls ${line}`)).code).toBe(0);
    }
    const tlsOf = (role: string) => ({
      ca: read('nomad-agent-ca.pem'),
      cert: read(`global-${role}-nomad.pem`),
      key: read(`global-${role}-nomad-key.pem`),
    });
    const server = createServer({ ...tlsOf('server'), requestCert: true, rejectUnauthorized: true }, (socket) => {
      socket.end(`${socket.getPeerCertificate().subject.CN?.toString()}`);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const told = await new Promise((resolve, reject) => {
      const socket = connect({ host: '127.0.0.1', port, servername: 'server.global.nomad', ...tlsOf('client') });
      socket.once('data', (data) => resolve(data.toString()));
      socket.once('error', reject);
    });
    server.close();
    expect(told).toBe('client.global.nomad');
  });

  test('are limited to the domains of the authority', async () => {
    await run('tls ca create -name-constraint -domain=example -additional-domain=example.org -days=9');
    const { out } = await run('tls ca info example-agent-ca.pem');
    expect(out).toMatch(
      /^Serial Number +\d+\nIssuer CN +Nomad Agent CA \d+\nCommon Name +CN=Nomad Agent CA \d+,OU=Nomad,O=HashiCorp Inc\.,POSTALCODE=94105,.*,C=US\nExpiry Date +\S+ \S+ \+0000 UTC\n/,
    );
    expect(out).toMatch(/\nPermitted DNS Domains +\[example localhost nomad example\.org\]\n$/);
  });

  test.each(['::', '::1', '::ffff:192.0.2.1', '2001:db8:0:0:1::', 'FE80::A'])(
    'can be valid for %s',
    async (address) => {
      await run('tls ca create');
      await run(`tls cert create -cli -additional-ipaddress=${address}`);
      expect(new X509Certificate(read('global-cli-nomad.pem')).checkIP(address)).toBe(address);
    },
  );

  test('keep quotes, backslashes and number signs in the name of the authority', async () => {
    await run('tls ca create -common-name=#1 -country=DE -organization=a"b"c -organizational-unit=d\\e');
    const { subject } = new X509Certificate(read('nomad-agent-ca.pem')).toLegacyObject();
    expect(subject).toMatchObject({ CN: expect.stringMatching(/^#1 \d+$/), O: 'a"b"c', OU: 'd\\e' });
  });

  test('can have an authority with another name', async () => {
    const parts = '-common-name=Ünal -country=DE -organization=O,x -organizational-unit=U';
    await run(`tls ca create ${parts}`);
    const { out } = await run('tls ca info nomad-agent-ca.pem');
    expect(out).toMatch(/\nCommon Name +CN=Ünal \d+,OU=U,O=O\\,x,C=DE\n/);
  });
});

test('an authority may have an RSA key', async () => {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  const content = { serialNumber: Buffer.from([200]), subject: { commonName: 'own' }, permittedDomains: [] };
  const times = { validFrom: new Date(0), validTo: new Date('2090-01-01T00:00:00.123Z') };
  writeFileSync('own.pem', await (await loadX509()).signCa({ ...content, ...times, key: privateKey }));
  writeFileSync('own-key.pem', privateKey.export({ format: 'pem', type: 'pkcs8' }));
  const created = await run('tls cert create -cli -ca=own.pem -key=own-key.pem');
  expect(created).toMatchObject({ code: 0, error: '' });
  const own = new X509Certificate(read('own.pem'));
  expect(own.validTo).toBe('Jan  1 00:00:00 2090 GMT');
  expect(new X509Certificate(read('global-cli-nomad.pem')).verify(own.publicKey)).toBe(true);
});

describe('mistakes', () => {
  test.each([
    ['ca create -domain=x', 'Please provide the -name-constraint flag to use a custom domain constraint'],
    ['ca create -name-constraint', 'Please provide the -domain flag if you want to enable custom domain constraints'],
    ['ca create -country=DE', 'Please provide the -common-name flag when customizing the CA'],
    ['ca create -days=0', '-days must be at least 1, and end before the year 10000, got 0'],
    ['ca info x.pem', 'Error reading x.pem: no such file or directory'],
    [
      'ca info nomad-agent-ca-key.pem',
      'Error reading CA file nomad-agent-ca-key.pem: first PEM-block should be CERTIFICATE type',
    ],
    ['ca create', "CA certificate file 'nomad-agent-ca.pem' already exists"],
    ['cert create', 'Please provide either -server, -client, or -cli'],
    ['cert create -server -cli', 'Please provide either -server, -client, or -cli'],
    ['cert create -server -additional-ipaddress=x', 'not an IP address: "x"'],
    ['cert create -server -domain=x', 'Error reading x-agent-ca.pem: no such file or directory'],
    [
      'cert create -server -key=nomad-agent-ca.pem',
      'Error reading CA key nomad-agent-ca.pem: it has no unencrypted private key',
    ],
  ])('tls %s: %s', async (line, error) => {
    await run('tls ca create');
    const result = await run(`tls ${line}`);
    expect(result).toMatchObject({ code: 1, out: '' });
    expect(result.error.split('\n')[0]).toBe(error);
  });

  test('the key of another authority is refused', async () => {
    await run('tls ca create -name-constraint -domain=other');
    await run('tls ca create');
    const result = await run('tls cert create -client -key=other-agent-ca-key.pem');
    expect(result.error).toBe('The key in other-agent-ca-key.pem does not belong to the certificate of the CA\n');
  });
});
