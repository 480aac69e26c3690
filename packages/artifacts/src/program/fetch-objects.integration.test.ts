import { beforeAll, beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, type MockServer } from '@steppe/testing';
import { AwsV4Signer } from 'aws4fetch';
import { mkdirSync, readFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { join } from 'node:path';
import type { DownloadRequest } from '../download/download-request.js';
import { exampleRequest } from '../testing/example-request.js';
import { startServer } from '../testing/example-server.js';
import { downloadAndPlace } from '../testing/download-and-place.js';
import { treeListing } from '../testing/tree-listing.js';

const OBJECTS = ['app/', 'app/a b+c.txt', 'app/sub/d', 'apple', 'bad/../../x'];
let directory: string;
let server: MockServer;
let last: { readonly url: string; readonly headers: IncomingHttpHeaders };

/** Answers like S3, with one object on each page. */
beforeAll(async () => {
  server = await startServer(({ url = '', headers }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://localhost');
    const key = decodeURIComponent(pathname.slice('/bucket/'.length));
    const version = searchParams.get('versionId');
    last = { url, headers };
    if (!headers.authorization?.includes('Credential=me/')) response.writeHead(403).end();
    else if (searchParams.get('list-type') === '2') {
      const found = OBJECTS.filter((name) => name.startsWith(searchParams.get('prefix') ?? ''));
      const at = Number(searchParams.get('continuation-token') ?? 0);
      const next = at + 1 < found.length ? `<NextContinuationToken>${at + 1}</NextContinuationToken>` : '';
      const keys = found
        .slice(at, at + 1)
        .map((name) => `<Key>${encodeURIComponent(name).replaceAll('%20', '+')}</Key>`);
      response.end(`<ListBucketResult>${next}${keys.join('')}</ListBucketResult>`);
    } else if (version !== null) response.writeHead(key === 'apple' ? 200 : 404).end(`version ${version}`);
    // SeaweedFS answers like this for a directory.
    else if (key === 'app/sub' || key === 'empty') response.end();
    else if (OBJECTS.includes(key)) response.end(`content of ${key}`);
    else response.writeHead(404).end();
  });
});
beforeEach(() => {
  directory = createTempDirectory();
  mkdirSync(join(directory, 'tmp'));
});

const options = { aws_access_key_id: 'me', aws_access_key_secret: 'hidden' };
const get = (key: string, changes: Partial<DownloadRequest> = {}): Promise<void> =>
  downloadAndPlace(exampleRequest(directory, { source: `s3::${server.url}/bucket/${key}`, options, ...changes }));
const read = (path: string): string => readFileSync(join(directory, 'local', path), 'utf8');

test('all objects below a key are downloaded if there is no such object', async () => {
  await get('app');
  expect([read('a b+c.txt'), read('sub/d')]).toEqual(['content of app/a b+c.txt', 'content of app/sub/d']);
  await get('apple');
  expect(read('apple')).toBe('content of apple');
});

test('an empty object is a directory if there are objects below it', async () => {
  await get('app/sub');
  await get('empty');
  expect(treeListing(join(directory, 'local'))).toEqual({ d: 'content of app/sub/d', empty: '' });
});

test('the version and the headers of the job are sent and signed', async () => {
  const own = { 'x-amz-request-payer': 'requester' };
  await get('apple', { options: { ...options, version: 'a+b/c' }, headers: own });
  expect([last.url, read('apple')]).toEqual(['/bucket/apple?versionId=a%2Bb%2Fc', 'version a+b/c']);
  const signer = new AwsV4Signer({
    url: `${server.url}${last.url}`,
    headers: own,
    datetime: String(last.headers['x-amz-date']),
    accessKeyId: 'me',
    secretAccessKey: 'hidden',
    service: 's3',
    region: process.env['AWS_REGION'] || 'us-east-1',
  });
  expect(last.headers).toMatchObject({ ...own, authorization: await signer.authHeader() });
});

test.each([
  [{ aws_access_key_id: 'me' }, 'both aws_access_key_id and aws_access_key_secret are needed'],
  [{ aws_profile: 'no such' }, 'has no keys for aws_profile "no such"'],
  [{ ...options, aws_profile: 'other' }, 'aws_profile cannot be combined with keys'],
])('the credentials %j are refused', async (given, problem) => {
  await expect(get('apple', { options: given, credentialHosts: [server.url] })).rejects.toThrow(problem);
});

test.each([
  ['app?version=1', 'bad response code: 404'],
  ['app/?version=1', 'version cannot be specified for directory download'],
  [`app?checksum=${'0'.repeat(32)}`, 'bad response code: 404'],
  [`app/?checksum=${'0'.repeat(32)}`, 'checksum cannot be specified for directory download'],
  ['nothing', 'bad response code: 404'],
  ['bad/', "entry contains '..': ../../x"],
])('%s is refused', async (key, problem) => {
  await expect(get(key)).rejects.toThrow(problem);
});
