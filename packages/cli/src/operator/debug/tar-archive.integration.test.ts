import { beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { writeTarGz } from './tar-archive.js';

let directory: string;
beforeAll(() => {
  directory = createTempDirectory();
});

describe('writeTarGz', () => {
  test('packs all files into one directory, readable only by the owner', async () => {
    const long = `server/${'s'.repeat(90)}`;
    mkdirSync(join(directory, 'in', long), { recursive: true });
    const files: Readonly<Record<string, string>> = {
      'empty.txt': '',
      [`${'n'.repeat(120)}.json`]: '{}',
      'full.txt': 'x'.repeat(512),
      [`${long}/goroutine-debug1_0000.txt`]: 'ä\n'.repeat(400),
    };
    for (const [path, text] of Object.entries(files)) writeFileSync(join(directory, 'in', path), text);
    const file = join(directory, 'out.tar.gz');
    const options = { directory: join(directory, 'in'), paths: Object.keys(files), root: 'steppe-debug', file };
    await writeTarGz(options);
    expect(execFileSync('tar', ['-tzf', file], { encoding: 'utf8' })).toBe(
      options.paths.map((path) => `steppe-debug/${path}\n`).join(''),
    );
    execFileSync('tar', ['-xzf', file, '-C', directory]);
    for (const [path, content] of Object.entries(files)) {
      expect(readFileSync(join(directory, 'steppe-debug', path), 'utf8')).toBe(content);
      expect(statSync(join(directory, 'steppe-debug', path)).mode & 0o777).toBe(0o600);
    }
    expect(statSync(file).mode & 0o777).toBe(0o600);
    await expect(writeTarGz(options)).rejects.toThrow('EEXIST');
  });
});
