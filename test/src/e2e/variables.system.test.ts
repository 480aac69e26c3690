import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunningAgent } from './cluster-agents.js';
import { ClusterAgents } from './cluster-agents.js';
import { ask, must } from './token-requests.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const ACL = 'acl { enabled = true }';
const SECRET = 'cAnArY-5eCr3t';
const agents = new ClusterAgents();
afterEach(() => agents.killAll());
afterAll(() => agents.removeFiles());

interface Variable {
  readonly ModifyIndex: number;
  readonly Items: Readonly<Record<string, string>>;
  readonly Lock?: { readonly ID: string };
}
interface Key {
  readonly KeyID: string;
  readonly State: string;
}

const bootstrap = async (agent: RunningAgent): Promise<string> =>
  (await must<{ readonly SecretID: string }>(agent, '/v1/acl/bootstrap', { method: 'PUT' })).SecretID;
const put = (agent: RunningAgent, path: string, token: string, body: object) =>
  must<Variable>(agent, `/v1/var/${path}`, { method: 'PUT', token, body });

test('on a single server, variables survive a kill, and the files of the server do not contain their values', async () => {
  const host = ownLoopbackHost();
  const secretFile = join(agents.folder, 'state-secret');
  writeFileSync(secretFile, 'a secret of at least 32 characters\n');
  const server = `bootstrap_expect = 1 state { secret_file = "${secretFile}" }`;
  const settings = { name: 'solo', host, seeds: [], region: 'one', server, rest: ACL };
  const first = await agents.server(settings);
  const token = await bootstrap(first);
  const written = await put(first, 'a/b', token, { Items: { k: SECRET } });
  await must(first, '/v1/operator/keyring/rotate?full=true', { method: 'PUT', token });
  await agents.end(first, 'SIGKILL');
  const again = await agents.server(settings);
  expect(await must<Variable>(again, '/v1/var/a/b', { token })).toEqual(written);
  // A rotation that was interrupted continues.
  await eventually(async () => {
    const keys = await must<readonly Key[]>(again, '/v1/operator/keyring/keys', { token });
    expect(keys.map(({ State }) => State).toSorted()).toEqual(['active', 'inactive']);
  });
  const files = readdirSync(join(agents.folder, 'solo'), { recursive: true, withFileTypes: true });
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
  Job: {
    ID: id,
    TaskGroups: [
      {
        Name: 'g',
        EphemeralDisk: { SizeMB: 101 },
        Tasks: [
          {
            Name: 'main',
            Driver: 'raw_exec',
            Config: {
              command: '/bin/sh',
              args: ['-c', 'cat "$NOMAD_SECRETS_DIR/nomad_token" > "$NOMAD_ALLOC_DIR/data/token"; exec sleep 600'],
            },
            Resources: { CPU: 1, MemoryMB: 10 },
            Identity: { File: true },
          },
        ],
      },
    ],
  },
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
        agents.server({ name: `s${i}`, host, seeds: [seed], region: 'one', server: state, rest: ACL }),
      ),
    );
    const rawExec = 'plugin "raw_exec" { config { enabled = true } }';
    const worker = await agents.worker('w', ownLoopbackHost(), hosts, `${ACL} ${rawExec}`);
    const leaderOf = (among: readonly RunningAgent[]) =>
      eventually(async () => {
        const answers = await Promise.all(among.map((each) => must<string>(each, '/v1/status/leader', {})));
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
    await must(follower, '/v1/jobs', { method: 'PUT', token, body: job('shop') });
    const own = await eventually(async () => {
      const [allocation] = await must<readonly { ID: string }[]>(third, '/v1/job/shop/allocations', { token });
      const { status, text } = await ask(third, `/v1/client/fs/cat/${allocation?.ID}?path=alloc/data/token`, { token });
      expect([status, text]).toEqual([200, expect.stringContaining('.')]);
      return text;
    });
    for (const agent of [worker, follower, leader]) {
      const { Items } = await must<Variable>(agent, '/v1/var/nomad/jobs/shop', { token: own });
      expect(Items).toEqual({ password: 'shop' });
      expect((await ask(agent, '/v1/var/nomad/jobs/shop2', { token: own })).status).toBe(403);
    }

    const { Lock, ModifyIndex } = await put(third, 'lock?lock-acquire', token, { Items: { k: '1' } });
    // Waits at a server that stays, whose own copy of the state has the change as soon as the new leader makes it.
    const changed = ask(third, `/v1/var/lock?stale&index=${ModifyIndex}`, { token });
    await agents.end(leader, 'SIGKILL');
    await leaderOf(others);
    const locked = { method: 'PUT', token, body: { Items: { k: '2' } } };
    expect((await ask(follower, '/v1/var/lock?lock-acquire', locked)).status).toBe(409);
    await put(follower, 'lock?lock-renew', token, { Lock });
    await put(follower, 'lock', token, { Items: { k: '2' }, Lock });
    expect(JSON.parse((await changed).text)).toMatchObject({ Items: { k: '2' } });
    await put(follower, 'lock?lock-release', token, { Lock });
    expect((await ask(third, '/v1/var/lock?lock-acquire', locked)).status).toBe(200);
  });
});
