import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { killProcessesIn, MockServer, skipUnless } from '@steppe/testing';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { runBatchTask, shell, startSingleNode } from '../kit/single-node.js';

const cluster = new Cluster();
const [strict, loose] = [cluster.add(), cluster.add()];
const at = (...names: readonly string[]): string => join(cluster.directory, ...names);
const ORIGIN = `${strict.host}:8000`;
const canIsolate = process.getuid?.() === 0 && spawnSync('unshare', ['--mount', 'true']).status === 0;
const contents: Record<string, Buffer> = {
  '/large': Buffer.alloc(20_000),
  '/zeros.gz': gzipSync(Buffer.alloc(200_000)),
};
await MockServer.start(
  ({ url = '', headers }, response) => {
    if (url === '/bucket/private')
      return void response.writeHead(headers.authorization === undefined ? 403 : 200).end('x');
    if (url.includes('silent')) return;
    const path = at(url.replace(/\?.*/, ''));
    const content = contents[url] ?? (existsSync(path) ? readFileSync(path) : undefined);
    response.writeHead(content === undefined ? 404 : 200).end(content);
  },
  { host: strict.host, port: 8_000 },
);

/** Git, after it has left a mark wherever it can write. */
const GIT = `#!/bin/sh
for place in granted other; do touch ${at('$place', '$MARK')} 2>/dev/null; done
ls ${strict.dataDir} >${at('granted', '$MARK')}
exec ${execFileSync('sh', ['-c', 'command -v git'], { encoding: 'utf8' }).trim()} "$@"`;

beforeAll(async () => {
  for (const name of ['bin', 'granted', 'other', 'repository']) mkdirSync(at(name));
  writeFileSync(at('bin', 'git'), GIT, { mode: 0o755 });
  const script = `git init -q; ln -s /etc link; git add .; git -c user.name=a -c user.email=a@a.test commit -qm a
    git update-server-info; touch a b c; tar czf ../three.tar.gz a b c`;
  execFileSync('sh', ['-ec', script], { cwd: at('repository') });
  contents['/three.tar.gz'] = readFileSync(at('three.tar.gz'));
  const start = (node: BuiltAgent, MARK: string, text: string) =>
    startSingleNode(
      node,
      `client {
         options { "driver.allowlist" = "raw_exec" "driver.raw_exec.enable" = "1" "alloc_dir.mounts" = "false" }
         artifact { set_environment_variables = "PATH,MARK,AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY" ${text} }
       }`,
      { MARK, AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b', PATH: `${at('bin')}:${process.env['PATH']}` },
    );
  await Promise.all([
    start(
      strict,
      'strict',
      `http_max_size = "15kB" decompression_size_limit = "100kB" decompression_file_count_limit = 2
      filesystem_isolation_extra_paths = ["d:rw:${at('granted')}"]`,
    ),
    start(
      loose,
      'loose',
      'disable_filesystem_isolation = true disable_artifact_inspection = true credential_hosts = ["*"]',
    ),
  ]);
});
afterAll(() => cluster.stop('SIGTERM'));

const download = (node: BuiltAgent, GetterSource: string) =>
  runBatchTask(node, 'raw_exec', shell('true'), { Artifacts: [{ GetterSource, RelativeDest: 'local/got' }] });

test.concurrent.each([
  ['http_max_size', 'large'],
  ['decompression_size_limit', 'zeros.gz'],
  ['decompression_file_count_limit', 'three.tar.gz'],
])('%s refuses what the default admits', async (_key, name) => {
  const outcomes = await Promise.all([strict, loose].map((node) => download(node, `http://${ORIGIN}/${name}`)));
  expect(outcomes.map(({ status }) => status)).toEqual(['failed', 'complete']);
});

test('credential_hosts keeps the keys of the node from other hosts', async () => {
  const outcomes = await Promise.all(
    [strict, loose].map((node) => download(node, `s3::http://${ORIGIN}/bucket/private`)),
  );
  expect(outcomes).toMatchObject([
    { status: 'failed', events: expect.stringContaining('credential_hosts') },
    { status: 'complete' },
  ]);
});

const testWithNamespaces = skipUnless(test, canIsolate, 'needs root and namespaces');

describe('a repository', () => {
  const source = `git::http://${ORIGIN}/repository/.git`;

  test('may have links that lead out only with disable_artifact_inspection, and Git gets the listed variables', async () => {
    const outcomes = await Promise.all([strict, loose].map((node) => download(node, source)));
    expect(outcomes).toMatchObject([
      { status: 'failed', events: expect.stringMatching(/link/) },
      { status: 'complete' },
    ]);
    expect(existsSync(at('granted', 'loose'))).toBe(true);
  });

  testWithNamespaces('is fetched with write access to the extra paths only, unless isolation is disabled', async () => {
    await Promise.all([strict, loose].map((node) => download(node, source)));
    const marks = [at('granted', 'strict'), at('other', 'strict'), at('other', 'loose')];
    expect(marks.map(existsSync)).toEqual([true, false, true]);
    expect(readFileSync(at('granted', 'strict'), 'utf8')).toBe('alloc\n');
  });
});

test('downloads that stall end at the timeouts for HTTP, Git and S3', async () => {
  await loose.stop('SIGTERM');
  killProcessesIn(loose.dataDir);
  await startSingleNode(
    loose,
    `client {
       options { "driver.allowlist" = "raw_exec" "driver.raw_exec.enable" = "1" "alloc_dir.mounts" = "false" }
       artifact { http_read_timeout = "100ms" git_timeout = "100ms" s3_timeout = "100ms" }
     }`,
  );
  const keys = 'aws_access_key_id=a&aws_access_key_secret=b';
  const sources = [
    `http://${ORIGIN}/silent`,
    `git::http://${ORIGIN}/silent`,
    `s3::http://${ORIGIN}/bucket/silent?${keys}`,
  ];
  for (const { events } of await Promise.all(sources.map((source) => download(loose, source)))) {
    expect(events).toContain('the download took longer');
  }
});
