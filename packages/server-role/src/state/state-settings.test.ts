import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import { createTempDirectory } from '@steppe/testing';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stateSettings } from './state-settings.js';

const directory = createTempDirectory();

test('reloads etcd certificates for each connection, and keeps the previous ones if a file is missing', () => {
  const caFile = join(directory, 'ca.pem');
  writeFileSync(caFile, 'first');
  const etcd = { addresses: ['10.0.0.1:2379'], caFile };
  const settings = stateSettings(withSettings(defaultAgentConfig(), { server: { state: { engine: 'etcd', etcd } } }));
  const tls = settings.engine === 'etcd' && typeof settings.tls === 'function' ? settings.tls : () => undefined;
  expect(tls()).toEqual({ ca: 'first' });
  writeFileSync(caFile, 'renewed');
  expect(tls()).toEqual({ ca: 'renewed' });
  rmSync(caFile);
  expect(tls()).toEqual({ ca: 'renewed' });
});

test('reads the secret that encrypts root keys, and refuses a short one', () => {
  const secretFile = join(directory, 'secret');
  const settings = () => stateSettings(withSettings(defaultAgentConfig(), { server: { state: { secretFile } } }));
  expect(settings).toThrow(`server.state.secret_file: cannot read ${secretFile}`);
  writeFileSync(secretFile, 'short\n');
  expect(settings).toThrow('must have at least 32 characters');
  writeFileSync(secretFile, `${'x'.repeat(44)}\n`);
  expect(settings().secret?.reveal()).toBe('x'.repeat(44));
});
