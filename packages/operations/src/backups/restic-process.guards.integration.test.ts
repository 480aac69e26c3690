import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Chunks } from './restic-process.js';
import { Restic } from './restic.js';

/** Installs a `restic` that logs its arguments, opens any repository unless `onOpen` fails, and runs a script otherwise. */
function installRestic(script: string, onOpen = 'true', version = '0.14.0') {
  const directory = createTempDirectory();
  const log = join(directory, 'log');
  const program = `#!/bin/sh\necho "$*" >>${log}\ncase "$*" in *version) echo restic ${version} ;; *'cat config') ${onOpen} ;; *) ${script} ;; esac\n`;
  writeFileSync(join(directory, 'restic'), program, { mode: 0o755 });
  const repository = { url: directory, passphrase: 'secret', credentials: {} };
  return {
    open: (options = {}) =>
      Restic.open(repository, { environment: { PATH: `${directory}:/bin:/usr/bin` }, ...options }),
    countCalls: (part: string) => readFileSync(log, 'utf8').split(part).length - 1,
  };
}

async function* data(failure?: Error): Chunks {
  yield await Promise.resolve(Buffer.from('data'));
  if (failure !== undefined) throw failure;
}

test('a file is marked as complete after restic has stored it', async () => {
  const { open, countCalls } = installRestic('cat >/dev/null');
  expect([await (await open()).store('a', data()), countCalls('steppe-complete')]).toEqual([4, 1]);
});

test.each([
  ['restic fails', 'cat >/dev/null; echo "Fatal: no space" >&2; exit 1', undefined, 'no space'],
  ['restic is killed', 'cat >/dev/null; kill -9 $$', undefined, 'SIGKILL'],
  ['the input fails, although restic succeeds', "trap '' INT; cat >/dev/null", new Error('cut off'), 'cut off'],
])('a file is not marked as complete if %s', async (_, script, failure, message) => {
  const { open, countCalls } = installRestic(script);
  await expect((await open()).store('a', data(failure))).rejects.toThrow(message);
  expect(countCalls('steppe-complete')).toBe(0);
});

test('a file is not marked as complete if restic succeeds before the end of its input', async () => {
  const { open, countCalls } = installRestic('true');
  async function* endless(): Chunks {
    yield* data();
    await new Promise(() => undefined);
  }
  await expect((await open()).store('a', endless())).rejects.toThrow('restic ended early');
  expect(countCalls('steppe-complete')).toBe(0);
});

test('a backup is read only with the size that was stored', async () => {
  const restic = await installRestic('[ "$4 $5 $6" = "dump id /a" ] && printf data').open();
  const read = (bytes: number) =>
    text(restic.read({ id: 'id', file: 'a', host: '', timeMs: 0, isTorn: false, markId: '', bytes }));
  expect(await read(4)).toBe('data');
  for (const bytes of [3, 5]) await expect(read(bytes)).rejects.toThrow(`4 bytes of the backup, instead of ${bytes}`);
});

test('a repository is created only if it is absent, and only on request', async () => {
  const absent = installRestic('true', 'echo "config: no such file" >&2; exit 1');
  await expect(absent.open()).rejects.toThrow('There is no repository');
  expect(absent.countCalls(' init')).toBe(0);
  await absent.open({ creates: true });
  expect(absent.countCalls(' init')).toBe(1);

  const locked = installRestic('true', 'echo "wrong password or no key found" >&2; exit 1');
  await expect(locked.open({ creates: true })).rejects.toThrow('the passphrase is wrong');
  expect(locked.countCalls(' init')).toBe(0);
});

test('a restic that is too old is refused', async () => {
  await expect(installRestic('true', 'true', '0.12.1').open()).rejects.toThrow('backups need 0.14 or newer');
});
