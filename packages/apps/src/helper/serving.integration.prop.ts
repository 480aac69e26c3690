import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, Program, writeFiles } from '@steppe/testing';
import fc from 'fast-check';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

type Strings = Readonly<Record<string, string>>;

const HELPER = fileURLToPath(new URL('../../dist/helper/main.js', import.meta.url));
const DIGITS = '0123456789';
/** More than the buffers of a connection hold. */
const LARGE = 2 ** 28;
const ASSETS = {
  'a.js': DIGITS,
  empty: '',
  large: '',
  fickle: '',
  'ü #%.js': 'odd',
  'a.constructor': '',
  '.env': 'sesame',
  loop: '-> .',
  dangling: '-> absent',
  inner: '-> a.js',
  outer: '-> ../../key',
  up: '-> ../..',
  'b.tar.gz': 'packed',
  'game.wasm.gz': 'packed',
  'cities.json.gz': 'packed',
};
const PROGRAMS = {
  // It serves its own hashed file at /assets. A visitor chooses how it refuses, and how it answers other paths.
  'app/server.cjs': `require('http').createServer(({ url, headers, socket }, response) => {
    const page = (status) => response.writeHead(Number(status), { 'Content-Type': 'text/html' }).end('app');
    if (headers.refusal && url.startsWith(headers.guarded ?? '/')) page(headers.refusal);
    else if (socket.remoteAddress === headers.banned) page(403);
    else if (url.split('?')[0] === '/assets/now.js') response.end('now');
    else page(headers.fallback ?? 404);
  }).listen(0)`,
  'app/dist/assets/now.js': 'now',
  'port.cjs': `const { prototype } = require('net').Server, { listen } = prototype;
    prototype.listen = function () { return listen.call(this, 0, '127.0.0.1', () => console.log(this.address().port)); };`,
};
const SITE = [HELPER, 'site', 'dist', '--assets=assets'];
const programs: Program[] = [];
afterAll(() => programs.forEach((each) => each.kill('SIGKILL')));

const below = (directory: string, files: Strings): Strings =>
  Object.fromEntries(Object.entries(files).map(([name, content]) => [`${directory}/${name}`, content]));
const requestText = (line: string, headers: readonly string[] = []): string =>
  [`${line} HTTP/1.1`, 'Host: shop', ...headers, '', ''].join('\r\n');

/** Runs the built helper as a task does. */
async function start([module = '', ...args]: readonly string[], files: Strings) {
  const local = realpathSync(
    writeFiles(createTempDirectory(), {
      ...PROGRAMS,
      'app/key': 'sesame',
      'previous/1/key': 'sesame',
      'previous/2/key': 'sesame',
      ...files,
    }),
  );
  const program = new Program(module, args, {
    runner: [process.execPath, '--require=../port.cjs', ...(module === HELPER ? [] : ['--import', HELPER])],
    cwd: `${local}/app`,
    environment: { NOMAD_TASK_DIR: local, STEPPE_APP_ASSETS: 'dist/assets' },
  });
  programs.push(program);
  await program.waitFor('\n');
  const open = (request: string): Socket => {
    const socket = connect(Number(program.stdout), '127.0.0.1');
    socket.write(request, 'latin1');
    return socket;
  };
  const ask = async (line: string, ...headers: readonly string[]) => {
    const [head = '', body = ''] = (await text(open(requestText(line, [...headers, 'Connection: close'])))).split(
      '\r\n\r\n',
    );
    const header = (name: string): string | undefined => head.split(`\r\n${name}: `)[1]?.split('\r\n')[0];
    return {
      status: Number(head.split(' ')[1]),
      header,
      body: header('Transfer-Encoding') === undefined ? body : (body.split('\r\n')[1] ?? ''),
    };
  };
  return { local, program, open, ask };
}

const joined = (...pieces: readonly string[]): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 5 }).map((all) => all.join(''));
const position = fc.constantFrom(
  '',
  '0',
  '2',
  '5',
  '9',
  '10',
  '-1',
  '1e3',
  'NaN',
  '1.5',
  '18446744073709551615',
  '9'.repeat(400),
);
const oddText = joined('bytes=', '-', ',', '0', '7', ' ', '*', '"', 'W/', 'br', 'gzip', ';q=', 'text/html', '\u00ff');
const REQUEST = fc.record({
  method: fc.oneof(fc.constant('GET'), fc.constantFrom('GET', 'HEAD', 'POST', 'OPTIONS', 'TRACE', 'get')),
  path: fc.oneof(
    fc
      .constantFrom('a.js', 'empty', 'fickle', 'a.constructor', '.env', 'dangling', 'loop', '../../key')
      .map((name) => `/assets/${name}`),
    joined(
      '/',
      '/assets',
      '/a.js',
      '/..',
      '/%2e%2e',
      '%2f',
      '/key',
      '%00',
      '%',
      '%ed%a0%80',
      '%0d%0a',
      '\\',
      '?',
      '#',
      '*',
      'http://a',
      '__proto__',
      '\u00ff',
      'a'.repeat(300),
    ),
  ),
  range: fc.oneof(
    fc.tuple(position, position).map((ends) => `bytes=${ends.join('-')}`),
    oddText,
  ),
  headers: fc.array(
    fc
      .tuple(
        fc.constantFrom(
          'Range',
          'If-Range',
          'If-None-Match',
          'If-Modified-Since',
          'Accept',
          'Accept-Encoding',
          'Expect',
          'Upgrade',
        ),
        oddText,
      )
      .map((pair) => pair.join(': ')),
    { maxLength: 2 },
  ),
  fickle: fc.constantFrom('file', 'directory', 'gone'),
  isAborted: fc.boolean(),
});

describe.each([
  ['a site', SITE, 'app/dist/assets'],
  ['an app with earlier assets', ['server.cjs'], 'previous/1/dist/assets'],
])('%s', (_, command, assets) => {
  let server: Awaited<ReturnType<typeof start>>;
  const fileOf = (name: string): string => `${server.local}/${assets}/${name}`;
  beforeAll(async () => {
    server = await start(command, { 'app/dist/index.html': 'index', ...below(assets, ASSETS) });
  });

  test('answers every request, reveals nothing, and keeps running', async () => {
    await fc.assert(
      fc.asyncProperty(REQUEST, async ({ method, path, range, headers, fickle, isAborted }) => {
        const all = [`Range: ${range}`, ...headers];
        if (isAborted) {
          const socket = server.open(requestText(`${method} ${path}`, all).repeat(3));
          await once(socket, 'connect');
          socket.destroy();
        }
        rmSync(fileOf('fickle'), { recursive: true, force: true });
        if (fickle === 'file') writeFileSync(fileOf('fickle'), DIGITS);
        if (fickle === 'directory') mkdirSync(fileOf('fickle'));
        const { status, body, header } = await server.ask(`${method} ${path}`, ...all);
        expect([200, 206, 304, 400, 404, 405, 416, 417]).toContain(status);
        expect(body).not.toContain('sesame');
        expect(body).toHaveLength(method === 'HEAD' ? 0 : Number(header('Content-Length') ?? body.length));
      }),
      { numRuns: 300, endOnFailure: true },
    );
    expect([server.program.isRunning, server.program.stderr]).toEqual([true, '']);
  });

  test.each([
    ['0-0', 206, '0', 'bytes 0-0/10'],
    ['2-4', 206, '234', 'bytes 2-4/10'],
    ['9-', 206, '9', 'bytes 9-9/10'],
    ['-4', 206, '6789', 'bytes 6-9/10'],
    ['-11', 206, DIGITS, 'bytes 0-9/10'],
    ['8-18446744073709551615', 206, '89', 'bytes 8-9/10'],
    ['5-2', 416, '', 'bytes */10'],
    ['10-', 416, '', 'bytes */10'],
    ['-0', 416, '', 'bytes */10'],
    ['0-1,4-5', 200, DIGITS, undefined],
    ['-', 200, DIGITS, undefined],
  ])('answers bytes=%s with %i', async (range, ...expected) => {
    const { status, body, header } = await server.ask('GET /assets/a.js', `Range: bytes=${range}`);
    expect([status, body, header('Content-Range')]).toEqual(expected);
  });

  test('follows conditions, methods and escapes', async () => {
    const { header } = await server.ask('HEAD /assets/a.js?b', 'Range: bytes=1-2');
    expect(['Content-Length', 'Content-Type', 'Cache-Control'].map(header)).toEqual([
      '10',
      'text/javascript',
      `${command === SITE ? 'public' : 'private'}, max-age=31536000, immutable`,
    ]);
    const conditions = [
      `If-None-Match: "a", ${header('ETag')}`,
      'If-None-Match: "a"',
      `If-Range: ${header('Last-Modified')}`,
      'If-Range: "a"',
    ];
    const replies = await Promise.all(
      conditions.map((each) => server.ask('GET /assets/a.js', 'Range: bytes=1-2', each)),
    );
    expect(replies.map(({ status }) => status)).toEqual([304, 206, 206, 200]);
    expect((await server.ask(`GET /assets/${encodeURIComponent('ü #%.js')}`)).body).toBe('odd');
    expect((await server.ask('POST /assets/a.js')).status).toBe(command === SITE ? 405 : 404);
    expect((await server.ask('GET /other/a.js')).status).toBe(404);
  });

  test('follows links only within its directory, and sends an archive as it is', async () => {
    const bodies = await Promise.all(
      ['inner', 'outer', 'up/key'].map(async (name) => (await server.ask(`GET /assets/${name}`)).body),
    );
    expect(bodies).toEqual([DIGITS, expect.not.stringContaining('sesame'), expect.not.stringContaining('sesame')]);
    for (const name of ['game.wasm.gz', 'cities.json.gz'])
      expect((await server.ask(`GET /assets/${name}`)).header('Content-Encoding')).toBe('gzip');
    const { header } = await server.ask('GET /assets/b.tar.gz', 'Accept-Encoding: gzip');
    expect(['Content-Type', 'Content-Encoding', 'Content-Security-Policy'].map(header)).toEqual([
      'application/gzip',
      undefined,
      command === SITE ? undefined : 'sandbox',
    ]);
  });

  test('answers pipelined requests in turn', async () => {
    const requests =
      requestText('GET /assets/a.js').repeat(299) + requestText('GET /assets/a.js', ['Connection: close']);
    expect((await text(server.open(requests))).split(`\r\n\r\n${DIGITS}`)).toHaveLength(301);
  });

  test('closes the files of visitors who leave', async () => {
    truncateSync(fileOf('large'), LARGE);
    // Only Linux lists them.
    const descriptors = `/proc/${server.program.pid}/fd`;
    const count = (): number => readdirSync(descriptors).length;
    const before = existsSync(descriptors) ? count() : undefined;
    for (let n = 0; n < 5; n += 1) {
      const socket = server.open(requestText('GET /assets/large').repeat(20));
      await once(socket, 'readable');
      socket.resetAndDestroy();
    }
    if (before !== undefined) await eventually(() => expect(count()).toBeLessThanOrEqual(before));
    expect((await server.ask('GET /assets/a.js')).body).toBe(DIGITS);
  });

  test.each([
    ['shrinks', (file: string) => truncateSync(file, 0)],
    ['vanishes', (file: string) => rmSync(file)],
  ])('ends only the connection whose file %s', async (_change, change) => {
    truncateSync(fileOf('large'), LARGE);
    const large = requestText('GET /assets/large', [`Range: bytes=0-${LARGE / 16}`]);
    const socket = server.open(large + large + requestText('GET /assets/a.js', ['Connection: close']));
    await once(socket, 'readable');
    change(fileOf('large'));
    expect((await text(socket)).endsWith(DIGITS)).toBe(false);
    expect((await server.ask('GET /assets/a.js')).body).toBe(DIGITS);
  });
});

describe('a file of an earlier release', () => {
  let server: Awaited<ReturnType<typeof start>>;
  beforeAll(async () => {
    server = await start(['server.cjs'], below('previous/1/dist/assets', { 'a.js': 'old', 'admin/b.js': 'old' }));
  });

  test.each([
    ['/assets/a.js', [], 200, 'old'],
    ['/assets/a.js', ['Fallback: 200'], 200, 'old'],
    ['/assets/a.js', ['Fallback: 410'], 410, 'app'],
    ['/assets/a.js', ['Refusal: 401'], 401, 'app'],
    ['/assets/a.js', ['Refusal: 302'], 302, 'app'],
    ['/assets/a.js', ['Refusal: 200'], 200, 'app'],
    ['/assets/a.js', ['Refusal: 404'], 404, 'app'],
    ['/assets/a.js', ['Banned: 127.0.0.1', 'X-Steppe-Probe: guess 192.0.2.1'], 403, 'app'],
    ['/open/assets/a.js', ['Refusal: 401', 'Guarded: /assets'], 404, 'app'],
    ['/assets/%61dmin/b.js', ['Refusal: 401', 'Guarded: /assets/admin'], 404, 'app'],
  ])('at %s with %j gets %i from the %s', async (path, headers, status, body) => {
    expect(await server.ask(`GET ${path}`, ...headers)).toMatchObject({ status, body });
  });
});

test('a site finds pages, compressed files and the newest asset, and ends on SIGTERM', async () => {
  const names = [
    'index.html',
    'a.html',
    'b/index.htm',
    'c%23.html',
    'd.js',
    'd.js.br',
    'd.js.gz',
    '.well-known/e',
    '.git/f.txt',
    'assets/g.js',
  ];
  const { ask, program } = await start(SITE, {
    ...below('app/dist', Object.fromEntries(names.map((name) => [name, name]))),
    'app/public/assets/g.js': '',
    'previous/1/dist/assets/g.js': 'old',
  });
  for (const [path, sent, content, encoding] of [
    ['/', 'A: b', 'index.html'],
    ['/a/', 'A: b', 'a.html'],
    ['/b', 'A: b', 'b/index.htm'],
    ['/c%23', 'A: b', 'c%23.html'],
    ['/d.js', 'Accept-Encoding: gzip, br', 'd.js.br', 'br'],
    ['/d.js', 'Accept-Encoding: gzip;q=0.5, br; q=0', 'd.js.gz', 'gzip'],
    ['/d.js', 'A: b', 'd.js'],
    ['/.well-known/e', 'A: b', '.well-known/e'],
    ['/.git/f.txt', 'A: b', 'Not found'],
    ['/assets/g.js', 'A: b', 'assets/g.js'],
    ['/assets/h', 'Accept: text/html', 'Not found'],
    ['/users/a.b', 'Accept: text/html', 'index.html'],
    ['/users', 'A: b', 'index.html'],
  ] as const) {
    const { body, header } = await ask(`GET ${path}`, sent);
    expect([path, body, header('Content-Encoding'), header('Cache-Control')]).toEqual([
      path,
      content,
      encoding,
      'no-cache',
    ]);
  }
  expect(['Content-Type', 'Vary'].map((await ask('GET /d.js', 'Accept-Encoding: br')).header)).toEqual([
    'text/javascript',
    'Accept-Encoding',
  ]);
  program.kill('SIGTERM');
  expect(await program.exit).toBe(0);
});

test.each<[Strings, string[], number, string]>([
  [{ '404.html': 'lost' }, [], 404, 'lost'],
  [{ '404.html': 'lost', '200.html': 'app' }, [], 200, 'app'],
  [{ '404.html': '-> ../key' }, ['--all-pages'], 404, 'Not found'],
  [{}, ['--all-pages'], 404, 'Not found'],
])('an unknown page of a site with %j and %j gets %i', async (files, flags, status, body) => {
  const { ask } = await start([...SITE, ...flags], below('app/dist', { 'index.html': '', ...files }));
  expect(await ask('GET /page')).toMatchObject({ status, body });
});
