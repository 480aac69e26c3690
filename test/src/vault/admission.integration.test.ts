import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NODES } from '@steppe/state/internal';
import { eventually, jobSpec } from '@steppe/testing';
import { nodeOf, uuidOf } from '../api/scheduling-agent.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer, type ConfiguredAgent } from '../kit/configured-agent.js';

interface Stored {
  readonly Version: number;
  readonly TaskGroups: readonly { readonly Constraints: readonly object[]; readonly Tasks: readonly object[] }[];
}
interface Plan {
  readonly Diff: { readonly Type: string };
  readonly Annotations: { readonly DesiredTGUpdates: { readonly g: object } };
}

const [WITH_VAULT, WITHOUT_VAULT] = [uuidOf(1), uuidOf(2)];
const cluster = new Cluster();
let server: ConfiguredAgent;

beforeAll(async () => {
  server = await embedServer(
    cluster,
    `vault {
    enabled = true
    token = "a-legacy-token"
    default_identity { aud = ["vault.io"] ttl = "1h" env = true file = true filepath = "local/jwt" }
    default_identity { extra_claims { job = "\${job.id}" } }
  }`,
  );
  const node = nodeOf(WITH_VAULT);
  await server.stateStore().transact((tx) => {
    const attributes = { ...node.attributes, 'nomad.version': '2.0.0' };
    tx.put(NODES, { ...node, attributes: { ...attributes, 'vault.version': '2.0.1' } });
    tx.put(NODES, { ...nodeOf(WITHOUT_VAULT), attributes, computedClass: 'v1:without' });
  });
});
afterAll(() => cluster.stop());

const vaultJob = (ID: string, task: object = {}, group: object = {}, rest: object = {}) => {
  const main = { Name: 't', Config: { command: 'true' }, Resources: { CPU: 1, MemoryMB: 10 } };
  return { Job: jobSpec(ID, { job: rest, group: { Name: 'g', ...group }, task: { ...main, Vault: {}, ...task } }) };
};
const stored = (id: string): Promise<Stored> => server.json(`/v1/job/${id}`);
const plan = (id: string, job: object): Promise<Plan> => server.json(`/v1/job/${id}/plan`, { ...job, Diff: true });

test('a task gets the default identity and the constraints, unless it has its own', async () => {
  await server.json('/v1/jobs', vaultJob('default'));
  expect((await stored('default')).TaskGroups).toMatchObject([
    {
      Constraints: [
        { LTarget: '${attr.vault.version}', Operand: 'semver', RTarget: '>= 0.6.1' },
        { LTarget: '${attr.nomad.version}', Operand: 'semver', RTarget: '>= 1.7.0-a' },
      ],
      Tasks: [
        {
          Identities: [
            {
              Name: 'vault_default',
              Audience: ['vault.io'],
              TTL: 3_600e9,
              Env: true,
              File: true,
              Filepath: 'local/jwt',
            },
          ],
        },
      ],
    },
  ]);
  const Identities = [{ Name: 'vault_default', Audience: ['own'] }];
  const Constraints = [{ LTarget: '${attr.vault.version}', Operand: 'semver', RTarget: '>= 2.0.0' }];
  await server.json('/v1/jobs', vaultJob('own', { Identities }, { Constraints }));
  expect((await stored('own')).TaskGroups).toMatchObject([
    { Constraints: [...Constraints, { LTarget: '${attr.nomad.version}' }], Tasks: [{ Identities }] },
  ]);
});

test('a job that is submitted again is unchanged, and a new vault block replaces its tasks', async () => {
  const job = vaultJob('again', { Vault: { Role: 'a', Policies: ['old'] } });
  await server.json('/v1/jobs', job);
  await eventually(async () => expect(await server.json('/v1/job/again/allocations')).toHaveLength(1));
  for (const same of [job, { Job: await stored('again') }]) {
    expect((await plan('again', same)).Diff.Type).toBe('None');
    await server.json('/v1/jobs', same);
  }
  expect((await stored('again')).Version).toBe(0);
  const { Diff, Annotations } = await plan('again', vaultJob('again', { Vault: { Role: 'b' } }));
  expect(JSON.stringify(Diff)).toMatch(/"Name":"Role","New":"b","Old":"a"/);
  expect(Annotations.DesiredTGUpdates.g).toMatchObject({ DestructiveUpdate: 1, InPlaceUpdate: 0 });
});

test('no constraint of its own brings a task to a node without Vault', async () => {
  const Constraints = [{ LTarget: '${attr.vault.version}', Operand: '!=', RTarget: '1.0.0' }];
  await server.json('/v1/jobs', vaultJob('everywhere', {}, { Constraints }, { Type: 'system' }));
  await eventually(async () => {
    expect(await server.json('/v1/job/everywhere/allocations')).toMatchObject([{ NodeID: WITH_VAULT }]);
  });
});

test.each([
  [{ Cluster: 'other' }, 'Task t uses Vault cluster other but does not have an identity named vault_other'],
  [{ Namespace: 'eng' }, 'multiple Vault namespaces requires Nomad Enterprise, Namespaces: eng'],
  [{ ChangeMode: 'script' }, 'Unknown change mode "script"'],
])('%j is refused', async (Vault, text) => {
  const job = vaultJob('refused', { Vault });
  expect(await server.ask('/v1/jobs', job)).toMatchObject({ text: expect.stringContaining(text) });
  expect(await server.json('/v1/validate/job', job)).toMatchObject({ Error: expect.stringContaining(text) });
});

test('a task without any identity is accepted with a warning', async () => {
  const other = await embedServer(cluster, 'vault { enabled = true }');
  expect(await other.json('/v1/jobs', vaultJob('bare'))).toMatchObject({
    Warnings: expect.stringContaining('task "t" cannot log in to Vault'),
  });
});

test('the agent shows its default identity, and not its token', async () => {
  const { config } = await server.json<{ config: { Vaults: object } }>('/v1/agent/self');
  const DefaultIdentity = {
    Audience: ['vault.io'],
    Env: true,
    File: true,
    ExtraClaims: { job: '${job.id}' },
    TTL: 3_600e9,
  };
  expect(config.Vaults).toMatchObject([{ DefaultIdentity }]);
  expect(JSON.stringify(config)).not.toContain('a-legacy-token');
});
