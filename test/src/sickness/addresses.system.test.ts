// @needs real-time
import { afterEach, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { Cluster } from '../kit/cluster.js';
import { runBatchTask, shell } from '../kit/single-node.js';

const RAW_EXEC = 'plugin "raw_exec" { config { enabled = true } }';
const SERVER = 'bootstrap_expect = 1 min_heartbeat_ttl = "1s"';
let cluster: Cluster;
afterEach(() => cluster.stop());

test('a client keeps the address that works when the advertised one does not, also across restarts', async () => {
  cluster = new Cluster();
  const advertised = ownLoopbackHost();
  const server = cluster.addServer({ server: SERVER, config: `advertise { rpc = "${advertised}" }` });
  const worker = cluster.addWorker({ servers: [server.host], config: RAW_EXEC });
  await cluster.start();
  await worker.program.waitFor('no server answers at its advertised address');
  expect(worker.program.output).toContain('advertise.rpc');
  for (const restarted of [undefined, server, worker]) {
    await restarted?.restart();
    await server.waitForLeader();
    expect(await runBatchTask(server, 'raw_exec', shell('true'))).toMatchObject({ status: 'complete' });
    expect(await worker.json('/v1/agent/servers')).toEqual([`${server.host}:4647`]);
  }
});

skipUnless(
  test,
  HAS_ETCD,
  'etcd is not installed',
)('a server with another etcd cluster gets no clients and no membership, and only it is told to go', async () => {
  cluster = new Cluster();
  const server = `${SERVER} state { engine = "etcd" }`;
  const [own, foreign] = [cluster.addServer({ name: 'own', server }), cluster.addServer({ name: 'foreign', server })];
  const worker = cluster.addWorker({ servers: [own.host], config: RAW_EXEC });
  await cluster.start();
  await foreign.waitForLeader();
  await foreign.put(`/v1/agent/join?address=${own.host}:4648`);
  await eventually(async () => {
    expect(await own.json('/v1/agent/health')).toEqual({
      server: {
        ok: true,
        code: 'FOREIGN_SERVER',
        message: expect.stringMatching(/foreign\.one .* it is the newcomer/),
      },
    });
    expect(await foreign.request('/v1/agent/health')).toMatchObject({
      status: 500,
      text: expect.stringContaining(
        "this server is a newcomer with an etcd cluster of its own, and the region's state is on own.one",
      ),
    });
  });
  // A change of the metadata registers the node again, and the reply has the list of servers.
  await worker.json('/v1/client/metadata', { method: 'POST', body: { Meta: { changed: 'yes' } } });
  await eventually(() => expect(worker.program.output.split('node registration complete').length).toBeGreaterThan(2));
  expect(await runBatchTask(own, 'raw_exec', shell('true'))).toMatchObject({ status: 'complete' });
  expect(await worker.json('/v1/agent/servers')).toEqual([`${own.host}:4647`]);
  for (const each of [own, foreign])
    expect(await each.json('/v1/operator/raft/configuration')).toHaveProperty('Servers.length', 1);
});
