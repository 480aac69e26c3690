import { expect, test } from '@jest/globals';
import { parseVolumeHcl } from './parse-volume-hcl.js';

test('reads the definition of a volume', () => {
  const { type, volume } = parseVolumeHcl(`
    name         = "uploads"
    type         = "host"
    plugin_id    = "mkdir"
    capacity_min = "1GiB"
    parameters {
      mode = "0755"
    }
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
    constraint {
      attribute = "\${attr.kernel.name}"
      value     = "linux"
    }
  `);
  expect(type).toBe('host');
  expect(volume).toMatchObject({
    name: 'uploads',
    pluginId: 'mkdir',
    requestedCapacityMinBytes: 1_073_741_824,
    parameters: { mode: '0755' },
    requestedCapabilities: [{ accessMode: 'single-node-writer', attachmentMode: 'file-system' }],
    constraints: [{ left: '${attr.kernel.name}', right: 'linux', operand: '=' }],
  });
});

test('names unknown keys with their position', () => {
  expect(() => parseVolumeHcl('name = "a"\nsize = 5')).toThrow('At 2:1: unknown key "size"');
});
