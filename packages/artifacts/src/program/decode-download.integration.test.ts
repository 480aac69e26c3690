import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, type MockServer } from '@steppe/testing';
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import type { DownloadRequest } from '../download/download-request.js';
import { downloadAndPlace } from '../testing/download-and-place.js';
import { EXAMPLE_LIMITS, exampleRequest } from '../testing/example-request.js';
import { startServer } from '../testing/example-server.js';
import { rawTar } from '../testing/raw-tar.js';
import { treeListing } from '../testing/tree-listing.js';

const TEXT = 'size = 3\n';
const TAR = rawTar({ name: 'app', body: TEXT });
const TGZ = gzipSync(TAR);
const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');

const directory = createTempDirectory();
let reply: { readonly encoding: string; readonly body: Buffer | string };
let server: MockServer;
beforeAll(async () => {
  server = await startServer(({ url }, response) => {
    if (url === '/sums')
      response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(`${sha256(TEXT)}  app\n`));
    else if (url === '/cut') response.writeHead(200, { 'content-length': 99 }).write('a', () => response.destroy());
    else if (url === '/transfer') response.writeHead(200, { 'transfer-encoding': 'gzip, chunked' }).end(TGZ);
    else response.writeHead(200, { 'content-encoding': reply.encoding }).end(reply.body);
  });
});

async function get(path: string, encoding: string, body: Buffer | string, changes: Partial<DownloadRequest> = {}) {
  reply = { encoding, body };
  const task = createTempDirectory(directory);
  mkdirSync(join(task, 'tmp'));
  await downloadAndPlace(exampleRequest(task, { source: `${server.url}/${path}`, ...changes }));
  return treeListing(join(task, 'local'));
}

test.each([
  ['gzip', gzipSync(TEXT)],
  ['X-GZIP', gzipSync(TEXT)],
  ['deflate', deflateSync(TEXT)],
  ['deflate', deflateRawSync(TEXT)],
  ['br', brotliCompressSync(TEXT)],
  ['gzip, br', brotliCompressSync(gzipSync(TEXT))],
  ['gzip,aws-chunked', gzipSync(TEXT)],
  ['identity', TEXT],
  ['UTF-8', TEXT],
])('a file with the encoding %s arrives decoded, which its checksum describes', async (encoding, body) => {
  expect(await get(`app?checksum=${sha256(TEXT)}`, encoding, body)).toEqual({ app: TEXT });
});

test('a list of checksums is decoded too, and an empty body is an empty file', async () => {
  expect(await get(`app?checksum=file:${server.url}/sums`, 'gzip', gzipSync(TEXT))).toEqual({ app: TEXT });
  expect(await get('app', 'gzip', '')).toEqual({ app: '' });
});

test.each([
  ['is labelled with its own compression', TGZ],
  ['is compressed once more', gzipSync(TGZ)],
])('a .tar.gz that %s arrives as it was published', async (_, body) => {
  expect(await get(`a.tar.gz?checksum=${sha256(TGZ)}`, 'gzip', body)).toEqual({ app: TEXT });
  expect(await get('a?archive=tgz', 'gzip', body)).toEqual({ app: TEXT });
  expect(await get('a.tgz?archive=false', 'gzip', body)).toEqual({ 'a.tgz': TGZ.toString('latin1') });
});

test('a .tar.gz is decoded if the job expects that, as Nomad does it', async () => {
  expect(await get('a.tar.gz?archive=tar', 'gzip', TGZ)).toEqual({ app: TEXT });
  expect(await get(`a.tgz?archive=false&checksum=${sha256(TAR)}`, 'gzip', TGZ)).toEqual({
    'a.tgz': TAR.toString('latin1'),
  });
});

test('a file stays encoded if the job negotiates the encoding, or if it comes from S3', async () => {
  const kept = { app: TGZ.toString('latin1') };
  expect(await get('app', 'gzip', TGZ, { headers: { 'Accept-Encoding': 'gzip' } })).toEqual(kept);
  expect(await get('', 'gzip', TGZ, { source: `s3::${server.url}/bucket/app` })).toEqual(kept);
});

test.each([
  ['app', 'gzip', TEXT, 'cannot decode Content-Encoding gzip: gzip: incorrect header check'],
  ['app', 'gzip', TGZ.subarray(0, -9), 'unexpected end of file'],
  ['app', 'snappy', TEXT, 'unsupported Content-Encoding: snappy'],
  ['app', 'gzip, gzip, gzip', TEXT, 'unsupported Content-Encoding'],
  [`app?checksum=${sha256(TGZ)}`, 'gzip', TGZ, 'Checksums did not match'],
  ['cut', '', '', 'the connection ended before the download was complete'],
  ['transfer', '', '', 'unsupported Transfer-Encoding'],
])('%s with the encoding "%s" is refused', async (path, encoding, body, problem) => {
  await expect(get(path, encoding, body)).rejects.toThrow(problem);
});

test('both limits hold for the decoded size', async () => {
  const bomb = gzipSync(Buffer.alloc(2e6));
  await expect(get('app', 'gzip', bomb)).rejects.toThrow('larger than decompression_size_limit');
  const limits = { ...EXAMPLE_LIMITS, unpackedBytes: 0 };
  await expect(get('app', 'gzip', bomb, { limits })).rejects.toThrow('larger than http_max_size');
});
