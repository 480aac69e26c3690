import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { closedPort, eventually, hasVault, Program, skipUnless, VaultServer } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { embedSingleNode, type ConfiguredAgent } from '../kit/configured-agent.js';
import { finished, steppePath } from '../kit/programs.js';

const ROLE = 'auth/jwt-nomad/role/nomad-workloads';
const cluster = new Cluster();
let vault: VaultServer;
let agent: ConfiguredAgent;

function setUp(flags: readonly string[], variables: object = {}): ReturnType<typeof finished> {
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: vault.rootToken, ...variables };
  const address = `-address=http://${agent.host}:4646`;
  return finished(new Program(steppePath, ['setup', 'vault', address, ...flags], { environment }));
}

const failsWith = (text: string) => ({ code: 1, text: expect.stringContaining(text) });
const mounts = async (): Promise<readonly string[]> =>
  Object.keys((await vault.request<{ data: object }>('GET', 'sys/auth')).data);

/** Registers a job whose task copies its identity and its token. @returns a function that waits for them */
async function register(ID: string, Namespace: string, Vault: object = {}, rest: object = {}) {
  const file = join(cluster.directory, `${Namespace}-${ID}`);
  const script = `echo "$(cat secrets/nomad_vault_default.jwt) $VAULT_TOKEN" > ${file}.next; mv ${file}.next ${file}`;
  const Config = { command: '/bin/sh', args: ['-c', script] };
  const Tasks = [{ Name: 't', Driver: 'raw_exec', Config, Resources: { CPU: 1, MemoryMB: 32 }, Vault }];
  await agent.json('/v1/jobs', { Job: { ID, Namespace, Type: 'batch', TaskGroups: [{ Name: 'g', Tasks }], ...rest } });
  return async () => {
    const [jwt = '', token = ''] = (await eventually(() => readFileSync(file, 'utf8'))).trim().split(' ');
    const [header, claims] = jwt
      .split('.', 2)
      .map((part) => JSON.parse(atob(part.replaceAll('-', '+').replaceAll('_', '/'))) as object);
    return { header, claims, token };
  };
}
const run = async (...job: Parameters<typeof register>) => (await register(...job))();

const fetchStatus = async (token: string, path: string): Promise<number> =>
  (await fetch(`${vault.address}/v1/secret/data/${path}`, { headers: { 'X-Vault-Token': token } })).status;

skipUnless(
  describe,
  hasVault,
  'Vault is not installed',
)('steppe setup vault', () => {
  beforeAll(async () => {
    vault = await VaultServer.start();
    agent = await embedSingleNode(
      cluster,
      `plugin "raw_exec" { config { enabled = true } }
      vault {
        enabled = true
        address = "${vault.address}"
        default_identity {
          aud = ["vault.io"]
          ttl = "1h"
          file = true
          extra_claims { place = "\${job.namespace}/\${job.id}/\${task.name}@\${node.pool}" role = "\${vault.role}" }
        }
      }`,
    );
    await eventually(async () => expect(await agent.json('/.well-known/jwks.json')).toMatchObject({ keys: [{}] }));
  });
  afterAll(async () => {
    await cluster.stop();
    await vault.stop();
  });

  test('names the cause of a failure, and leaves nothing behind', async () => {
    const nowhere = `http://${await closedPort()}`;
    const results = await Promise.all([
      setUp([]),
      setUp(['-y'], { VAULT_ADDR: nowhere }),
      setUp(['-y'], { VAULT_TOKEN: 'wrong' }),
      setUp(['-y', `-jwks-url=${nowhere}/keys`]),
    ]);
    expect(results).toEqual(
      ['needs -y', 'Cannot reach Vault', 'VAULT_TOKEN must be', `cannot get the cluster's keys from ${nowhere}`].map(
        failsWith,
      ),
    );
    expect(await mounts()).toEqual(['token/']);
  });

  test('lets each job read only its own secrets, also if another namespace has a job of that name', async () => {
    const { code, text } = await setUp(['-y']);
    expect([code, text]).toEqual([0, expect.stringContaining(`address = "${vault.address}"`)]);
    expect(text).not.toContain(vault.rootToken);
    await agent.json('/v1/namespace/other', { Name: 'other' });
    const paths = ['default/web', 'default/web/db', 'default/api', 'other/web'];
    for (const path of paths) await vault.request('PUT', `secret/data/${path}`, { data: { key: 'value' } });
    const { token } = await run('web', 'default');
    await run('web', 'other');
    expect(await Promise.all(paths.map((path) => fetchStatus(token, path)))).toEqual([200, 200, 403, 403]);
    const list = async (path: string): Promise<number> =>
      (await fetch(`${vault.address}/v1/secret/metadata/${path}?list=true`, { headers: { 'X-Vault-Token': token } }))
        .status;
    expect(await Promise.all(['default', 'default/web', 'other', ''].map(list))).toEqual([200, 200, 403, 403]);
  });

  test('templates read the secrets of their job, and list those of their namespace', async () => {
    const file = join(cluster.directory, 'rendered');
    const EmbeddedTmpl = '{{ (secret "secret/default/web").Data.data.key }} {{ secrets "secret/default" }}';
    const task = {
      Name: 't',
      Driver: 'raw_exec',
      Config: { command: '/bin/cp', args: ['local/out', file] },
      Vault: {},
    };
    const Tasks = [{ ...task, Templates: [{ EmbeddedTmpl, DestPath: 'local/out' }] }];
    await agent.json('/v1/jobs', { Job: { ID: 'web', Type: 'batch', TaskGroups: [{ Name: 'g', Tasks }] } });
    await eventually(() => expect(readFileSync(file, 'utf8')).toBe('value [api web web/]'));
  });

  test('the identity has the role and the extra claims, and a child has the ID of its parent', async () => {
    const wait = await register(
      'parent',
      'default',
      { Role: 'nomad-workloads' },
      { ParameterizedJob: {}, ParentID: 'web' },
    );
    await agent.json('/v1/job/parent/dispatch', {});
    expect((await wait()).claims).toMatchObject({
      aud: 'vault.io',
      sub: 'global:default:parent:g:t:vault_default',
      nomad_job_id: 'parent',
      vault_role: 'nomad-workloads',
      extra_claims: { place: 'default/parent/t@default', role: 'nomad-workloads' },
    });
  });

  test('Vault accepts identities that a new root key has signed', async () => {
    const { Key } = await agent.json<{ Key: { KeyID: string } }>('/v1/operator/keyring/rotate', {});
    const { header, claims, token } = await run('api', 'default');
    expect(header).toMatchObject({ kid: Key.KeyID });
    expect(claims).not.toHaveProperty('vault_role');
    expect(await fetchStatus(token, 'default/api')).toBe(200);
  });

  test('replaces what was changed only with -overwrite', async () => {
    await vault.request('PUT', ROLE, { role_type: 'jwt', token_period: '5m' });
    const { text } = await setUp(['-y']);
    expect(text.match(/^Kept .*already exists\./gm)).toHaveLength(3);
    expect(text.match(/differs in .*;/g)).toEqual(['differs in token_period;']);
    expect(await vault.request('GET', ROLE)).toMatchObject({ data: { token_period: 300 } });
    await setUp(['-y', '-overwrite']);
    expect(await vault.request('GET', ROLE)).toMatchObject({ data: { token_period: 1_800 } });
  });

  test('-check finds no job without an identity, and -destroy removes everything', async () => {
    expect(JSON.parse((await setUp(['-check', '-json'])).text)).toMatchObject({ JobsWithoutVaultIdentity: [] });
    expect((await setUp(['-destroy', '-y'])).code).toBe(0);
    expect(await mounts()).toEqual(['token/']);
    await expect(vault.request('GET', 'sys/policies/acl/nomad-workloads')).rejects.toThrow('404');
  });

  test('says that Vault is sealed', async () => {
    await vault.seal();
    expect(await setUp(['-y'])).toEqual(failsWith('is sealed'));
  });
});
