import { afterAll, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { bundlePath, runProgram } from '../kit/programs.js';

const testWithEtcd = skipUnless(test, HAS_ETCD, 'etcd is not installed');
const cluster = new Cluster();
afterAll(() => cluster.stop());

const module = cluster.write(
  'quota.mjs',
  `import { empty } from '@steppe/agent';
  import { HttpRouteContribution } from '@steppe/agent/di';
  import { EventSubscriber, provide } from '@steppe/extension';
  import { defineTable } from '@steppe/state';
  import { StateStore, StateTable } from '@steppe/state/di';
  import { ContainerModule } from 'inversify';
  const QUOTAS = defineTable({ name: 'quotas', key: ({ id }) => id });
  export default () => new ContainerModule(({ bind }) => {
    bind(StateTable).toConstantValue(QUOTAS);
    bind(EventSubscriber).toConstantValue({ name: 'usage', topics: ['Job'], handle: () => undefined });
    provide(bind(HttpRouteContribution), { state: StateStore }, ({ state }) => ({
      routes: [{
        path: '/v1/acme/quota', methods: ['PUT'], summary: 'Sets a quota.', acl: undefined,
        handle: () => state.transact((tx) => tx.put(QUOTAS, { id: 'default' })).then(() => empty()),
      }],
    }));
  });`,
);
const QUOTA = `extension "quota" { module = "${module}" }`;

async function doctor({ url }: BuiltAgent): Promise<string> {
  const program = runProgram(bundlePath('server'), ['doctor', `-address=${url}`, '-skip=machine']);
  await program.exit;
  return program.output;
}

test('a server and a worker without an extension say what they lack', async () => {
  const server = cluster.add({ config: 'server { enabled = true bootstrap_expect = 1 }' });
  await server.start({ config: QUOTA });
  await eventually(async () => expect((await server.request('/v1/acme/quota', { method: 'PUT' })).status).toBe(200));
  expect(await doctor(server)).not.toContain('extensions.');

  const config = `client { servers = ["${server.host}:4647"] options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" } }`;
  const worker = await cluster.add({ app: 'worker', config }).start();
  expect(await worker.request('/v1/acme/quota', { method: 'PUT' })).toMatchObject({
    status: 404,
    text: expect.stringContaining('If an extension adds it'),
  });
  await worker.stop();

  await server.restart();
  await server.program.waitFor('an extension that this server lacks: table=quotas');
  await server.program.waitFor('an extension that this server lacks: subscriber=usage');
  await server.waitForLeader();
  expect(await doctor(server)).toMatch(/\[warning\] extensions\.data.*\n.*table quotas, cursor of subscriber usage/);

  await server.stop();
  await server.start({ config: QUOTA });
  await server.waitForLeader();
  expect(await doctor(server)).not.toContain('extensions.');
  await server.stop();
});

testWithEtcd('servers with different extensions show in the log of the leader and in doctor', async () => {
  const etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
  cluster.onStop(() => etcd.stop());
  await etcd.start();
  const server = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} } }`;
  const seeds = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()] as const;
  const start = (at: 0 | 1 | 2, config: string) =>
    cluster.addServer({ name: `s${at}`, host: seeds[at], seeds, server, config }).start();
  const servers = [await start(0, QUOTA), await start(1, QUOTA), await start(2, '')] as const;
  await eventually(async () => {
    const output = servers.map(({ program }) => program.output).join('');
    expect(output).toMatch(/a server has other extensions than the leader: .*(lacks|adds)=quota/);
    expect(await doctor(servers[0])).toMatch(/\[warning\] extensions\.servers: server s2\.one\n.*have: quota/);
  });
});
