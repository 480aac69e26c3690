import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createCertificateRequest, createKey } from '@steppe/certificates';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_KEY } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { newCa, startIssuer, startNode, type Machine } from './issuing-agents.js';

skipUnless(
  describe,
  HAS_ETCD,
  'etcd is not installed',
)('two servers, and two nodes that use the follower', () => {
  const cluster = new Cluster();
  const auditFile = join(cluster.directory, 'audit.log');
  let leader: Machine;
  let follower: Machine;
  let birch: Machine;
  let oak: Machine;
  let token = '';
  let joinToken: Readonly<Record<string, string>>;

  const put = async (path: string, body: object = {}) => (await leader.call(path, { body, token })).json();
  const enroll = async (Token: string | undefined, Name: string, key = createKey()) =>
    leader.call('/v1/join/enroll', { body: { Token, Role: 'client', Name, CSR: await createCertificateRequest(key) } });

  beforeAll(async () => {
    const ca = await newCa();
    const etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 1 });
    cluster.onStop(() => etcd.stop());
    await etcd.start();
    const common = `acl { enabled = true } server {
      encrypt = "${CLUSTER_KEY}"
      client_introduction { enforcement = "strict" }
      state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} } }
    }`;
    leader = await startIssuer(cluster, ca, {
      settings: `${common} audit_log { enabled = true path = "${auditFile}" }`,
    });
    token = (await put('/v1/acl/bootstrap'))['SecretID'] ?? '';
    follower = await startIssuer(cluster, ca, {
      settings: `${common} tls { verify_https_client = true } server { server_join { retry_join = ["${leader.host}"] } }`,
    });
    joinToken = await put('/v1/join-tokens', { Role: 'client', NodeClass: 'edge' });
    const start = async (name: string): Promise<Machine> => {
      const { IntroductionToken, NodeClass } = await eventually(async () =>
        (await enroll(joinToken['Token'], name)).json(),
      );
      const client = `client { intro_token = "${IntroductionToken}" node_class = "${NodeClass}" options { "driver.allowlist" = "node" } }`;
      return startNode(cluster, ca, follower, { settings: `name = "${name}" acl { enabled = true } ${client}` });
    };
    [birch, oak] = await Promise.all([start('birch'), start('oak')]);
    await eventually(async () => {
      expect((await birch.call('/v1/nodes', { token })).json()).toMatchObject([
        { Status: 'ready' },
        { Status: 'ready' },
      ]);
    });
  });
  afterAll(() => cluster.stop());

  test('the audit log has enrollments and reads of secrets, with caller, address and namespace', async () => {
    const from = '127.8.8.8';
    await put('/v1/var/db', { Items: { password: 'hidden' } });
    await follower.call('/v1/var/db', { token, from });
    const paths = ['/v1/operator/snapshot', '/v1/agent/keyring/list', '/v1/acl/token/self'];
    for (const path of paths) await leader.call(path, { token, from });
    await leader.call('/v1/var/other', { token, body: { Namespace: 'team', Items: { a: 'b' } } });
    const read = { Method: 'GET', Caller: expect.stringMatching(/^token:[\da-f]{8}/), Address: from };
    await eventually(() => {
      const records = readFileSync(auditFile, 'utf8')
        .trim()
        .split('\n')
        .map((line): unknown => JSON.parse(line));
      for (const expected of [
        ...paths.map((Path) => ({ ...read, Path })),
        { ...read, Path: '/v1/var/db', Namespace: 'default', ForwardedBy: expect.any(String) },
        { Path: '/v1/var/other', Namespace: 'team' },
        { Caller: `join-token:${joinToken['ID']}`, Role: 'client', Name: 'birch' },
      ]) {
        expect(records).toContainEqual(expect.objectContaining(expected));
      }
    });
  });

  test('an eviction closes the connections of one machine, and refuses its certificate and its token', async () => {
    expect((await follower.call('/v1/join-tokens', { token, as: birch.file })).json()).toMatchObject([
      { Nodes: ['birch', 'oak'] },
    ]);
    const stream = follower.call('/v1/event/stream', { token, as: birch.file }).catch(() => 'closed');
    await follower.call('/v1/status/leader');
    const eviction = await put('/v1/node/birch/evict');
    expect(eviction).toMatchObject({ Certificate: 'revoked', RevokedJoinTokens: [joinToken['ID']] });
    expect(await stream).toBe('closed');
    await expect(follower.call('/v1/status/leader', { as: birch.file })).rejects.toThrow(/socket|ECONNRESET|EPIPE/);
    await eventually(async () => expect((await birch.call('/v1/nodes', { token })).text).toContain('evicted machine'));
    expect((await enroll(joinToken['Token'], 'renamed')).code).toBe('JOIN_TOKEN_REVOKED');
    const { Token } = await put('/v1/join-tokens', { Role: 'client' });
    expect((await enroll(Token, 'renamed', readFileSync(birch.file('key'), 'utf8'))).code).toBe('NODE_EVICTED');
    expect((await oak.call('/v1/nodes', { token })).json()).toMatchObject([{ Name: 'oak', Status: 'ready' }]);
    expect(await put('/v1/node/birch/evict')).toEqual(eviction);
  });

  test('an eviction names only the jobs and variables that the caller may see', async () => {
    const Tasks = [{ Name: 'main', Driver: 'node', Config: { module: 'missing.js' } }];
    await put('/v1/var/nomad/jobs/web', { Items: { password: 'hidden' } });
    await put('/v1/jobs', { Job: { ID: 'web', TaskGroups: [{ Name: 'web', Tasks }] } });
    await eventually(async () => expect((await leader.call('/v1/allocations', { token })).json()).not.toEqual([]));
    await leader.call('/v1/acl/policy/nodes', { token, body: { Name: 'nodes', Rules: 'node { policy = "write" }' } });
    const { SecretID } = await put('/v1/acl/token', { Type: 'client', Policies: ['nodes'] });
    const restricted = await leader.call('/v1/node/oak/evict', { token: String(SecretID), body: {} });
    expect(restricted.json()).toMatchObject({ Exposures: [], HiddenExposures: 2 });
    expect(await put('/v1/node/oak/evict')).toMatchObject({ Exposures: [{ Name: 'nomad/jobs/web' }, { Name: 'web' }] });
  });
});
