// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, jobSpec, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../kit/api-client.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const ACL = 'acl { enabled = true }';
const SECRET = 'cAnArY-5eCr3t';
const cluster = new Cluster();
afterEach(() => cluster.stop());

interface Variable {
  readonly ModifyIndex: number;
  readonly Items: Readonly<Record<string, string>>;
  readonly Lock?: { readonly ID: string };
}
interface Key {
  readonly KeyID: string;
  readonly State: string;
}

const bootstrap = ({ url }: BuiltAgent): Promise<string> => new ApiClient(url).bootstrapAcl();
const put = (agent: BuiltAgent, path: string, token: string, body: object) =>
  agent.json<Variable>(`/v1/var/${path}`, { method: 'PUT', token, body });

test('on a single server, variables survive a kill, and the files of the server do not contain their values', async () => {
  const host = ownLoopbackHost();
  const secretFile = join(cluster.directory, 'state-secret');
  writeFileSync(secretFile, 'a secret of at least 32 characters\n');
  const server = `bootstrap_expect = 1 state { secret_file = "${secretFile}" }`;
  const settings = { name: 'solo', host, seeds: [], region: 'one', server, config: ACL };
  const first = await cluster.addServer(settings).start();
  const token = await bootstrap(first);
  const written = await put(first, 'a/b', token, { Items: { k: SECRET } });
  await first.json('/v1/operator/keyring/rotate?full=true', { method: 'PUT', token });
  await first.stop('SIGKILL');
  const again = await cluster.addServer(settings).start();
  expect(await again.json<Variable>('/v1/var/a/b', { token })).toEqual(written);
  // A rotation that was interrupted continues.
  await eventually(async () => {
    const keys = await again.json<readonly Key[]>('/v1/operator/keyring/keys', { token });
    expect(keys.map(({ State }) => State).toSorted()).toEqual(['active', 'inactive']);
  });
  const files = readdirSync(join(cluster.directory, 'solo'), { recursive: true, withFileTypes: true });
  const texts = files
    .filter((file) => file.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
  expect(texts.some((text) => text.includes('a/b'))).toBe(true);
  for (const text of [...texts, first.program.stdout, again.program.stdout]) {
    expect([text.includes(SECRET), text.includes('PRIVATE KEY')]).toEqual([false, false]);
  }
});

/** Leaves its token where the test can read it. */
const job = (id: string) => ({
  Job: jobSpec(id, {
    group: { Name: 'g', EphemeralDisk: { SizeMB: 101 } },
    task: {
      Config: {
        command: '/bin/sh',
        args: ['-c', 'cat "$NOMAD_SECRETS_DIR/nomad_token" > "$NOMAD_ALLOC_DIR/data/token"; exec sleep 600'],
      },
      Resources: { CPU: 1, MemoryMB: 10 },
      Identity: { File: true },
    },
  }),
});

describeWithEtcd('with three servers and a worker', () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
    await etcd.start();
  });
  afterAll(() => etcd.stop());

  test('tasks read the variables of their job through any agent, and locks survive a change of the leader', async () => {
    const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
    const [seed = ''] = hosts;
    const state = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} lease_ttl = "6s" } }`;
    const servers = await Promise.all(
      hosts.map((host, i) =>
        cluster.addServer({ name: `s${i}`, host, seeds: [seed], server: state, config: ACL }).start(),
      ),
    );
    const rawExec = 'plugin "raw_exec" { config { enabled = true } }';
    const worker = await cluster.addWorker({ name: 'w', servers: hosts, config: `${ACL} ${rawExec}` }).start();
    const leaderOf = (among: readonly BuiltAgent[]) =>
      eventually(async () => {
        const answers = await Promise.all(among.map((each) => each.json<string>('/v1/status/leader')));
        const leader = among.find(({ host }) => answers.every((answer) => answer === `${host}:4647`));
        if (leader === undefined) throw new Error(`no common leader: ${answers.join(', ')}`);
        return leader;
      });
    const leader = await leaderOf(servers);
    const others = servers.filter((each) => each !== leader);
    const [follower = leader, third = leader] = others;
    const token = await bootstrap(follower);

    for (const path of ['shop', 'shop2']) {
      await put(follower, `nomad/jobs/${path}`, token, { Items: { password: path } });
    }
    await follower.json('/v1/jobs', { method: 'PUT', token, body: job('shop') });
    const own = await eventually(async () => {
      const [allocation] = await third.json<readonly { ID: string }[]>('/v1/job/shop/allocations', { token });
      const { status, text } = await third.request(`/v1/client/fs/cat/${allocation?.ID}?path=alloc/data/token`, {
        token,
      });
      expect([status, text]).toEqual([200, expect.stringContaining('.')]);
      return text;
    });
    for (const agent of [worker, follower, leader]) {
      const { Items } = await agent.json<Variable>('/v1/var/nomad/jobs/shop', { token: own });
      expect(Items).toEqual({ password: 'shop' });
      expect((await agent.request('/v1/var/nomad/jobs/shop2', { token: own })).status).toBe(403);
    }

    const { Lock, ModifyIndex } = await put(third, 'lock?lock-acquire', token, { Items: { k: '1' } });
    // Waits at a server that stays, whose own copy of the state has the change as soon as the new leader makes it.
    const changed = third.request(`/v1/var/lock?stale&index=${ModifyIndex}`, { token });
    await leader.stop('SIGKILL');
    await leaderOf(others);
    const locked = { method: 'PUT', token, body: { Items: { k: '2' } } };
    expect((await follower.request('/v1/var/lock?lock-acquire', locked)).status).toBe(409);
    await put(follower, 'lock?lock-renew', token, { Lock });
    await put(follower, 'lock', token, { Items: { k: '2' }, Lock });
    expect(JSON.parse((await changed).text)).toMatchObject({ Items: { k: '2' } });
    await put(follower, 'lock?lock-release', token, { Lock });
    expect((await third.request('/v1/var/lock?lock-acquire', locked)).status).toBe(200);
  });
});
