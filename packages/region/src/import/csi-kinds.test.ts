import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { CSI_VOLUMES, IMPORT_RECORDS } from '@steppe/state/internal';
import { openVolumeSecrets } from '../csi/volume-secrets.js';
import { ImportingRegion } from '../testing/importing-region.js';
import { csiHoldProblem } from './csi-holds.js';

let region: ImportingRegion;
beforeEach(async () => {
  region = new ImportingRegion();
  await region.start();
});
afterEach(() => region.stop());

const VOLUME = {
  Namespace: 'default',
  ID: 'db',
  PluginID: 'ceph',
  ExternalID: 'disk-1',
  Capacity: 4096,
  RequestedCapabilities: [{ AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }],
  MountOptions: { FSType: 'xfs', MountFlags: ['[REDACTED]'] },
  Topologies: [null, { Segments: { zone: 'a' } }],
  Secrets: null,
};
const file = (key: string) => ({ File: { Secrets: { key }, MountFlags: ['noatime'] } });
const copy = (changes: object = {}, overwrite = false) =>
  region.import('csi-volumes', { ...VOLUME, ...changes }, overwrite);
const hold = (...AccessModes: string[]) => region.import('csi-holds', { Namespace: 'default', ID: 'db', AccessModes });

function stored(id = 'db') {
  const row = region.state.snapshot().get(CSI_VOLUMES, `default/${id}`);
  if (row === undefined) throw new Error('no volume');
  return row;
}
const secrets = () => openVolumeSecrets(region.state.snapshot(), stored());

test('a volume needs no plugin, and what Nomad hides is listed until a file supplies it', async () => {
  const omissions = [expect.stringContaining('its secrets'), expect.stringContaining('its mount flags')];
  expect(await copy()).toMatchObject({ outcome: 'created', omissions });
  expect(stored()).toMatchObject({ capacity: 4096, fsType: 'xfs', topologies: [{ zone: 'a' }], hasMountFlags: false });
  expect(await copy({ Capacity: 8192 })).toMatchObject({ outcome: 'updated', omissions });
  expect(await copy({ File: {} })).toMatchObject({ omissions: omissions.slice(1) });
  expect(await copy(file('first'))).toMatchObject({ outcome: 'updated', omissions: [] });
  expect(await copy(file('sesame'))).toMatchObject({ outcome: 'updated' });
  expect(await copy(file('sesame'))).toMatchObject({ outcome: 'unchanged' });
  expect(await copy({ Capacity: 8192 })).toMatchObject({ outcome: 'updated', omissions: [] });
  expect(secrets()).toEqual({ secrets: { key: 'sesame' }, mountFlags: ['noatime'] });
  expect(JSON.stringify([stored(), region.state.snapshot().rows(IMPORT_RECORDS)])).not.toContain('sesame');
});

test('a file without secrets settles that there are none', async () => {
  await copy({ MountOptions: null });
  await copy({ MountOptions: null, File: {} });
  expect(await copy({ MountOptions: null })).toMatchObject({ outcome: 'unchanged', omissions: [] });
});

test('a change on Steppe is kept, unless the import overwrites it', async () => {
  await copy(file('first'));
  await region.state.transact((tx) => tx.put(CSI_VOLUMES, { ...stored(), fsType: 'ext4', modifyTimeMs: 1 }));
  expect(await copy(file('first'))).toMatchObject({ outcome: 'unchanged' });
  expect(await copy({ Capacity: 1 })).toMatchObject({ outcome: 'conflict' });
  expect(await copy({}, true)).toMatchObject({ outcome: 'updated' });
  expect([stored().fsType, secrets()?.secrets]).toEqual(['xfs', { key: 'first' }]);
});

test.each([{ ExternalID: 'disk-2' }, { PluginID: 'nfs' }, { Namespace: 'gone' }, { ID: '..' }, { Topologies: 1 }])(
  'refuses %j',
  async (changes) => {
    await copy();
    expect(await copy(changes, true)).toMatchObject({ outcome: 'refused' });
  },
);

test.each([
  ['single-node-writer', 'single-node-writer', true],
  ['single-node-reader-only', 'multi-node-reader-only', true],
  ['multi-node-single-writer', 'multi-node-single-writer', true],
  ['multi-node-multi-writer', 'single-node-writer', true],
  ['multi-node-single-writer', 'multi-node-reader-only', false],
  ['multi-node-multi-writer', 'multi-node-multi-writer', false],
])(
  'a hold for %s blocks %s: %s, and always deletion, also under another ID',
  async (onNomad, accessMode, isBlocked) => {
    await hold(onNomad);
    await Promise.all([copy(), copy({ ID: 'alias' })]);
    const blocks = (id: string) =>
      [{ accessMode, readOnly: false }, undefined].map(
        (claim) => csiHoldProblem(region.state.snapshot(), stored(id), claim) !== undefined,
      );
    expect([...blocks('db'), ...blocks('alias')]).toEqual([isBlocked, true, isBlocked, true]);
    expect([...region.imports.importedKeys(region.state.snapshot(), 'csi-holds')]).toEqual(['default/db']);
    await hold();
    expect(blocks('db')).toEqual([false, false]);
  },
);
