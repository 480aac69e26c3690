import { afterAll, expect, test } from '@jest/globals';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe, steppeWorker } from '../kit/programs.js';
import { addLoneAgent } from './extended-cluster.js';

const cluster = new Cluster();
afterAll(() => cluster.stop());

const WITH_SCHEMA = `import { defineExtension } from '@steppe/extension';
import * as v from "valibot";
export default defineExtension({ config: v.strictObject({ port: v.number() }), setup: () => [] });`;

test.each([
  ['a missing file', 'absent.mjs', undefined, '', 'FILE does not exist'],
  ['a syntax error', 'syntax.mjs', '\nconst a = ;', '', "cannot import FILE: Unexpected token ';' (at FILE:2:11)"],
  ['one in CommonJS', 'syntax.cjs', '\nconst a = ;', '', "cannot import FILE: Unexpected token ';' (at FILE:2:11)"],
  [
    'an unknown name',
    'name.mjs',
    "import { nothing } from '@steppe/agent';",
    '',
    "cannot import FILE: The requested module '@steppe/agent' does not provide an export named 'nothing' (at FILE:1:10)",
  ],
  ['no default export', 'named.mjs', 'export const a = 1;', '', 'FILE has no default export'],
  ['a throw', 'throws.mjs', "export default () => {\nthrow new Error('no\\nway'); };", '', 'no way (at FILE:2:7)'],
  ['an exit', 'exit.mjs', 'process.exit(1);', '', 'has ended the process while it was loading, with exit code 1'],
  [
    'a stray rejection',
    'stray.mjs',
    "export default () => { Promise.reject(new Error('stray')); return []; };",
    '',
    'uncaught error while it was loading: stray',
  ],
  [
    'invalid settings',
    'schema.mjs',
    WITH_SCHEMA,
    'config { port = "hunter2" }',
    'config.port: Invalid type: Expected number but received <string>',
  ],
  [
    'server code on the worker',
    'server.mjs',
    "import { JobRegistry } from '@steppe/region';\nexport default () => new JobRegistry();",
    '',
    'JobRegistry of @steppe/region is not part of steppe-worker; use it only if roles.server is true (at FILE:2:22)',
  ],
])('%s ends the start with one line', async (_kind, name, source, settings, problem) => {
  if (source !== undefined) cluster.write(name, source);
  const program = addLoneAgent(cluster, 'worker').spawn({
    config: `extension "policy" { module = "./${name}" ${settings} }`,
  });
  const line = `==> extension "policy": ${problem.replaceAll('FILE', `${cluster.directory}/${name}`)}\n`;
  expect([await program.exit, program.stderr]).toEqual([1, line]);
});

const LOOP = "import { writeSync } from 'node:fs'; export default () => { writeSync(1, 'looping'); for (;;); };";

test.each([
  ['loop', LOOP],
  ['wait', 'await new Promise(() => {});'],
])('an endless %s ends the start at the timeout', async (kind, source) => {
  cluster.write(`${kind}.mjs`, source);
  const program = addLoneAgent(cluster, 'server').spawn({
    config: `extension "policy" { module = "${kind}.mjs" timeout = "1s" }`,
  });
  expect(await program.exit).toBe(1);
  // On a busy machine, either of the two timers may come first.
  expect(program.stderr).toMatch(
    /^==> extension "policy": (blocked the process for more than|did not load within) 1s\n/,
  );
});

test.each(['SIGINT', 'SIGTERM'] as const)('%s ends an agent whose extension is still loading', async (signal) => {
  cluster.write('loop.mjs', LOOP);
  const program = addLoneAgent(cluster, 'worker').spawn({
    config: 'extension "policy" { module = "loop.mjs" timeout = "1h" }',
  });
  await program.waitFor('looping');
  program.kill(signal);
  expect(await program.exit).toBeUndefined();
});

test('config validate warns about a missing module, and runs none', async () => {
  cluster.write('exits.mjs', 'process.exit(3);');
  const file = cluster.write(
    'validated.hcl',
    `data_dir = "/var/lib/steppe" bind_addr = "127.0.0.1" client { enabled = true }
    advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }
    extension "here" { module = "./exits.mjs" }
    extension "elsewhere" { module = "./nowhere.mjs" }`,
  );
  const { code, text } = await finished(steppe('config', 'validate', file));
  expect([code, text.match(/WARNING: extension.*/g)]).toEqual([
    0,
    [`WARNING: extension "elsewhere": ${cluster.directory}/nowhere.mjs does not exist`],
  ]);
});

test('the worker does not call the configuration of a server valid', async () => {
  const file = cluster.write(
    'server.hcl',
    `data_dir = "/var/lib/steppe" bind_addr = "127.0.0.1" server { enabled = true }
    advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }`,
  );
  expect(await finished(steppeWorker('config', 'validate', file))).toEqual({
    code: 1,
    text: expect.stringContaining('server'),
  });
});

test('upgrade -check does not say that no note applies when it could check nothing', async () => {
  const nowhere = ['-dir', `${cluster.directory}/none`, '-address', 'http://127.0.0.1:1'];
  const { text } = await finished(steppe('upgrade', '-check', ...nowhere));
  expect(text).toContain('Nothing was checked');
});
