import { expect, test } from '@jest/globals';
import { parseSource } from './artifact-source.js';

test.each([
  ['https://h/a.zip?x=1&archive=tar', 'http https://h/a.zip?x=1', { archive: 'tar' }],
  ['https://h/a.zip//b/c?checksum=md5:00', 'http https://h/a.zip [b/c]', { checksum: 'md5:00' }],
  ['https://h/a?sig=a%2Bb%20c', 'http https://h/a?sig=a%2Bb%20c', {}],
  ['git::https://h/r.git?ref=v1&depth=1', 'git https://h/r.git', { ref: 'v1', depth: '1' }],
  ['git::ssh://git@h/r.git//docs', 'git ssh://git@h/r.git [docs]', {}],
  ['git@github.com:o/r.git?ref=v1', 'git ssh://git@github.com/o/r.git', { ref: 'v1' }],
  ['github.com/o/r', 'git https://github.com/o/r.git', {}],
  ['github.com/o/r.git//docs?ref=v1', 'git https://github.com/o/r.git [docs]', { ref: 'v1' }],
  ['gitlab.com/o/r/docs/a', 'git https://gitlab.com/o/r.git [docs/a]', {}],
  ['git::bitbucket.org/o/r?ref=v1', 'git https://bitbucket.org/o/r.git', { ref: 'v1' }],
  ['s3::http://h:9000/b/k?region=x', 's3 http://h:9000/b/k', { region: 'x' }],
  ['s3.eu-west-1.amazonaws.com/b/k', 's3 https://s3.eu-west-1.amazonaws.com/b/k', {}],
  ['s3://b.s3-us-west-2.amazonaws.com/k', 's3 https://b.s3-us-west-2.amazonaws.com/k', {}],
  ['s3://b.s3-eu-north-1.amazonaws.com/k', 's3 https://b.s3.eu-north-1.amazonaws.com/k', {}],
  ['s3://a.b.s3.eu-west-1.amazonaws.com/k', 's3 https://s3.eu-west-1.amazonaws.com/a.b/k', {}],
  ['s3::s3://h:9000/b/k.zip//d', 's3 https://h:9000/b/k.zip [d]', {}],
  ['s3::http://h/b/1+2?version=a%2Bb', 's3 http://h/b/1%2B2?versionId=a%2Bb', { version: 'a+b' }],
  ['s3::http://h/b/1+2?X-Amz-Signature=a%20b', 's3 http://h/b/1+2?X-Amz-Signature=a%20b', {}],
])('%s means %s', (source, expected, options) => {
  const found = parseSource({ source, options: {} });
  const part = found.directory === '' ? '' : ` [${found.directory}]`;
  expect(`${found.kind} ${found.url.href}${part}`).toBe(expected);
  expect(found.options).toEqual(options);
});

test('options of the job are part of the URL, unless they are meant for the downloader', () => {
  const found = parseSource({ source: 'https://h/a', options: { archive: 'false', version: '1' } });
  expect([found.url.href, found.options]).toEqual(['https://h/a?version=1', { archive: 'false' }]);
});

test.each([
  ['file:///etc/hosts', 'file'],
  ['/etc/hosts', 'file'],
  ['./x', 'file'],
  ['git::/srv/r', 'file'],
  ['git::file:///srv/r', 'file'],
  ['git::ext::sh -c x', 'ext'],
  ['s3::/etc/hosts', 'file'],
  ['hg::https://h/r', 'hg'],
  ['ftp://h/x', 'ftp'],
])('%s is refused', (source, scheme) => {
  expect(() => parseSource({ source, options: {} })).toThrow(`download not supported for scheme '${scheme}'`);
});

test.each([
  ['s3://bucket/key', 's3:// needs a host, as in s3://bucket.s3.REGION.amazonaws.com/KEY'],
  ['s3::https://h/b/k?verison=1', 'unknown option "verison"; s3 sources have checksum, archive, filename, version'],
  ['s3::https://h/b/k?version=1&versionId=2', 'version and versionId differ'],
  ['git::https://h/r?branch=v1', 'unknown option "branch"; git sources have ref, depth, sshkey'],
  ['git::https://h/r?ref=a&ref=b', 'the option ref has several values'],
])('%s is refused, because a part of it would have no effect', (source, problem) => {
  expect(() => parseSource({ source, options: {} })).toThrow(problem);
});

test('a part that leads out of the archive is refused', () => {
  expect(() => parseSource({ source: 'https://h/a.zip//../b', options: {} })).toThrow('path traversal');
});
