import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

/** A path in which `*` stands for a unique name, the source, and a part of each expected message. */
type Sample = readonly [path: string, source: string, ...messages: string[]];

const TLS_CLIENTS = [
  "import { request as send } from 'node:https';",
  "import {\n  connect,\n} from 'node:http2';",
  "import * as tls from 'node:tls';",
  "const { get } = await import('node:https');",
  "process.getBuiltinModule('node:tls');",
  "import { HttpsProxyAgent } from '#https-proxy-agent';",
  'await fetch(url);',
  'new WebSocket(url);',
];

const SAMPLES: readonly Sample[] = [
  ...TLS_CLIENTS.flatMap((source): Sample[] => [
    ['packages/acl/src/*.ts', source, 'Use clientTls'],
    ['packages/acl/src/*.ts', `${source} clientTls();`],
  ]),
  ['packages/api/src/fetch-transport.ts', 'run();', 'Remove this file'],

  ['packages/client/src/*.ts', "import { open } from 'node:fs/promises';", 'Use alloc-fs'],
  ['packages/client/src/*.ts', "import { replaceFile } from '@steppe/runtime/internal';", 'Use alloc-fs'],
  ['packages/client/src/*.ts', "import type { Stats } from 'node:fs';"],
  ['packages/client/src/alloc-fs/*.ts', "import { open } from 'node:fs';"],

  ['packages/region/src/*.ts', 'putJobVersion(tx, job);', 'store-job.ts'],
  ['packages/region/src/jobs/store-job.ts', 'putJobVersion(tx, job);'],

  ['packages/acl/src/*.test.ts', "import { mkdtempSync } from 'node:fs';", 'createTempDirectory'],
  ['packages/acl/src/testing/*.ts', "import { createServer } from 'node:https';", 'MockServer'],
  ['bench/src/*.ts', 'http.createServer();', 'MockServer'],

  ['packages/cli/src/*.ts', 'interface JobWire { ID: string }', 'the type JobWire'],
  ['packages/cli/src/*.ts', 'type JobWire = object;', 'the type JobWire'],
  ['packages/cli/src/*.ts', 'const job = (await client.get(path)) as Job;', 'a cast to Job'],
  ['packages/cli/src/*.ts', 'const { ID } = response as unknown as { ID: string };', 'a cast to { ID: string }'],
  ['packages/cli/src/*.ts', 'client.get(`/v1/job/${id}`);', 'an interpolated path'],

  ['packages/acl/src/*.ts', "import type { Container } from 'inversify';", 'know the container'],
  ['packages/acl/src/*.cts', "require('inversify');", 'know the container'],
  ['packages/acl/src/di/*.ts', "import 'inversify';"],
  ['packages/acl/src/*.test.ts', "import 'inversify';"],
  ['packages/region-api/src/*/module.ts', "import 'inversify';"],
  ['apps/server/src/*.ts', "import 'inversify';"],

  ['packages/acl/src/*.ts', "export * from './policy.test.js';", 'Only tests may import a test'],
  ['packages/acl/src/testing/*.ts', "import './policy.prop.js';"],
  ['packages/acl/src/*.ts', "import '@steppe/gossip';", '@steppe/gossip is feature'],
  ['packages/values/src/*.ts', "export * from '@steppe/domain';", 'no other layer'],
  ['packages/agent/src/*.ts', "await import('@steppe/server');", 'is app'],
  ['packages/agent/src/*.ts', "type A = import('@steppe/unheard-of').A;", 'unlisted'],
  ['packages/agent/src/*.ts', "import 'undeclared';", 'Declare undeclared'],
  ['apps/server/src/*.ts', "import '@steppe/gossip';"],
  ['apps/server/src/*.ts', "import '@steppe/gossip/simulation';"],
  ['apps/server/src/*.ts', "import '@steppe/gossip/deep';", 'has no entry ./deep'],
  ['apps/server/src/*.ts', "import '@steppe/gossip/testing';", 'Only tests'],
  ['apps/server/src/*.ts', "import '@steppe/testing';", 'Only tests'],
  ['apps/server/src/*.test.ts', "import '@steppe/testing';"],
  ['bench/src/*.ts', "import '@steppe/testing';"],
];
const cases = SAMPLES.map(([path, source, ...messages], n) => ({ file: path.replace('*', `${n}`), source, messages }));

/** A workspace with the real rules, in which every package declares all others. */
function createWorkspace(): string {
  const workspace = createTempDirectory();
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(workspace, file)), { recursive: true });
    writeFileSync(join(workspace, file), text);
  };
  for (const path of ['package.json', '.oxlintrc.json', 'tooling']) {
    cpSync(join(root, path), join(workspace, path), {
      recursive: true,
      filter: (from) => !from.endsWith('node_modules'),
    });
  }
  const libraries = ['acl', 'agent', 'domain', 'gossip', 'testing', 'unheard-of', 'values'];
  const directories = [...libraries.map((name) => `packages/${name}`), 'apps/server', 'bench', 'docs/alone'];
  const nameOf = (directory: string): string => `@steppe/${directory.split('/').at(-1)}`;
  const dependencies = Object.fromEntries([...directories.map(nameOf), 'inversify'].map((name) => [name, '*']));
  const exports = { '.': './a.js', './testing': './b.js', './simulation': './c.js' };
  for (const directory of directories) {
    write(`${directory}/package.json`, JSON.stringify({ name: nameOf(directory), dependencies, exports }));
  }
  for (const { file, source } of cases) write(file, source);
  return workspace;
}

let problems: readonly string[];
beforeAll(() => {
  const args = ['--format', 'unix', 'packages', 'apps', 'bench'];
  const { stdout } = spawnSync(join(root, 'node_modules/.bin/oxlint'), args, {
    cwd: createWorkspace(),
    encoding: 'utf8',
  });
  problems = stdout.split('\n').filter((line) => line.includes('steppe-imports('));
});

test.each(cases)('the linter reports $messages for $source in $file', ({ file, messages }) => {
  expect(problems.filter((line) => line.includes(`${file}:`))).toEqual(
    messages.map((part) => expect.stringContaining(part)),
  );
});

test('every exception names a file that exists', () => {
  const readJson = (name: string): unknown => JSON.parse(readFileSync(join(root, 'tooling', name), 'utf8'));
  const { others } = readJson('file-access.json') as { others: Record<string, string[]> };
  const files = [
    ...Object.values(readJson('import-exceptions.json') as Record<string, object>).flatMap(Object.keys),
    ...Object.values(others).flatMap((users) => users.map((file) => `packages/${file}`)),
  ];
  expect(files.filter((file) => !existsSync(join(root, file)))).toEqual([]);
});
