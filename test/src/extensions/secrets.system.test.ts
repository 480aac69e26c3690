import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import { createHmac } from 'node:crypto';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createExtendedCluster } from './extended-cluster.js';

const SEED = 'a seed for the tests';
const store = createTempDirectory();
const cluster = createExtendedCluster({
  examples: { 'file-secrets': `directory = "${store}"\nttl_ms = 1000`, 'derived-keys': `seed = "${SEED}"` },
  withAcls: true,
});
const server = cluster.agent('server');

interface Allocation {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<
    Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>
  > | null;
}

function setSecret(path: string, values: object): void {
  writeFileSync(join(store, 'next'), JSON.stringify(values));
  renameSync(join(store, 'next'), join(store, 'default', `${path}.json`));
}

/** Runs a job whose task prints `text` and then stays. @returns the output of the command */
async function run(id: string, text: string, { job = '', group = '', task = '' }): Promise<string> {
  const file = join(cluster.directory, `${id}.hcl`);
  writeFileSync(
    file,
    `job "${id}" {
      ${job}
      group "main" {
        ${group}
        task "main" {
          driver = "raw_exec"
          config {
            command = "/bin/sh"
            args = ["-c", "echo ${text}; exec sleep 600"]
          }
          resources {
            cpu = 10
            memory = 32
          }
          ${task}
        }
      }
    }`,
  );
  return (await server.command('job run', '-detach', file)).text;
}

const secretBlock = (name: string, provider: string, path: string, rest = ''): string =>
  `secret "${name}" {\nprovider = "${provider}"\npath = "${path}"\n${rest}\n}\n`;

const fetchAllocation = async (job: string): Promise<Allocation | undefined> =>
  (await server.json<readonly Allocation[]>(`/v1/job/${job}/allocations`))[0];

const fetchEvents = async (job: string): Promise<string> =>
  (await fetchAllocation(job))?.TaskStates?.['main']?.Events.map(({ DisplayMessage }) => DisplayMessage).join('\n') ??
  '';

const prints = (job: string, text: string): Promise<void> =>
  eventually(async () => {
    const path = `/v1/client/fs/logs/${(await fetchAllocation(job))?.ID}?task=main&type=stdout&plain=true`;
    expect((await server.request(path)).text).toContain(text);
  });

beforeAll(async () => {
  mkdirSync(join(store, 'default'));
  await cluster.start();
});
afterAll(async () => {
  for (const { ID } of await server.json<readonly { readonly ID: string }[]>('/v1/jobs')) {
    await server.request(`/v1/job/${ID}`, { method: 'DELETE' });
  }
  await eventually(async () => {
    const allocations = await server.json<readonly Allocation[]>('/v1/allocations');
    expect(allocations.filter(({ ClientStatus }) => ['pending', 'running'].includes(ClientStatus))).toEqual([]);
  });
});
afterAll(() => cluster.stop());

test('secret blocks fill the environment and the driver settings', async () => {
  setSecret('db', { password: 'from-a-file' });
  await server.json('/v1/var/nomad/jobs/blocks', { method: 'PUT', body: { Items: { 'api-key': 'from-a-variable' } } });
  const output = await run('blocks', '$PASSWORD ${secret.own.api-key} ${secret.again.password}', {
    job: secretBlock('own', 'nomad', 'nomad/jobs/${NOMAD_JOB_ID}', 'config { namespace = "default" }'),
    group: secretBlock('again', 'files', 'db'),
    task: `${secretBlock('db', 'files', 'db', 'env { region = "eu" }')}env { PASSWORD = "\${secret.db.password}" }`,
  });
  expect(output).not.toMatch(/warning/i);
  await prints('blocks', 'from-a-file from-a-variable from-a-file');
  const id = (await fetchAllocation('blocks'))?.ID ?? '';
  expect((await server.request(`/v1/allocation/${id}`)).text).not.toContain('from-a-');

  rmSync(join(store, 'default/db.json'));
  await cluster.agent('worker').restart();
  await eventually(async () => {
    const { text: variable } = await server.command('alloc exec', '-i=false', '-t=false', id, 'printenv', 'PASSWORD');
    expect(variable).toContain('from-a-file');
  });
});

test('a task waits for its secret, and cannot read the variables of another job', async () => {
  await run('late', '${secret.db.password}', { task: secretBlock('db', 'files', 'late') });
  await run('nosy', 'started', { task: secretBlock('other', 'nomad', 'nomad/jobs/blocks') });
  // If the first read times out, the next event comes a minute later.
  await eventually(async () => {
    expect(await fetchEvents('late')).toContain('Waiting for secret "db": provider "files", path "late": ENOENT');
    expect(await fetchEvents('nosy')).toContain('provider "nomad", path "nomad/jobs/blocks": Permission denied');
  });
  setSecret('late', { password: 'at-last' });
  await prints('late', 'at-last');
});

test('the error of a template does not quote a secret from the environment', async () => {
  setSecret('quoted', { password: 'not-a-number' });
  const rest =
    'env {\nP = "${secret.db.password}"\n}\ntemplate {\ndata = "{{ env \\"P\\" | parseInt }}"\ndestination = "local/n"\n}';
  await run('quoting', 'started', { task: `${secretBlock('db', 'files', 'quoted')}\n${rest}` });
  await eventually(async () => expect(await fetchEvents('quoting')).toContain('parseInt'));
  expect(await fetchEvents('quoting')).not.toContain('not-a-number');
});

test('a job is not placed on a node without its provider', async () => {
  await run('elsewhere', 'started', { task: secretBlock('db', 'other', 'db') });
  await eventually(async () => {
    const { text } = await server.request('/v1/job/elsewhere/evaluations');
    expect(text).toContain('${attr.plugins.secrets.other.version} is_set');
  });
  expect(await fetchAllocation('elsewhere')).toBeUndefined();
});

test('templates call functions of extensions, and follow secrets that change', async () => {
  setSecret('rotating', { password: 'first-password' });
  const output = await run('rendered', '$PASSWORD $KEY', {
    job: 'constraint {\nattribute = "${attr.plugins.template_functions.derivedKey}"\noperator = "is_set"\n}',
    task: `template {
      data = <<-EOT
        PASSWORD={{ (secretFrom "files" "rotating").password }}
        KEY={{ derivedKey "cookies" }}
      EOT
      destination = "secrets/env"
      env = true
      splay = "0s"
      wait {
        min = "1s"
        max = "1s"
      }
    }`,
  });
  expect(output).not.toMatch(/warning/i);
  const key = createHmac('sha256', SEED).update('["default","rendered","cookies"]').digest('hex');
  await prints('rendered', `first-password ${key}`);
  setSecret('rotating', { password: 'second-password' });
  await prints('rendered', `second-password ${key}`);
  expect((await fetchEvents('rendered')) + cluster.agent('worker').program.output).not.toContain('-password');
});
