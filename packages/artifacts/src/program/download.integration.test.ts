import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless, type MockServer } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { DownloadRequest } from '../download/download-request.js';
import { exampleTarGz, exampleZip, type ExampleEntry } from '../testing/example-archives.js';
import { rawTar } from '../testing/raw-tar.js';
import { treeListing } from '../testing/tree-listing.js';
import { EXAMPLE_LIMITS, exampleRequest } from '../testing/example-request.js';
import { startServer } from '../testing/example-server.js';
import { downloadAndPlace } from '../testing/download-and-place.js';

const files = new Map<string, Buffer | string>();
const seen: string[] = [];
let server: MockServer;
let directory: string;
/** Where `/elsewhere` leads to. */
let target = '';

beforeAll(async () => {
  server = await startServer((request, response) => {
    const path = request.url ?? '';
    seen.push(path);
    const file = files.get(path);
    if (path === '/moved') response.writeHead(302, { location: '/app' }).end();
    else if (path === '/elsewhere') response.writeHead(307, { location: target }).end();
    else if (path === '/lost') response.writeHead(302, { location: 'file:///etc/hosts' }).end();
    else if (path.startsWith('/signed')) response.end(request.headers.authorization);
    else if (path === '/headers') response.end([request.headers['x-token'], request.headers.authorization].join(' '));
    else if (file === undefined) response.writeHead(404).end();
    else response.end(file);
  });
});
beforeEach(() => {
  directory = createTempDirectory();
  mkdirSync(join(directory, 'tmp'));
  seen.length = 0;
});

const get = (path: string, changes: Partial<DownloadRequest> = {}): Promise<void> =>
  downloadAndPlace(exampleRequest(directory, { source: `${server.url}${path}`, ...changes }));
const read = (...path: string[]): string => readFileSync(join(directory, ...path), 'utf8');
const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');

describe('a file', () => {
  beforeAll(() => void files.set('/app', 'hello'));

  test('is put into the destination, or gets its name', async () => {
    await get('/app');
    expect(read('local', 'app')).toBe('hello');
    await get('/moved', { isFile: true, destination: { root: directory, path: ['a', 'b'] } });
    expect(read('a', 'b')).toBe('hello');
    await get('/app', { options: { filename: 'other' } });
    expect(readdirSync(join(directory, 'local')).toSorted()).toEqual(['app', 'other']);
    expect(readdirSync(join(directory, 'tmp'))).toEqual([]);
  });

  test('is requested with the headers and the user of the job', async () => {
    const source = `${server.url.replace('//', '//me:secret@')}/headers`;
    await get('', { source, headers: { 'X-Token': 'abc' } });
    expect(read('local', 'headers')).toBe(`abc Basic ${Buffer.from('me:secret').toString('base64')}`);
  });

  test('is requested from other servers without the password', async () => {
    const other = await startServer(({ headers }, response) => void response.end(JSON.stringify(headers)));
    target = `${other.url}/app`;
    await get('/elsewhere', { headers: { Authorization: 'Bearer hidden', 'X-Kind': 'a' } });
    expect(read('local/elsewhere')).toContain('"x-kind":"a"');
    expect(read('local/elsewhere')).not.toContain('hidden');
  });

  test('must have the checksum of the job, which may be in a list', async () => {
    const sum = sha256('hello');
    files.set('/sums', `${sha256('x')}  other\n${sum} *app\n`);
    await get('/app', { options: { checksum: `sha256:${sum}` } });
    await get('/app', { options: { checksum: `file:${server.url}/sums` } });
    expect(seen).toEqual(['/app', '/sums']);
    const wrong = sha256('x');
    const refused = get('/app', { options: { checksum: wrong }, destination: { root: directory, path: ['new'] } });
    await expect(refused).rejects.toThrow(`Checksums did not match for app.\nExpected: ${wrong}\nGot: ${sum}`);
    expect(existsSync(join(directory, 'new'))).toBe(false);
  });

  test.each([
    ['/missing', 'bad response code: 404'],
    ['/lost', "download not supported for scheme 'file'"],
    ['/app?checksum=crc32:00', 'unsupported checksum type: crc32'],
    ['/app?archive=rar', 'unsupported archive "rar"; use false or one of tar, '],
    ['/', 'the source has no usable file name: ""'],
    ['/app?filename=..%2Fx', 'the source has no usable file name: "../x"'],
  ])('%s is refused', async (path, problem) => {
    await expect(get(path)).rejects.toThrow(problem);
  });

  test('is not larger than the limit', async () => {
    await expect(get('/app', { limits: { ...EXAMPLE_LIMITS, httpMaxBytes: 4 } })).rejects.toThrow(
      'larger than http_max_size',
    );
  });

  test.each(['file:///etc/hosts', '/etc/hosts', 'etc/hosts'])('cannot come from %s', async (source) => {
    await expect(get('', { source })).rejects.toThrow("download not supported for scheme 'file'");
  });
});

describe('an archive', () => {
  const unpack = async (entries: Readonly<Record<string, ExampleEntry>>, path = '/app.tar.gz'): Promise<void> => {
    files.set('/app.tar.gz', await exampleTarGz(entries));
    await get(path);
  };

  test('is unpacked with its links and modes, and added to what is there', async () => {
    await unpack({ 'app/old': 'old', 'app/run': 'old' });
    await unpack({
      'app/run': 'new',
      'app/link': { type: 'symlink', linkname: 'run' },
      'app/empty/': { type: 'directory' },
    });
    expect(readdirSync(join(directory, 'local/app')).toSorted()).toEqual(['empty', 'link', 'old', 'run']);
    expect(read('local/app/run')).toBe('new');
    expect(readlinkSync(join(directory, 'local/app/link'))).toBe('run');
  });

  test('stays packed if the job says so', async () => {
    await unpack({ x: 'x' }, '/app.tar.gz?archive=false');
    expect(readdirSync(join(directory, 'local'))).toEqual(['app.tar.gz']);
  });

  test('can be used in part', async () => {
    await unpack({ 'app-1.2/bin/run': 'run', 'app-1.2/doc': 'doc' }, '/app.tar.gz//app-*/bin');
    expect(read('local/run')).toBe('run');
    await expect(unpack({ a: 'a' }, '/app.tar.gz//b')).rejects.toThrow('subdir "b" not found');
  });

  test.each<[string, Readonly<Record<string, ExampleEntry>>, string]>([
    ['names that lead out', { '../x': 'x' }, "entry contains '..': ../x"],
    ['an absolute link', { x: { type: 'symlink', linkname: '/' } }, 'symlink that resolves outside'],
    ['a link that leads out', { x: { type: 'symlink', linkname: '../..' } }, 'points outside'],
    ['a file below a link', { x: { type: 'symlink', linkname: '..' }, 'x/y': 'y' }, 'points outside'],
    ['a hard link that leads out', { x: { type: 'link', linkname: '../tmp' } }, 'points outside'],
    [
      'a link that another archive could turn outwards',
      { x: { type: 'symlink', linkname: 'a/b/../../y' } },
      'resolves outside',
    ],
    ['a device', { x: { type: 'character-device' } }, 'entry is a device or a pipe: x'],
    ['nothing', {}, 'empty archive: '],
    ['too many files', Object.fromEntries([...Array(11).keys()].map((n) => [`f${n}`, ''])), 'too many files: 11 > 10'],
    ['too much', { x: 'x'.repeat(200_000) }, 'larger than decompression_size_limit'],
  ])('with %s is refused', async (_, entries, problem) => {
    await expect(unpack(entries)).rejects.toThrow(problem);
    expect(readdirSync(directory)).toEqual(['tmp']);
    expect(readdirSync(join(directory, 'tmp'))).toEqual([]);
  });

  test('keeps names that are not UTF-8, also in a part, and their links are checked', async () => {
    const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
    files.set('/app.tar', rawTar({ name: 'v\xff', flag: '5', mode: 0o555 }, { name: 'v\xff/\xe9', body: 'x' }));
    await get('/app.tar//v*', { owner });
    await get('/app.tar//v*/*', { isFile: true, destination: { root: directory, path: ['local', 'one'] } });
    expect(treeListing(join(directory, 'local'))).toEqual({ '\xe9': 'x', one: 'x' });
    files.set('/app.tar', rawTar({ name: '\xff/\xe9', flag: '2', target: 'a/../b' }));
    await expect(get('/app.tar')).rejects.toThrow('resolves outside');
  });

  test('may be a zip file', async () => {
    files.set('/app.zip', exampleZip({ 'a/run': 'run', 'a/link': 'run' }, { 'a/run': 0o104755, 'a/link': 0o120777 }));
    await get('/app.zip');
    expect(read('local/a/link')).toBe('run');
    expect(lstatSync(join(directory, 'local/a/run')).mode & 0o7777).toBe(0o755);
    files.set('/bad.zip', exampleZip({ '../x': 'x' }));
    await expect(get('/bad.zip')).rejects.toThrow("entry contains '..': ../x");
    files.set('/bad.zip', exampleZip({ x: '/etc' }, { x: 0o120777 }));
    await expect(get('/bad.zip')).rejects.toThrow('symlink that resolves outside');
  });

  for (const [program = '', ending = ''] of [
    ['xz', 'tar.xz'],
    ['bzip2', 'tbz2'],
  ]) {
    const withProgram = skipUnless(test, programOnPath(program) !== undefined, `${program} is not installed`);
    withProgram(`may be compressed with ${program}`, async () => {
      const packed = execFileSync(program, ['-c'], { input: gunzipSync(await exampleTarGz({ a: 'a' })) });
      files.set(`/app.${ending}`, packed);
      await get(`/app.${ending}`);
      expect(read('local/a')).toBe('a');
      files.set(`/app.${ending}`, packed.subarray(0, -20));
      await expect(get(`/app.${ending}`)).rejects.toThrow(`${program}: `);
    });
  }

  test('may be a single compressed file', async () => {
    files.set('/app.gz', gzipSync('hello'));
    await get('/app.gz');
    expect(read('local/app')).toBe('hello');
    await get('/app.gz', { isFile: true, destination: { root: directory, path: ['run'] } });
    expect(read('run')).toBe('hello');
  });

  test('must hold one file if the destination is a file', async () => {
    files.set('/two.tar.gz', await exampleTarGz({ a: 'a', b: 'b' }));
    const destination = { root: directory, path: ['run'] };
    await expect(get('/two.tar.gz', { isFile: true, destination })).rejects.toThrow('expected a single file: a, b');
  });
});

test('links that a task has made do not lead a download out of its directory', async () => {
  files.set('/app', 'hello');
  const outside = createTempDirectory();
  symlinkSync(outside, join(directory, 'local'));
  await expect(get('/app')).rejects.toThrow('local is not a directory');
  symlinkSync(join(outside, 'x'), join(directory, 'link'));
  await get('/app', { isFile: true, destination: { root: directory, path: ['link'] } });
  expect(read('link')).toBe('hello');
  expect(existsSync(join(outside, 'x'))).toBe(false);
});

test('the name of the agent is reserved in the directory of a task', async () => {
  files.set('/app.tar.gz', await exampleTarGz({ '.steppe/run.json': '{}' }));
  await expect(get('/app.tar.gz', { destination: { root: directory, path: [] } })).rejects.toThrow('reserved');
  expect(readdirSync(directory)).toEqual(['tmp']);
});

test('an object in S3 is requested with the signature of the job', async () => {
  const options = { region: 'eu-west-1', aws_access_key_id: 'me', aws_access_key_secret: 'hidden' };
  await get('', { source: `s3::${server.url}/signed/key`, options });
  expect(seen).toEqual(['/signed/key']);
  expect(read('local/key')).toMatch(
    /^AWS4-HMAC-SHA256 Credential=me\/\d{8}\/eu-west-1\/s3\/aws4_request, .*Signature=\w{64}$/,
  );
});

test('a proxy of the environment is used', async () => {
  const asked: string[] = [];
  const proxy = await startServer(({ url = '' }, response) => {
    asked.push(url);
    response.end('from the proxy');
  });
  const before = process.env;
  process.env = { HTTP_PROXY: proxy.url, NO_PROXY: '127.0.0.2' };
  try {
    await get('', { source: 'http://steppe.invalid/app' });
  } finally {
    process.env = before;
  }
  expect(asked).toEqual(['http://steppe.invalid/app']);
  expect(read('local/app')).toBe('from the proxy');
});
