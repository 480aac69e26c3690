import { afterAll, expect, test } from '@jest/globals';
import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findExposure } from './exposure.js';

const directory = realpathSync(mkdtempSync(join(tmpdir(), 'exposure-')));
afterAll(() => rmSync(directory, { recursive: true }));

test('the innermost entry that others can change exposes a program, also behind a link', () => {
  const [bin, program, link] = [join(directory, 'bin'), join(directory, 'bin', 'node'), join(directory, 'link')];
  mkdirSync(bin);
  writeFileSync(program, '');
  symlinkSync(program, link);
  chmodSync(bin, 0o775);
  chmodSync(program, 0o757);
  expect(findExposure(link)?.path).toBe(program);
  chmodSync(program, 0o755);
  const uid = process.getuid?.();
  expect(findExposure(link)).toEqual(uid === 0 ? { path: bin } : { path: program, owner: uid });
});

test('the directory of each link in a chain counts', () => {
  const [open, first] = [join(directory, 'open'), join(directory, 'first')];
  const trust = { uid: process.getuid?.(), allowsSticky: true };
  mkdirSync(open);
  writeFileSync(join(directory, 'target'), '', { mode: 0o755 });
  symlinkSync('../target', join(open, 'second'));
  symlinkSync('open/second', first);
  chmodSync(open, 0o777);
  expect(findExposure(first, trust)).toEqual({ path: open });
  chmodSync(open, 0o1777);
  expect(findExposure(first, trust)).toBeUndefined();
});
