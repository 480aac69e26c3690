import { afterAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { embedSingleNode } from '../kit/configured-agent.js';

const cluster = new Cluster();
afterAll(() => cluster.stop());

const PROGRAM = `#!/bin/sh
if [ "$1" = fingerprint ]; then echo '{"type": "secrets", "version": "0.1.0"}'
else echo "{\\"result\\": {\\"key\\": \\"$2-of-$NOMAD_JOB_ID-in-$REGION\\"}}"; fi`;

test('programs in common_plugin_dir provide secrets, and a reload finds changes', async () => {
  const directory = join(cluster.directory, 'plugins/secrets');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'first'), PROGRAM, { mode: 0o755 });
  const { json, ask } = await embedSingleNode(
    cluster,
    `plugin "raw_exec" { config { enabled = true } }
    client { common_plugin_dir = "${join(directory, '..')}" options { "secret_programs.env.allowlist" = "REGION" } }`,
  );
  const offers = (...names: readonly string[]): Promise<void> =>
    eventually(async () => {
      const [node] = await json<{ ID: string }[]>('/v1/nodes');
      const { Attributes } = await json<{ Attributes: object }>(`/v1/node/${node?.ID}`);
      const found = Object.keys(Attributes).flatMap((key) => /^plugins\.secrets\.(\w+)\./.exec(key)?.[1] ?? []);
      expect(found.toSorted()).toEqual(names);
    });
  await offers('first', 'nomad', 'vault');

  rmSync(join(directory, 'first'));
  writeFileSync(join(directory, 'second'), PROGRAM, { mode: 0o755 });
  expect(await ask('/v1/agent/reload', {})).toMatchObject({ status: 200 });
  await offers('nomad', 'second', 'vault');

  const output = join(cluster.directory, 'output');
  const task = {
    Name: 'main',
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', `echo $VALUE $(cat local/file) > ${output}`] },
    Env: { VALUE: '${secret.s.key}' },
    Secrets: [{ Name: 's', Provider: 'second', Path: 'db', Env: { REGION: 'eu' } }],
    Templates: [{ DestPath: 'local/file', EmbeddedTmpl: '{{ (secretFrom "second" "api" "REGION=us").key }}' }],
  };
  await json('/v1/jobs', { Job: { ID: 'web', Type: 'batch', TaskGroups: [{ Name: 'g', Tasks: [task] }] } });
  await eventually(() => expect(readFileSync(output, 'utf8')).toBe('db-of-web-in-eu api-of-web-in-us\n'));
});

test('the options for secret programs refuse an exposed program and an unlisted variable', async () => {
  const directory = join(cluster.directory, 'strict/secrets');
  mkdirSync(directory, { recursive: true, mode: 0o755 });
  for (const name of ['own', 'exposed']) writeFileSync(join(directory, name), PROGRAM, { mode: 0o755 });
  chmodSync(join(directory, 'exposed'), 0o775);
  const { json } = await embedSingleNode(
    cluster,
    `plugin "raw_exec" { config { enabled = true } }
    client {
      common_plugin_dir = "${join(directory, '..')}"
    }`,
  );
  const Secrets = [{ Name: 's', Provider: 'own', Path: 'db', Env: { REGION: 'eu' } }];
  const Tasks = [{ Name: 'main', Driver: 'raw_exec', Config: { command: 'true' }, Secrets }];
  await json('/v1/jobs', { Job: { ID: 'web', Type: 'batch', TaskGroups: [{ Name: 'g', Tasks }] } });
  await eventually(async () =>
    expect(JSON.stringify(await json('/v1/allocations'))).toContain('may not set the variable REGION'),
  );
  const [node] = await json<{ ID: string }[]>('/v1/nodes');
  expect(JSON.stringify(await json(`/v1/node/${node?.ID}`))).not.toMatch(/secrets\.exposed|secret_programs/);
});
