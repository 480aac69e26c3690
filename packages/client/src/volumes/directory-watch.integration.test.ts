import { expect, test } from '@jest/globals';
import { createTempDirectory, RecordingLogger, SimClock } from '@steppe/testing';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DirectoryWatch } from './directory-watch.js';

function create(path: string, file: string): DirectoryWatch {
  const volumes = () => ({ data: { path, readOnly: false } });
  return new DirectoryWatch({ volumes, file, clock: new SimClock(), logger: new RecordingLogger() });
}

test('records that a volume is a mount point', async () => {
  const file = join(createTempDirectory(), 'mount-points.json');
  expect(await create('/dev', file).lacks('/dev')).toBe(false);
  expect(readFileSync(file, 'utf8')).toBe('["/dev"]');
});

test('the empty mount point of a volume is missing, until it has a file', async () => {
  const root = createTempDirectory();
  const [path, file] = [join(root, 'disk'), join(root, 'mount-points.json')];
  mkdirSync(path);
  expect(await create(path, file).lacks(path)).toBe(false);
  writeFileSync(file, JSON.stringify([path]));
  const watch = create(path, file);
  await watch.check();
  expect(watch.missing).toEqual(['data']);
  writeFileSync(join(path, 'any'), '');
  await watch.check();
  expect([watch.missing, readFileSync(file, 'utf8')]).toEqual([[], '[]']);
});
