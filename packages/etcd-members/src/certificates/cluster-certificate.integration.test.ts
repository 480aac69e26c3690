import { expect, test } from '@jest/globals';
import { Secret } from '@steppe/values';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createServer, connect } from 'node:tls';
import type { AddressInfo } from 'node:net';
import { clusterTls } from './cluster-certificate.js';

const key = (text: string): Secret => new Secret(Buffer.from(text.padEnd(32)).toString('base64'));

test('the certificate is valid, belongs to its key, and is the same on every server', () => {
  const tls = clusterTls([key('one')]);
  const certificate = new X509Certificate(tls.cert);
  expect(certificate.checkPrivateKey(createPrivateKey(tls.key))).toBe(true);
  expect(certificate.verify(certificate.publicKey)).toBe(true);
  expect(certificate.ca).toBe(true);
  expect(certificate.subject).toMatch(/^CN=steppe [\da-f]{16}$/);
  expect(clusterTls([key('one')])).toEqual(tls);
  expect(clusterTls([key('two')]).cert).not.toBe(tls.cert);
});

test.each([
  ['the same key', ['one'], ['one'], 'connected'],
  ['a common key during a rotation', ['new', 'old'], ['old', 'new'], 'connected'],
  ['different keys', ['one'], ['two'], 'refused'],
])('two servers with %s are %s', async (_, ours, theirs, outcome) => {
  const options = (names: string[]) => ({ ...clusterTls(names.map(key)), checkServerIdentity: () => undefined });
  const server = createServer({ ...options(ours), requestCert: true, rejectUnauthorized: true }, (socket) =>
    socket.end('hello'),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const result = await new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, ...options(theirs) });
    socket.once('data', () => resolve('connected'));
    socket.once('error', () => resolve('refused'));
  });
  server.close();
  expect(result).toBe(outcome);
});
