import { processId } from '@steppe/runtime/internal';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { allocId } from '../testing/example-alloc.js';
import { DiskAllocDirs } from './alloc-dirs.js';

let directory = '';
beforeEach(() => {
  directory = createTempDirectory();
});

const testAsRoot = skipUnless(test, process.getuid?.() === 0, 'needs root');
const readMode = (path: string): number => statSync(path).mode & 0o777;

describe('allocation directories', () => {
  test('use the same layout as Nomad, with secrets readable only by their owner', async () => {
    const directories = new DiskAllocDirs(directory);
    await directories.make(allocId(1), ['web', 'db']);
    await directories.make(allocId(1), ['web', 'db']);
    for (const path of ['alloc/logs', 'alloc/data', 'alloc/tmp', 'web/local', 'web/tmp', 'db/local', 'db/secrets']) {
      expect(statSync(join(directory, allocId(1), path)).isDirectory()).toBe(true);
    }
    expect(readMode(directories.task(allocId(1), 'web').secrets)).toBe(0o700);
    await directories.writeToken(allocId(1), 'web', 'secrets/nomad_token', 'first');
    await directories.writeToken(allocId(1), 'web', 'secrets/nomad_token', 'jwt');
    const token = join(directories.task(allocId(1), 'web').secrets, 'nomad_token');
    expect([readFileSync(token, 'utf8'), readMode(token)]).toEqual(['jwt', 0o600]);
    await directories.remove(allocId(1));
    expect(existsSync(join(directory, allocId(1)))).toBe(false);
  });

  test.each(['..', '.', '', 'a/b', 'a\\b', '../x', 'a\0b', 'alloc'])('reject %j as a task name', async (name) => {
    const directories = new DiskAllocDirs(directory);
    expect(() => directories.task(allocId(1), name)).toThrow('task name is not a valid directory name');
    await expect(directories.make(allocId(1), ['web', name])).rejects.toMatchObject({
      code: 'CLIENT_ALLOC_NAME_INVALID',
    });
    expect(existsSync(join(directory, allocId(1)))).toBe(false);
  });

  test.each(['..', '../../etc', '', 'not-a-uuid'])('reject %j as an allocation id', async (id) => {
    await expect(new DiskAllocDirs(directory).remove(id)).rejects.toMatchObject({ code: 'CLIENT_ALLOC_NAME_INVALID' });
  });

  test('take over the data of the previous allocation if it has any', async () => {
    const directories = new DiskAllocDirs(directory);
    await directories.make(allocId(1), ['web']);
    await directories.make(allocId(2), ['web', 'db']);
    writeFileSync(join(directories.task(allocId(1), 'web').shared, 'data', 'kept'), 'shared');
    writeFileSync(join(directories.task(allocId(1), 'web').local, 'kept'), 'own');
    directories.disks.takeOver(allocId(1), allocId(2));
    directories.disks.install(allocId(2), ['web', 'db']);
    expect(readFileSync(join(directories.task(allocId(2), 'web').shared, 'data', 'kept'), 'utf8')).toBe('shared');
    expect(readFileSync(join(directories.task(allocId(2), 'web').local, 'kept'), 'utf8')).toBe('own');
    expect(statSync(directories.task(allocId(2), 'db').local).isDirectory()).toBe(true);
  });

  testAsRoot('tasks of other users reach theirs, and write what is shared', async () => {
    const [data, above] = [join(directory, 'data'), join(directory, 'data', 'client')];
    mkdirSync(above, { recursive: true, mode: 0o700 });
    const directories = new DiskAllocDirs(join(above, 'alloc'), { above: [data, above, join(directory, 'elsewhere')] });
    await directories.make(allocId(1), ['web']);
    await directories.share(allocId(1));
    expect([data, above, directories.root(allocId(1))].map(readMode)).toEqual([0o711, 0o711, 0o755]);
    const { logs, shared, secrets } = directories.task(allocId(1), 'web');
    expect([join(shared, 'data'), join(shared, 'tmp'), logs, secrets].map(readMode)).toEqual([
      0o777, 0o777, 0o777, 0o700,
    ]);
  });

  test('containers may write to theirs as any user, and other users of the machine stay out', async () => {
    const directories = new DiskAllocDirs(directory);
    await directories.make(allocId(1), ['web', 'db']);
    await directories.open(allocId(1), ['web'], { isPrivate: true });
    const { root, local, secrets, shared } = directories.task(allocId(1), 'web');
    expect([shared, join(shared, 'data'), local, secrets].map(readMode)).toEqual(Array(4).fill(0o777));
    expect([directories.root(allocId(1)), root].map(readMode)).toEqual([0o700, 0o700]);
    expect(readMode(directories.task(allocId(1), 'db').secrets)).toBe(0o700);
    await directories.writeToken(allocId(1), 'web', 'secrets/nomad_token', 'jwt');
    expect(readMode(join(secrets, 'nomad_token'))).toBe(0o644);
    // An agent that starts again must not lock out a running container.
    await directories.make(allocId(1), ['web']);
    expect(readMode(secrets)).toBe(0o777);
  });

  testAsRoot('a token belongs to whom the secrets of its task belong to', async () => {
    const directories = new DiskAllocDirs(directory);
    await directories.make(allocId(1), ['web']);
    const { root, secrets } = directories.task(allocId(1), 'web');
    chownSync(secrets, 65_534, 65_533);
    await directories.writeToken(allocId(1), 'web', 'local/web.jwt', 'jwt');
    expect(statSync(join(root, 'local/web.jwt'))).toMatchObject({ uid: 65_534, gid: 65_533 });
  });

  test('are listed unless another running agent uses the same directory', async () => {
    const directories = new DiskAllocDirs(directory);
    await directories.make(allocId(1), ['web']);
    const all = [{ allocId: allocId(1), tasks: [directories.task(allocId(1), 'web').root] }];
    const agents = join(directory, '.steppe', 'agents');
    expect(await directories.list()).toEqual(all);
    writeFileSync(join(agents, '4194304-1'), '');
    expect(await directories.list()).toEqual(all);
    expect(readdirSync(agents)).toHaveLength(1);
    const { pid, start } = processId(process.ppid);
    writeFileSync(join(agents, `${pid}-${start}`), '');
    expect(await directories.list()).toEqual([]);
  });

  test('hold a token at its configured path, never outside its task directory', async () => {
    const directories = new DiskAllocDirs(directory);
    await directories.make(allocId(1), ['web', 'db']);
    const { root } = directories.task(allocId(1), 'web');
    await directories.writeToken(allocId(1), 'web', 'local/deep/web.jwt', 'jwt');
    expect(readFileSync(join(root, 'local/deep/web.jwt'), 'utf8')).toBe('jwt');

    symlinkSync(directory, join(root, 'local', 'out'));
    for (const path of ['local/out/token', 'local/out/new/token', '../db/token', '../../../token']) {
      await expect(directories.writeToken(allocId(1), 'web', path, 'jwt')).rejects.toMatchObject({
        code: 'CLIENT_FILE_REFUSED',
        message: expect.stringContaining(JSON.stringify(path)) as unknown,
      });
    }
    expect(readdirSync(directory)).toEqual([allocId(1)]);
  });

  test('replace a symbolic link at the path of a token instead of following it', async () => {
    const directories = new DiskAllocDirs(directory);
    await directories.make(allocId(1), ['web']);
    const { secrets } = directories.task(allocId(1), 'web');
    const other = join(directory, 'other');
    writeFileSync(other, 'mine');
    for (const name of ['token', 'token.new']) symlinkSync(other, join(secrets, name));
    await directories.writeToken(allocId(1), 'web', 'secrets/token', 'jwt');
    expect([readFileSync(other, 'utf8'), readFileSync(join(secrets, 'token'), 'utf8')]).toEqual(['mine', 'jwt']);
  });
});
