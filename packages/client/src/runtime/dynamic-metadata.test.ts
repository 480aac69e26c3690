import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, RecordingLogger } from '@steppe/testing';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DynamicMetadata } from './dynamic-metadata.js';

let directory: string;
beforeEach(() => void (directory = createTempDirectory()));

async function load(logger = new RecordingLogger()): Promise<DynamicMetadata> {
  const file = join(directory, 'metadata.json');
  const metadata = new DynamicMetadata({ configured: { rack: '1', zone: 'a' }, file }, { logger });
  await metadata.load();
  return metadata;
}

test('concurrent changes are merged, and survive a restart', async () => {
  const metadata = await load();
  await Promise.all([
    metadata.apply({ rack: '', gone: 'x', ['__proto__']: 'p' }),
    metadata.apply({ zone: null, gone: null, constructor: null, 'a.b-c_d': 'v' }),
  ]);
  const { overrides, effective } = await load();
  expect(JSON.stringify(overrides)).toBe('{"rack":"","__proto__":"p","zone":null,"a.b-c_d":"v"}');
  expect(JSON.stringify(effective)).toBe('{"rack":"","__proto__":"p","a.b-c_d":"v"}');
});

test.each([
  ['', 'x', 'must not be empty'],
  ...['a b', '1a', 'a/b', 'a.1', 'a.'].map((key) => [key, 'x', 'valid dotted hcl identifiers']),
  ['k'.repeat(257), 'x', 'longer than 256'],
  ['k', 'x'.repeat(65_536), 'the limit is 65536'],
  ['k', '\0', 'null character'],
])('invalid change %# alters nothing', async (key = '', value = '', reason = '') => {
  const metadata = await load();
  await expect(metadata.apply({ valid: 'x', [key]: value })).rejects.toThrow(reason);
  expect(metadata.overrides).toEqual({});
});

test('with an unreadable file, the node has its configured metadata', async () => {
  await writeFile(join(directory, 'metadata.json'), '{"format":1,"meta":{"rack":2}}');
  const logger = new RecordingLogger();
  expect((await load(logger)).effective).toEqual({ rack: '1', zone: 'a' });
  expect(logger.messages('error')).toEqual(['failed to read dynamic node metadata']);
});
