import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readCniConfigs } from './cni-config.js';

async function read(files: Readonly<Record<string, string | Buffer>>) {
  const configDir = createTempDirectory();
  writeFileSync(join(configDir, 'ptp'), '', { mode: 0o755 });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(configDir, name), content);
  const { networks, problems } = await readCniConfigs({ configDir, path: `${configDir}/missing:${configDir}` });
  const versions = [...networks.values()].map(({ cniVersion }) => cniVersion);
  return { names: [...networks.keys()], problems: [...problems.values()], versions };
}

const single = (name: string, more = {}): string => JSON.stringify({ name, type: 'ptp', ...more });

test('reads lists and single plugins in any encoding, by the name inside', async () => {
  const found = await read({
    '1.conflist': '\uFEFF{"name": "a",\r\n"plugins": [{"type": "ptp", "ipam": {}}]}',
    '2.conf': Buffer.from(`\uFEFF${single('b')}`, 'utf16le'),
    '3.json': single('c'),
    '4.conf.bak': single('d'),
  });
  expect(found).toMatchObject({ names: ['a', 'b', 'c'], problems: [] });
});

test.each([
  ['{', 'not JSON'],
  ['{\n"name": "b",\n}', 'not JSON: line 3'],
  [single('b', { cniVersions: ['2.0.0'] }), 'cniVersions has none of the versions'],
  ['{"name": "b"}', 'type is missing'],
  ['{"name": "b", "plugins": []}', 'no plugins'],
  [single('a'), '1.conf already defines the network "a"'],
  [single('b/c'), 'the name must have'],
  [single('b', { type: '../ptp' }), 'must be a file name'],
  [single('b', { ipam: { type: 'dhcp' } }), 'no executable plugin "dhcp"'],
])('skips only the file with %s', async (content, problem) => {
  const found = await read({ '1.conf': single('a'), '2.conf': content });
  expect(found).toMatchObject({ names: ['a'], problems: [expect.stringContaining(problem)] });
});

test.each([
  [{ cniVersions: ['0.4.0', '1.1.0', '1.0.0'] }, '1.0.0'],
  [{ cniVersions: ['0.4.0', '1.1.0', '2.0.0'] }, '1.1.0'],
  [{ cniVersion: '0.4.0', cniVersions: ['1.0.0'] }, '0.4.0'],
  [{ cniVersion: '0.4.0', cniVersions: '1.0.0' }, '0.4.0'],
  [{}, ''],
])('with %j, plugins get the version %j', async (more, version) => {
  expect((await read({ '1.conf': single('a', more) })).versions).toEqual([version]);
});
