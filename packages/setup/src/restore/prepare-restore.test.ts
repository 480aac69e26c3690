import { expect, jest, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import type { SetupHost } from '../machine/setup-host.js';
import { layoutOf } from '../plan/layout.js';
import type { Backup } from './backup.js';
import { prepareRestore } from './prepare-restore.js';

test.each([true, false])('a restore warns first if the backup has CSI volumes: %s', async (hasCsiVolumes) => {
  const warn = jest.fn();
  const host = { warn, environment: {} } as unknown as SetupHost;
  const backup = { keys: { Region: 'global' }, hasCsiVolumes } as Backup;
  await prepareRestore({ layout: layoutOf('server', createTempDirectory(), host), flags: {}, backup }, host);
  expect(warn.mock.calls).toEqual(hasCsiVolumes ? [[expect.stringContaining('would detach')]] : []);
});
