import { expect, test } from '@jest/globals';
import { parseCsiVolumeFile } from './csi-volume-file.js';

const parse = (body: string) => parseCsiVolumeFile(`type = "csi"\n${body}`);

const HCL = `
id = "db[0]"
plugin_id = "ceph"
capability { access_mode = "single-node-writer" attachment_mode = "file-system" }
mount_options { fs_type = "xfs" mount_flags = ["noatime"] }
secrets { key = "sesame" }
topology_request {
  required {
    topology { segments { rack = "a" } }
    topology { segments { rack = "b" } }
  }
}`;

test('reads HCL', () => {
  expect(parse(HCL)).toMatchObject({
    warnings: [],
    volume: {
      id: 'db[0]',
      pluginId: 'ceph',
      requestedCapabilities: [{ accessMode: 'single-node-writer', attachmentMode: 'file-system' }],
      mountOptions: { fsType: 'xfs', mountFlags: ['noatime'] },
      secrets: { key: 'sesame' },
      requestedTopologies: { required: [{ segments: { rack: 'a' } }, { segments: { rack: 'b' } }], preferred: [] },
    },
  });
});

test.each([
  ['objects', (block: object) => block],
  ['lists', (block: object) => [block]],
])('reads JSON whose blocks are %s', (_, block) => {
  const json = {
    type: 'csi',
    id: 'db[0]',
    plugin_id: 'ceph',
    clone_id: null,
    capability: block({ access_mode: 'single-node-writer', attachment_mode: 'file-system' }),
    mount_options: block({ fs_type: 'xfs', mount_flags: ['noatime'] }),
    secrets: block({ key: 'sesame' }),
    topology_request: block({
      required: ['a', 'b'].map((rack) => ({ topology: block({ segments: block({ rack }) }) })),
    }),
  };
  expect(parseCsiVolumeFile(JSON.stringify(json))).toEqual(parse(HCL));
});

test.each([
  ['"10MiB"', 10_485_760],
  ['"2Gi"', 2_147_483_648],
  ['"1G"', 1e9],
  ['"1.5 gb"', 1.5e9],
  ['4096', 4096],
  ['""', 0],
])('the size %s is %i bytes', (size, bytes) => {
  expect(parse(`capacity_min = ${size}`)?.volume.requestedCapacityMin).toBe(bytes);
});

test('warns about unknown keys', () => {
  expect(parse('secret { key = "sesame" }')?.warnings).toEqual(['At 2:1: unknown key "secret" is ignored']);
});

test.each(['name = "a"', 'type = "host"', '{"Name": "a"}'])('%s is not a CSI volume', (source) => {
  expect(parseCsiVolumeFile(source)).toBeUndefined();
});

test.each([
  'secrets { key = sesame }',
  'secrets { key "sesame"\n}',
  'secrets { key = "open"sesame\n}',
  'secrets { key = "sesame }',
  'secrets { key = ["sesame"] }',
  'secrets "sesame"',
  'mount_options { mount_flags = [sesame] }',
  'mount_options { mount_flags = "password=sesame" }',
  'capacity_min = "sesame"',
])('the error for %j has a position, and no value', (body) => {
  expect(() => parse(body)).toThrow(/^At \d+:\d+: (?!.*sesame)/);
});

test.each(['', 'type = "cis"'])('names the type as the cause in a file with %j', (type) => {
  expect(() => parseCsiVolumeFile(`${type}\nsecrets {}`)).toThrow('needs the type "csi"');
});
