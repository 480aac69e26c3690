import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { appendFileSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { realTasksModule } from '../kit/real-tasks.js';
import { secretOf, startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { openStream } from './open-stream.js';
import { runJob, shellTask } from './running-job.js';

const TOKENS = {
  reader: 'namespace "default" { capabilities = ["read-fs"] }',
  leaver: 'namespace "default" { capabilities = ["read-fs"] }',
  demoted: 'namespace "default" { capabilities = ["read-fs"] }',
  logs: 'namespace "default" { capabilities = ["read-logs"] }',
};

const allocDir = createTempDirectory();
let agent: TestAgent;
let id = '';
beforeAll(async () => {
  agent = await startDevAgent({
    tokens: TOKENS,
    settings: { client: { enabled: true, allocDir } },
    modules: [realTasksModule],
  });
  const alloc = await runJob(agent, 'files', [shellTask('main', 'echo begun > local/begun; exec sleep 600')]);
  id = alloc.ID;
});
afterAll(() => agent.stop());

const write = (name: string, text: string): void => appendFileSync(join(allocDir, id, 'main/local', name), text);
const stream = (name: string, rest = '') => `/v1/client/fs/stream/${id}?path=main/local/${name}${rest}`;

interface FrameWire {
  readonly Data?: string;
  readonly File?: string;
  readonly FileEvent?: string;
  readonly Offset?: number;
}

/** Nothing separates the frames. */
const framesOf = (text: string): readonly FrameWire[] =>
  text
    .split(/(?<=\})(?=\{)/)
    .filter((frame) => frame !== '')
    .map((frame) => JSON.parse(frame) as FrameWire);

const shown = ({ Data = '', FileEvent = '' }: FrameWire): string =>
  FileEvent === '' ? Buffer.from(Data, 'base64').toString() : FileEvent;

describe('streaming a file', () => {
  test('sends its content and additions in frames until it is deleted', async () => {
    write('grows', 'one\n');
    const open = await openStream(agent, stream('grows'), { token: 'reader' });
    expect(open.response.headers.get('content-type')).toBe('application/json');
    await open.readUntil((text) => framesOf(text).length === 1);
    write('grows', 'two\n');
    await open.readUntil((text) => framesOf(text).length === 2);
    truncateSync(join(allocDir, id, 'main/local/grows'));
    await open.readUntil('file truncated');
    rmSync(join(allocDir, id, 'main/local/grows'));
    const frames = framesOf(await open.readAll());
    expect(frames.map(shown)).toEqual(['one\n', 'two\n', 'file truncated', 'file deleted']);
    expect(frames.map(({ File }) => File)).toEqual(Array.from({ length: 4 }, () => 'main/local/grows'));
    expect(frames[1]).toMatchObject({ Offset: 4 });
  });

  test('ends at the end of the file without `follow`, starts at the offset, and sends only bytes with `plain`', async () => {
    write('fixed', '0123456789');
    const { text } = await agent.request(stream('fixed', '&follow=false&offset=7'), { token: 'reader' });
    expect(framesOf(text)).toEqual([{ Data: 'Nzg5', File: 'main/local/fixed', Offset: 7 }]);
    const plain = await agent.request(stream('fixed', '&follow=false&plain=true&origin=end&offset=2'), {
      token: 'reader',
    });
    expect(plain.text).toBe('89');
  });

  test('sends a large file completely', async () => {
    const size = 3 * 1024 * 1024;
    write('large', 'x'.repeat(size));
    const { text } = await agent.request(stream('large', '&follow=false&plain=true'), { token: 'reader' });
    expect(text).toHaveLength(size);
  });

  test.each([
    ['leaver', 'is over', { method: 'DELETE' }, `/v1/acl/token/${secretOf('accessor of leaver')}`],
    [
      'demoted',
      'loses the right to read files',
      { method: 'PUT', body: JSON.stringify({ Name: 'demoted', Rules: TOKENS.logs }) },
      '/v1/acl/policy/demoted',
    ],
  ])('ends when the token %s %s', async (token, _, change, path) => {
    write(token, 'one\n');
    const open = await openStream(agent, stream(token), { token });
    await open.readUntil('Data');
    expect((await agent.request(path, { ...change, token: 'root' })).status).toBe(200);
    const text = await open.readAll();
    expect(framesOf(text).slice(0, 1).map(shown)).toEqual(['one\n']);
  });

  test.each([
    ['', '', 'reader', 400, 'must provide a file name'],
    ['begun', '&origin=middle', 'reader', 400, 'origin must be start or end'],
    ['begun', '&offset=x', 'reader', 400, 'error parsing offset: "x"'],
    ['begun', '&follow=perhaps', 'reader', 400, 'Failed to parse value of "follow" (perhaps) as a bool'],
    ['', 'main', 'reader', 400, 'file "main" is a directory'],
    ['nothing', '', 'reader', 400, 'no such file or directory: "main/local/nothing"'],
    ['../secrets', '', 'reader', 403, 'Reading secret file prohibited'],
    ['begun', '', 'logs', 403, 'Permission denied'],
  ])('%s%s as %s is %i', async (name, rest, token, status, text) => {
    const path = name === '' ? `/v1/client/fs/stream/${id}?path=${rest}` : stream(name, rest);
    const reply = await agent.request(path, { token });
    expect(reply.text).toContain(text);
    expect(reply.status).toBe(status);
  });
});

describe('reading part of a file', () => {
  test.each([
    ['offset=7&limit=2', '78'],
    ['offset=7&limit=-1', '789'],
    ['offset=7&limit=0', '789'],
    ['offset=7', '789'],
  ])('with %s returns %j', async (range, text) => {
    rmSync(join(allocDir, id, 'main/local/part'), { force: true });
    write('part', '0123456789');
    const path = `/v1/client/fs/readat/${id}?path=main/local/part&${range}`;
    expect(await agent.request(path, { token: 'reader' })).toMatchObject({ status: 200, text });
  });
});

test.each([
  ['page', '<html><body></body></html>', 'text/html; charset=utf-8'],
  ['data.json', '{}', 'application/json'],
  ['notes.0', 'some text', 'text/plain; charset=utf-8'],
  ['program', '\u007fELF\u0002\u0001', 'application/octet-stream'],
])('the content type of %s is found by its name or content', async (name, content, type) => {
  write(name, content);
  const reply = await agent.request(`/v1/client/fs/stat/${id}?path=main/local/${name}`, { token: 'reader' });
  expect(reply.json()).toMatchObject({ Name: name, ContentType: type, IsDir: false });
});

test('a directory is listed without content types', async () => {
  write('listed', 'some text');
  const reply = await agent.request(`/v1/client/fs/ls/${id}?path=main/local`, { token: 'reader' });
  const ModTime = expect.any(String);
  expect(reply.json()).toContainEqual({ FileMode: '-rw-r--r--', IsDir: false, ModTime, Name: 'listed', Size: 9 });
});

describe('the log of a task', () => {
  const logs = (rest: string) => agent.request(`/v1/client/fs/logs/${id}?type=stdout&${rest}`, { token: 'logs' });

  test('starts with the newest file at the offset 0 from the end', async () => {
    const file = (n: number): string => join(allocDir, id, `alloc/logs/main.stdout.${n}`);
    appendFileSync(file(7), 'older\n');
    appendFileSync(file(8), 'newest\n');
    expect((await logs('task=main&plain=true&origin=end&offset=0')).text).toBe('newest\n');
    expect((await logs('task=main&plain=true&origin=end&offset=9')).text).toBe('r\nnewest\n');
  });

  test.each(['', '&follow=true', '&plain=true'])('of an unknown task is an error of the request%s', async (rest) => {
    expect(await logs(`task=db${rest}`)).toMatchObject({ status: 400, text: 'unknown task name "db"' });
  });
});
