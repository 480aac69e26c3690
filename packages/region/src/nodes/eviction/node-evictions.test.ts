import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeAclPolicy } from '@steppe/domain';
import { ACL_POLICIES, VARIABLES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { RegionFixture } from '../../testing/region-fixture.js';
import { isEvicted, recordCertificateKey, SERVER_CERTIFICATE } from './certificate-keys.js';
import { NodeEvictions } from './node-evictions.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1', { name: 'birch' });
});
afterEach(() => region.stop());

const evict = async (given: string) => (await new NodeEvictions(region).evict(given)).value;
const isRevoked = (key: string): boolean => isEvicted(region.state.snapshot(), '', key);

test('ends the tokens of tasks at once, and replaces even those that may disconnect', async () => {
  await region.keys.rotate();
  const job = await region.run({}, { Disconnect: { LostAfter: 3_600e9, Replace: true } });
  await region.settle();
  await region.startAll();
  const signed = await Promise.all(region.live().map((allocation) => region.tokens.sign(allocation, job)));
  await region.addNode('n2');
  await evict('n1');
  await expect(region.tokens.verify(new Secret(signed[0]?.[0]?.token ?? ''))).rejects.toThrow(/evicted|terminal/);
  await region.settle();
  expect(region.live()).toMatchObject([{ nodeId: 'n2' }]);
});

test('lists what the tasks could read, and the same after their allocations are collected', async () => {
  await region.state.transact((tx) => {
    const row = {
      namespace: 'default',
      valueIndex: 0,
      createTimeMs: 0,
      modifyTimeMs: 0,
      keyId: 'k',
      sealed: '',
      delayedUntilMs: 0,
    };
    for (const path of ['nomad/jobs', 'nomad/jobs/web/front/side', 'nomad/jobs/other', 'shared/db', 'private'])
      tx.put(VARIABLES, { ...row, path });
    const Rules = 'namespace "default" { variables { path "shared/*" { capabilities = ["read"] } } }';
    tx.put(ACL_POLICIES, decodeAclPolicy({ Name: 'shared', Rules, JobACL: { Namespace: 'default', JobID: 'web' } }));
  });
  await region.run(
    {},
    {
      Tasks: [
        { Name: 'main', Driver: 'raw_exec', Vault: { Role: 'db' } },
        { Name: 'side', Driver: 'raw_exec' },
      ],
    },
  );
  await region.register('n1', {
    name: 'birch',
    attributes: { ...region.node('n1')?.attributes, 'vault.version': '1.20.0', 'consul.configured': 'true' },
  });
  await region.settle();
  const first = await evict('birch');
  expect(first.exposures.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
    'variable nomad/jobs',
    'variable nomad/jobs/web/front/side',
    'variable shared/db',
    'vault-role db (job web)',
    'acl-policy shared',
    "consul the agent's consul.token",
    'job web',
  ]);
  await region.settle();
  await region.store.deleteEvaluations(
    [],
    region.allocations().map(({ id }) => id),
  );
  expect(await evict('birch')).toEqual(first);
});

test('revokes a shared certificate only when no other node uses it', async () => {
  await region.addNode('n2');
  await recordCertificateKey(region.state, 'n1', 'earlier');
  for (const id of ['n1', 'n2']) await recordCertificateKey(region.state, id, 'shared');
  expect(await evict('n1')).toMatchObject({ certificate: 'shared', sharedWith: ['n2'] });
  expect(['earlier', 'shared'].map(isRevoked)).toEqual([true, false]);
  await recordCertificateKey(region.state, 'n2', 'own');
  expect(await evict('n1')).toMatchObject({ certificate: 'revoked' });
  expect(['shared', 'own'].map(isRevoked)).toEqual([true, false]);
});

test('never revokes the certificate of a server', async () => {
  await recordCertificateKey(region.state, 'n1', SERVER_CERTIFICATE);
  expect(await evict('n1')).toMatchObject({ certificate: 'server', revokedKeys: [] });
});

test('a repeated eviction by name spares the successor', async () => {
  await evict('birch');
  await region.addNode('n2', { name: 'birch' });
  await expect(evict('birch')).rejects.toThrow('n2 (ready), n1 (evicted)');
  await expect(evict('n')).rejects.toMatchObject({ code: 'NODE_NOT_FOUND' });
});
