// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
/** Allows short-lived tokens and short cache times. */
const ACL = 'acl { enabled = true token_min_expiration_ttl = "1s" token_ttl = "1s" policy_ttl = "1s" role_ttl = "1s" }';
const cluster = new Cluster();
afterEach(() => cluster.stop());

interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

/** Creates the first management token, and with it a policy and more tokens. */
async function grant(agent: BuiltAgent, ttl: string): Promise<{ root: Token; reader: Token; brief: Token }> {
  const root = await agent.json<Token>('/v1/acl/bootstrap', { method: 'PUT' });
  const put = { token: root.SecretID, method: 'PUT' };
  await agent.json('/v1/acl/policy/reader', {
    ...put,
    body: { Name: 'reader', Rules: 'agent { policy = "read" } node { policy = "read" }' },
  });
  const client = { Type: 'client', Policies: ['reader'] };
  const reader = await agent.json<Token>('/v1/acl/token', { ...put, body: client });
  const brief = await agent.json<Token>('/v1/acl/token', { ...put, body: { ...client, ExpirationTTL: ttl } });
  return { root, reader, brief };
}

describeWithEtcd('three servers that share tokens through etcd, and a worker', () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 3 });
    await etcd.start();
  });
  afterAll(() => etcd.stop());

  test('a token works on all servers from its creation until it expires, whichever server leads', async () => {
    const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
    const [seed = ''] = hosts;
    const state = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} prefix = "/acl" lease_ttl = "6s" } }`;
    const start = (i: number, host: string) =>
      cluster.addServer({ name: `s${i}`, host, seeds: [seed], server: state, config: ACL }).start();
    const servers: BuiltAgent[] = [];
    for (const [i, host] of hosts.entries()) servers.push(await start(i, host));
    const worker = await cluster.addWorker({ name: 'w0', servers: hosts, config: ACL }).start();
    const everywhere = [...servers, worker];
    const leaderAddress = () =>
      eventually(async () => {
        const answers = await Promise.all(servers.map((each) => each.json<string>('/v1/status/leader')));
        expect(new Set(answers).size).toBe(1);
        return answers[0] ?? '';
      });
    const leader = await leaderAddress();
    const follower = servers.find(({ host }) => leader !== `${host}:4647`) as BuiltAgent;

    // Created through a follower, and immediately valid on all servers.
    const { root, reader, brief } = await grant(follower, '4s');
    for (const each of servers) {
      expect((await each.request('/v1/agent/self', { token: reader.SecretID })).status).toBe(200);
      expect((await each.request('/v1/agent/self', { token: brief.SecretID })).status).toBe(200);
    }
    await eventually(async () => {
      expect((await worker.request('/v1/nodes', { token: reader.SecretID })).status).toBe(200);
    });
    for (const each of everywhere) {
      expect((await each.request('/v1/nodes')).status).toBe(403);
      expect((await each.request('/v1/acl/tokens', { token: reader.SecretID })).status).toBe(403);
    }

    // The token has expired on all agents.
    await eventually(async () => {
      for (const each of everywhere) {
        expect((await each.request('/v1/agent/self', { token: brief.SecretID })).status).toBe(403);
      }
    });

    // Kills the leader: tokens survive, and the next leader can create and delete them.
    const lost = servers.find(({ host }) => leader === `${host}:4647`) as BuiltAgent;
    await lost.stop('SIGKILL');
    servers.splice(servers.indexOf(lost), 1);
    await eventually(async () => {
      const now = await leaderAddress();
      expect(now).not.toBe(leader);
    });
    const [one, two] = servers as [BuiltAgent, BuiltAgent];
    expect((await one.request('/v1/agent/self', { token: reader.SecretID })).status).toBe(200);
    await two.json(`/v1/acl/token/${reader.AccessorID}`, { token: root.SecretID, method: 'DELETE' });
    for (const each of servers) {
      await eventually(async () => {
        expect((await each.request('/v1/agent/self', { token: reader.SecretID })).status).toBe(403);
      });
    }
    // The client agent caches answers for at most a second.
    await eventually(async () => {
      expect((await worker.request('/v1/agent/self', { token: reader.SecretID })).status).toBe(403);
    });
    expect((await one.request('/v1/acl/bootstrap', { method: 'PUT' })).text).toMatch(/^ACL bootstrap already done/);
  });
});

test('on a single server, tokens survive a kill, and a reset file allows another bootstrap', async () => {
  const host = ownLoopbackHost();
  const start = () => cluster.addServer({ name: 'solo', host, config: ACL }).start();
  const first = await start();
  const { root, reader } = await grant(first, '1h');
  await first.stop('SIGKILL');
  const again = await start();
  expect((await again.request('/v1/agent/self', { token: reader.SecretID })).status).toBe(200);
  expect((await again.request('/v1/acl/tokens', { token: root.SecretID })).status).toBe(200);

  const refused = await again.request('/v1/acl/bootstrap', { method: 'PUT' });
  const index = /reset index: (\d+)/.exec(refused.text)?.[1] ?? '';
  const reset = join(cluster.directory, 'solo', 'server', 'acl-bootstrap-reset');
  writeFileSync(reset, '1');
  expect((await again.request('/v1/acl/bootstrap', { method: 'PUT' })).text).toBe(
    `Invalid bootstrap reset index (specified 1, reset index: ${index})`,
  );
  writeFileSync(reset, `  ${index}\n`);
  const other = await again.json<Token>('/v1/acl/bootstrap', { method: 'PUT' });
  expect(other.SecretID).not.toBe(root.SecretID);
  for (const { SecretID } of [root, other]) {
    expect((await again.request('/v1/acl/tokens', { token: SecretID })).status).toBe(200);
  }
  expect((await again.request('/v1/acl/bootstrap', { method: 'PUT' })).status).toBe(400);
});
