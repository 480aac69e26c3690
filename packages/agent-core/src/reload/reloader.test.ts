import { expect, test } from '@jest/globals';
import { defaultAgentConfig } from '@steppe/config';
import { createTempDirectory, RecordingLogger } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Reloader } from './reloader.js';
import { tlsFiles } from './tls-files.js';

test('logs a renewed certificate as changed, although its path is the same', async () => {
  const directory = createTempDirectory();
  const certFile = join(directory, 'cert.pem');
  writeFileSync(certFile, 'old');
  const defaults = defaultAgentConfig();
  const config = { ...defaults, tls: { ...defaults.tls, certFile } };
  const logger = new RecordingLogger();
  const reloader = new Reloader(config, { read: () => Promise.resolve(config), files: tlsFiles, logger });
  writeFileSync(certFile, 'new');
  await reloader.reload();
  await reloader.reload();
  expect(logger.lines.filter(({ message }) => message === 'configuration reloaded')).toEqual([
    expect.objectContaining({ fields: { changed: ['tls.cert_file'], needs_restart: [] } }),
    expect.objectContaining({ fields: { changed: [], needs_restart: [] } }),
  ]);
});
