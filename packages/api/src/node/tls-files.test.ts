import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tlsOptions } from './tls-files.js';

const directory = createTempDirectory();

const write = (name: string, text: string): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};
const NONE = { caCert: '', caPath: '', clientCert: '', clientKey: '', tlsServerName: '', tlsSkipVerify: false };
const CERTIFICATE = write('cert.pem', '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n');
const KEY = write('key.pem', '-----BEGIN EC PRIVATE KEY-----\nAA==\n-----END EC PRIVATE KEY-----\n');

test('passes certificates and keys on', () => {
  const options = tlsOptions({ ...NONE, caCert: CERTIFICATE, clientCert: CERTIFICATE, clientKey: KEY });
  const certificate = readFileSync(CERTIFICATE, 'utf8');
  expect(options).toMatchObject({ ca: [certificate], cert: certificate, key: readFileSync(KEY, 'utf8') });
});

test('follows the links in a directory of CAs, and refuses one without any', () => {
  const caPath = join(directory, 'cas');
  mkdirSync(caPath);
  symlinkSync(join(directory, 'nothing'), join(caPath, 'broken.pem'));
  expect(() => tlsOptions({ ...NONE, caPath })).toThrow(`-ca-path: ${caPath} contains no certificate`);
  symlinkSync(CERTIFICATE, join(caPath, 'ca.pem'));
  expect(tlsOptions({ ...NONE, caPath }).ca).toEqual([readFileSync(CERTIFICATE, 'utf8')]);
});

test.each([
  [{ caCert: KEY }, `-ca-cert: ${KEY} contains no certificate in PEM format`],
  [{ clientCert: KEY, clientKey: CERTIFICATE }, `-client-cert: ${KEY} contains no certificate in PEM format`],
  [{ clientCert: CERTIFICATE, clientKey: CERTIFICATE }, `-client-key: ${CERTIFICATE} contains no private key`],
  [{ caCert: join(directory, 'nothing') }, '-ca-cert: cannot read '],
  [{ clientCert: CERTIFICATE }, 'both client cert and client key must be provided'],
])('refuses %j', (files, reason) => {
  expect(() => tlsOptions({ ...NONE, ...files })).toThrow(reason);
});
