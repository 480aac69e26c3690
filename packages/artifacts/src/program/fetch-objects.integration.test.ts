import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exampleRequest } from '../testing/example-request.js';
import type { ExampleServer } from '../testing/example-server.js';
import { startServer } from '../testing/example-server.js';
import { downloadAndPlace } from '../testing/download-and-place.js';

const OBJECTS = ['app/', 'app/a b+c.txt', 'app/sub/d', 'apple', 'bad/../../x'];
let directory: string;
let server: ExampleServer;

/** Answers like S3, with one object on each page. */
beforeAll(async () => {
  server = await startServer(({ url = '', headers }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://localhost');
    const key = decodeURIComponent(pathname.slice('/bucket/'.length));
    if (!headers.authorization?.includes('Credential=me/')) response.writeHead(403).end();
    else if (searchParams.get('list-type') === '2') {
      const found = OBJECTS.filter((name) => name.startsWith(searchParams.get('prefix') ?? ''));
      const at = Number(searchParams.get('continuation-token') ?? 0);
      const next = at + 1 < found.length ? `<NextContinuationToken>${at + 1}</NextContinuationToken>` : '';
      const keys = found
        .slice(at, at + 1)
        .map((name) => `<Key>${encodeURIComponent(name).replaceAll('%20', '+')}</Key>`);
      response.end(`<ListBucketResult>${next}${keys.join('')}</ListBucketResult>`);
    } else if (OBJECTS.includes(key)) response.end(`content of ${key}`);
    else response.writeHead(404).end();
  });
});
afterAll(() => server.stop());
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'steppe-s3-'));
  mkdirSync(join(directory, 'tmp'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const options = { aws_access_key_id: 'me', aws_access_key_secret: 'hidden' };
const get = (key: string): Promise<void> =>
  downloadAndPlace(exampleRequest(directory, { source: `s3::${server.url}/bucket/${key}`, options }));
const read = (path: string): string => readFileSync(join(directory, 'local', path), 'utf8');

test('all objects below a key are downloaded if there is no such object', async () => {
  await get('app');
  expect([read('a b+c.txt'), read('sub/d')]).toEqual(['content of app/a b+c.txt', 'content of app/sub/d']);
  await get('apple');
  expect(read('apple')).toBe('content of apple');
});

test.each([
  ['nothing', 'bad response code: 404'],
  ['bad/', "entry contains '..': ../../x"],
])('%s is refused', async (key, problem) => {
  await expect(get(key)).rejects.toThrow(problem);
});
