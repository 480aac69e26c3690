import { beforeAll, beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, type MockServer } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DownloadRequest } from '../download/download-request.js';
import { downloadAndPlace } from '../testing/download-and-place.js';
import { exampleRequest } from '../testing/example-request.js';
import { startServer } from '../testing/example-server.js';

let repository: string;
let task: string;
let server: MockServer;
let token: unknown;

const git = (...args: readonly string[]): string =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...args], { cwd: repository, encoding: 'utf8' });

function commit(files: Readonly<Record<string, string>>): string {
  for (const [name, content] of Object.entries(files)) writeFileSync(join(repository, name), content);
  git('add', '.');
  git('commit', '--quiet', '--message', 'x');
  git('update-server-info');
  return git('rev-parse', 'HEAD').trim();
}

/** Serves the repository as plain files, which git understands. */
beforeAll(async () => {
  server = await startServer(({ url = '', headers }, response) => {
    token = headers['x-token'];
    try {
      const path = new URL(url, 'http://localhost').pathname.replace('/r.git/', '/.git/');
      response.end(readFileSync(join(repository, path)));
    } catch {
      response.writeHead(404).end();
    }
  });
});

beforeEach(() => {
  token = undefined;
  repository = createTempDirectory();
  mkdirSync(join(repository, 'docs'));
  git('init', '--quiet', '--initial-branch', 'main');
  task = createTempDirectory();
  mkdirSync(join(task, 'tmp'));
});
const get = (path: string, changes: Partial<DownloadRequest> = {}): Promise<void> =>
  downloadAndPlace(exampleRequest(task, { source: `git::${server.url}/r.git${path}`, ...changes }));
const read = (path: string): string => readFileSync(join(task, path), 'utf8');

test('a repository is cloned at a branch, tag or commit, whole or in part', async () => {
  const first = commit({ a: 'one', 'docs/b': 'b' });
  git('tag', 'v1');
  commit({ a: 'two' });
  await get('');
  expect([read('local/a'), read('local/.git/HEAD')]).toEqual(['two', 'ref: refs/heads/main\n']);
  for (const ref of ['v1', first]) {
    await get('', { options: { ref }, destination: { root: task, path: [ref] } });
    expect(read(`${ref}/a`)).toBe('one');
  }
  await get('//docs', { destination: { root: task, path: ['part'] } });
  expect(read('part/b')).toBe('b');
  await get('/a', { isFile: true, destination: { root: task, path: ['file'] } });
  expect(read('file')).toBe('two');
});

test('a reference that git could take for an option is refused', async () => {
  await expect(get('', { options: { ref: '--upload-pack=x' } })).rejects.toThrow('invalid ref');
});

test('the headers of the job are sent, and what cannot have an effect is refused', async () => {
  commit({ d: 'd' });
  await get('', { headers: { 'X-Token': 'abc' } });
  expect(token).toBe('abc');
  await expect(get('?archive=zip')).rejects.toThrow('archive cannot be specified for directory download');
  await expect(get('?sshkey=abcd')).rejects.toThrow('sshkey is not a private key in base64');
});

test('a failed clone reports the error of git', async () => {
  commit({ c: 'c' });
  await expect(get('', { options: { ref: 'nowhere' } })).rejects.toThrow(/^git: .*nowhere/s);
});

test('a repository with a link that leads out of it is refused', async () => {
  symlinkSync('docs/../..', join(repository, 'link'));
  commit({ 'docs/b': 'b' });
  await expect(get('')).rejects.toThrow('artifact includes symlink that resolves outside of sandbox: link');
});
