import { afterAll, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { CsiFixture } from '../csi/fixture.js';
import { Cluster } from '../kit/cluster.js';
import { CAN_HANG_MOUNTS, hangMount } from '../kit/sick-mounts.js';
import { runBatchTask, shell, startSingleNode } from '../kit/single-node.js';

const CONFIG = 'enable_debug = true plugin "raw_exec" { config { enabled = true } }';
const cluster = new Cluster();
const heals: (() => void)[] = [];
const heal = () => heals.splice(0).forEach((each) => each());
afterAll(heal);
afterAll(() => cluster.stop());

const mountsOf = (volume: string) =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .flatMap(({ 3: root = '', 4: path = '' }) => (root.endsWith(`/vol-${volume}`) ? [path] : []));

skipUnless(
  test,
  CAN_HANG_MOUNTS,
  'needs root and FUSE',
)('a node runs jobs while its CSI volumes hang, also after a restart of the agent', async () => {
  const csi = await CsiFixture.create();
  const agent = cluster.add({ name: 'node' });
  await startSingleNode(agent, CONFIG);
  await agent.put('/v1/jobs', { Job: csi.pluginJob() });
  await csi.waitForPlugin(agent, 1);
  const startWriter = async (volume: string) => {
    await csi.createVolume(agent, volume);
    await agent.put('/v1/jobs', { Job: csi.writerJob(volume) });
    await eventually(() => expect(csi.counts(volume)).not.toEqual([]));
  };
  // With staging, these are more mounts than Node.js has threads.
  const sick = ['a', 'b', 'c'];
  await Promise.all(sick.map(startWriter));
  heals.push(...sick.flatMap(mountsOf).map(hangMount));
  expect(heals).toHaveLength(6);

  const expectToWork = async (volume: string) => {
    await Promise.all(['/v1/agent/host', '/v1/client/stats'].map((path) => agent.json(path)));
    expect(await runBatchTask(agent, 'exec', shell('echo ran'))).toMatchObject({ output: 'ran' });
    await startWriter(volume);
  };
  await expectToWork('before');
  await agent.stop();
  await startSingleNode(agent, CONFIG);
  await csi.waitForPlugin(agent, 1);
  await expectToWork('after');
  heal();
  await eventually(async () => expect(await agent.json('/v1/agent/health')).toHaveProperty('client.message', 'ok'));
});
