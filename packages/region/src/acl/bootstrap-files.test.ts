import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { expectsBootstrap, findBootstrapFiles } from './bootstrap-files.js';

const OF_INIT = ['keys/setup.json', 'keys/management.token'];

test.each([
  [[], 'data', false],
  [['data/acl-bootstrapped'], 'data', true],
  [OF_INIT, 'data', true],
  [OF_INIT, 'other', false],
  [['keys/setup.json'], 'data', false],
  [['keys/management.token'], 'data', false],
  [[...OF_INIT, 'data/acl-bootstrapped', 'data/acl-bootstrap-digest'], 'data', false],
])('with %j, a server in %s expects a bootstrapped state: %s', (names, dataDir, isExpected) => {
  const root = writeFiles(createTempDirectory(), Object.fromEntries(names.map((name) => [name, ''])));
  const tls = { certFile: `${root}/data/agent-cert.pem`, keyFile: `${root}/keys/key.pem` };
  expect(expectsBootstrap(findBootstrapFiles(`${root}/${dataDir}`, tls))).toBe(isExpected);
});
