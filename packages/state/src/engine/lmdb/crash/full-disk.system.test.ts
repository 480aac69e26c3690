import { afterAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, RecordingLogger, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LmdbEngine } from '../lmdb-engine.js';
import { bundleProgram } from './bundle-program.js';

const disk = createTempDirectory();
const isMounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', disk]).status === 0;
afterAll(() => {
  if (isMounted) spawnSync('umount', ['-l', disk]);
});

const suite = skipUnless(describe, isMounted, 'needs root and mounts');
suite('a full disk (needs permission to mount a small one)', () => {
  const directory = join(disk, 'state');

  test('rejects writes with the reason, does not end the process, and accepts writes once there is space', () => {
    const { status, stdout } = spawnSync(process.execPath, [bundleProgram('full-disk-writer'), directory], {
      encoding: 'utf8',
      timeout: 30_000,
    });
    const refused = `STATE_STORAGE_FAILED: state storage: the disk of ${directory} is full`;
    const trouble = `trouble: the disk of ${directory} is full`;
    expect(stdout.trimEnd().split('\n')).toEqual([refused, refused, refused, trouble, 'goes on']);
    expect(status).toBe(0);
  });

  test('prevents compaction of the state, but not opening it', async () => {
    const { bavail, bsize } = statfsSync(disk);
    writeFileSync(join(disk, 'filling'), Buffer.alloc(Math.max(0, bavail * bsize - 8_192)));
    const logger = new RecordingLogger();
    const engine = new LmdbEngine({ folder: directory, compactFromBytes: 1 }, { logger });
    const keys: string[] = [];
    await engine.open({
      reset: ({ tables }) => keys.push(...(tables.get('t')?.rows ?? []).map(({ key }) => key)),
      commit: () => undefined,
    });
    expect(keys).toEqual(['after']);
    expect(logger.messages('warn')).toEqual(['failed to compact state file, using it as it is']);
    await engine.close();
  });
});
