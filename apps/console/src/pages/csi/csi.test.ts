import { expect, test } from '@jest/globals';
import { csiVolumeOf, EMPTY_TEXTS, type CsiVolumeForm } from './csi-request.js';
import { pluginStatus, volumeStatus } from './csi-status.js';

const FORM: CsiVolumeForm = {
  ...EMPTY_TEXTS,
  id: 'data',
  namespace: 'apps',
  plugin: 'nfs',
  source: 'empty',
  modes: ['single-node-writer'],
  attachmentMode: 'file-system',
};
const HEALTHY = {
  ControllerRequired: true,
  ControllersExpected: 1,
  ControllersHealthy: 1,
  NodesExpected: 2,
  NodesHealthy: 2,
};

test('a new volume has sizes, maps and a name that other namespaces do not get', () => {
  const texts = { capacityMin: '1.5 GiB', capacityMax: '2G', secrets: '\r\nkey = YQ==\r\n', topology: 'zone=a' };
  expect(csiVolumeOf({ ...FORM, ...texts })).toMatchObject({
    Name: 'apps-data',
    RequestedCapacityMin: 1.5 * 2 ** 30,
    RequestedCapacityMax: 2e9,
    Secrets: { key: 'YQ==' },
    RequestedTopologies: { Required: [{ Segments: { zone: 'a' } }] },
  });
});

test('fields that the form hides are not sent', () => {
  const hidden = { capacityMin: 'much', fsType: 'xfs' };
  const volume = csiVolumeOf({
    ...FORM,
    ...hidden,
    source: 'existing',
    sourceId: 'v1',
    attachmentMode: 'block-device',
  });
  expect(volume.ExternalID).toBe('v1');
  expect(Object.keys(volume).filter((key) => /Capacity|Mount|Snapshot|Clone/.test(key))).toEqual([]);
});

test.each(['10', '-1G', '1e3G', '99999PiB'])('the capacity %s is refused', (capacityMin) => {
  expect(() => csiVolumeOf({ ...FORM, capacityMin })).toThrow(`"${capacityMin}" is not a valid capacity`);
});

test('an error does not repeat a secret', () => {
  expect(() => csiVolumeOf({ ...FORM, secrets: 'a=b\nsesame' })).toThrow(
    /^Secrets: entry 2 must have the form key=value.$/,
  );
});

test.each([
  ['healthy', {}],
  ['healthy', { ControllerRequired: false, ControllersExpected: 0, ControllersHealthy: 0 }],
  ['degraded', { NodesHealthy: 1 }],
  ['unavailable', { ControllersHealthy: 0 }],
  ['unavailable', { NodesExpected: 0, NodesHealthy: 0 }],
])('a plugin is %s with %j', (status, counts) => {
  expect(pluginStatus({ ...HEALTHY, ...counts }).status).toBe(status);
});

test('a volume is green only if nothing is under way or stuck', () => {
  const attached = { NodeID: 'n', NodeName: 'n', Status: 'attached', Problem: '' } as const;
  const volume = { ...HEALTHY, Deleting: false, Attachments: [attached] };
  const detaching = (Problem: string) =>
    volumeStatus({ ...volume, Attachments: [attached, { ...attached, Status: 'detaching', Problem }] });
  expect(volumeStatus(volume)).toEqual({ status: 'attached', tone: 'success' });
  expect(detaching('')).toEqual({ status: 'detaching', tone: 'info' });
  expect(detaching('busy')).toEqual({ status: 'detaching', tone: 'warning', reason: 'busy' });
  expect(volumeStatus({ ...volume, NodesHealthy: 0 }).status).toBe('unavailable');
  expect(volumeStatus({ ...volume, Deleting: true }).status).toBe('deleting');
});
