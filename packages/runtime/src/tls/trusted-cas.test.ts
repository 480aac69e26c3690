import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import tls from 'node:tls';
import { clientTls, proxyTls, withTrustProblems } from './client-tls.js';
import { readTrustedCas } from './trusted-cas.js';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'steppe-cas-'));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(root, { recursive: true });
});

const pem = (name: string, label = 'CERTIFICATE'): string =>
  `-----BEGIN ${label}-----\n${name}\n-----END ${label}-----\n`;

function write(path: string, text: string): string {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
  return join(root, path);
}

function read(environment: Readonly<Record<string, string>> = {}) {
  const { certificates, problems } = readTrustedCas({ environment, root, builtIn: () => [pem('node')] });
  return { names: certificates.map((text) => text.split(/\r?\n/)[1] ?? '').toSorted(), problems };
}

test.each([
  ['Debian', '/etc/ssl/certs/ca-certificates.crt'],
  ['Red Hat', '/etc/pki/tls/certs/ca-bundle.crt'],
  ['Fedora', '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem'],
  ['SUSE', '/etc/ssl/ca-bundle.pem'],
  ['Alpine', '/etc/ssl/cert.pem'],
  ['a system without a bundle', '/etc/ssl/certs/0a1b2c3d.0'],
])('finds the CAs of %s, each once', (_, path) => {
  write(path, `# Company\n${pem('company')}${pem('node').replaceAll('\n', '\r\n')}${pem('no', 'TRUSTED CERTIFICATE')}`);
  expect(read()).toEqual({ names: ['company', 'node'], problems: [] });
});

test('the variables replace the default bundle and directories, or add to them', () => {
  write('/etc/ssl/cert.pem', pem('bundle'));
  write('/etc/ssl/certs/one.pem', pem('directory'));
  write('/a/a.pem', pem('a'));
  write('/b/nested/c.pem', pem('c'));
  symlinkSync(write('/target.pem', pem('b')), join(root, 'b/link.0'));
  const file = { SSL_CERT_FILE: write('/file.pem', pem('file')) };
  const directories = { SSL_CERT_DIR: `${root}/a::${root}/b` };
  const extra = { NODE_EXTRA_CA_CERTS: write('/extra.pem', pem('extra')) };
  expect(read({ SSL_CERT_FILE: '', SSL_CERT_DIR: '' }).names).toEqual(['bundle', 'directory', 'node']);
  expect(read(file).names).toEqual(['directory', 'file', 'node']);
  expect(read(directories).names).toEqual(['a', 'b', 'bundle', 'node']);
  expect(read(extra).names).toEqual(['bundle', 'directory', 'extra', 'node']);
  expect(read({ ...file, ...directories, ...extra })).toEqual({ names: ['a', 'b', 'extra', 'file'], problems: [] });
});

test('names what it cannot use, and keeps the rest', () => {
  write('/a/a.pem', pem('a'));
  expect(read({ SSL_CERT_FILE: '/dev/zero', SSL_CERT_DIR: `${root}/missing:${root}/a` })).toEqual({
    names: ['a'],
    problems: [
      'SSL_CERT_FILE: /dev/zero contains no certificate in PEM format',
      `SSL_CERT_DIR: cannot read ${root}/missing (ENOENT)`,
    ],
  });
  write('/etc/ssl/cert.pem', pem('bundle'));
  symlinkSync('ca-bundle.pem', join(root, 'etc/ssl/ca-bundle.pem'));
  expect(read()).toEqual({
    names: ['bundle', 'node'],
    problems: [`the system's CAs: cannot read ${root}/etc/ssl/ca-bundle.pem (ELOOP)`],
  });
});

test("builds one context for the system's CAs, and only when a connection needs them", () => {
  const create = jest.spyOn(tls, 'createSecureContext');
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  jest.replaceProperty(process, 'env', { SSL_CERT_FILE: `${root}/missing`, SSL_CERT_DIR: root });
  expect(clientTls({ ca: '' })).toEqual({ ca: [''], allowPartialTrustChain: true, rejectUnauthorized: true });
  expect(clientTls({ verify: false })).toEqual({ ca: [], allowPartialTrustChain: true, rejectUnauthorized: false });
  expect(proxyTls(new URL('http://localhost'))).toEqual({});
  expect([create.mock.calls, warn.mock.calls]).toEqual([[], []]);

  expect(clientTls().secureContext).toBe(proxyTls(new URL('https://localhost')).secureContext);
  expect(create).toHaveBeenCalledTimes(1);
  const problem = `SSL_CERT_FILE: cannot read ${root}/missing (ENOENT)`;
  expect(warn.mock.calls).toEqual([[problem, 'TlsWarning']]);
  const explained = (code: string): string => withTrustProblems(Object.assign(new Error('no'), { code })).message;
  expect(['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'ECONNRESET'].map(explained)).toEqual([`no; ${problem}`, 'no']);
});
