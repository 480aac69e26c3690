import { afterAll, expect, test } from '@jest/globals';
import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exposureOf } from './ownership.js';

const directory = realpathSync(mkdtempSync(join(tmpdir(), 'steppe-ownership-')));
afterAll(() => rmSync(directory, { recursive: true }));

test('the innermost entry that others can change exposes a program, also behind a link', () => {
  const [bin, program, link] = [join(directory, 'bin'), join(directory, 'bin', 'node'), join(directory, 'link')];
  mkdirSync(bin);
  writeFileSync(program, '');
  symlinkSync(program, link);
  chmodSync(bin, 0o775);
  chmodSync(program, 0o757);
  expect(exposureOf(link)?.path).toBe(program);
  chmodSync(program, 0o755);
  const uid = process.getuid?.();
  expect(exposureOf(link)).toEqual(uid === 0 ? { path: bin } : { path: program, owner: uid });
});
