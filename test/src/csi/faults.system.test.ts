// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import type { Method } from '@steppe/csi/internal';
import { ContainerEngine, eventually, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { CountingRegion } from './counting-region.js';
import { CsiFixture } from './fixture.js';

const RELEASE = ['NodeUnpublishVolume', 'NodeUnstageVolume', 'ControllerUnpublishVolume'] as const;
const MOUNT = ['ControllerPublishVolume', 'NodeStageVolume', 'NodePublishVolume'] as const;
const SECRET = 'correct-horse-battery';

const found = await ContainerEngine.start({ ownNetwork: true });
const containers = typeof found === 'string' ? undefined : found;
afterAll(() => containers?.stop());

skipUnless(
  describe,
  process.getuid?.() === 0,
  'not run as root',
)('the counter of an exec task never goes back', () => declareTests(undefined, ['controller', 'node'], 'before'));

skipUnless(
  describe,
  containers !== undefined,
  `no container engine: ${typeof found === 'string' ? found : ''}`,
)('the counter of a container never goes back', () => declareTests(containers, ['monolith'], 'after'));

/** @param hold - whether agents are killed before or after a call takes effect */
function declareTests(
  engine: ContainerEngine | undefined,
  types: readonly ('controller' | 'node' | 'monolith')[],
  hold: 'before' | 'after',
): void {
  let csi: CsiFixture;
  let region: CountingRegion;
  let earlierCalls = 0;

  const otherThan = (node: string): string => (node === 'a' ? 'b' : 'a');
  /** Those of the current test. */
  const volumeCalls = () =>
    csi.storage
      .calls()
      .slice(earlierCalls)
      .filter(({ method }) => method.endsWith('Volume'));
  const purge = (job: string) => region.server.json(`/v1/job/${job}?purge=true`, { method: 'DELETE' });

  const waitForCall = (method: Method, outcome: string) =>
    eventually(() => {
      const call = volumeCalls().find((each) => each.method === method && each.outcome === outcome);
      if (call === undefined) throw new Error(`no ${method} is ${outcome} in ${JSON.stringify(volumeCalls())}`);
      return call;
    });

  async function waitForPlugins(): Promise<void> {
    for (const type of types) await region.running(`plugin-${type}`, 2);
    await csi.waitForPlugin(region.server, 2);
  }

  async function deployPlugins(): Promise<void> {
    for (const type of types) await region.register(csi.pluginJob({ type, image: engine?.image }));
    await waitForPlugins();
  }

  /** Waits for a call that is held, kills the agents that take part in it, and lets it end once they are back. */
  async function crashDuring(method: Method, meanwhile?: () => Promise<unknown>): Promise<void> {
    const node = region.cluster.agent((await waitForCall(method, 'held')).node);
    await node.stop('SIGKILL');
    if (method.startsWith('Controller')) await crashServer();
    await meanwhile?.();
    await node.start();
    csi.storage.faults.delete(method);
  }

  async function crashServer(): Promise<void> {
    await region.server.stop('SIGKILL');
    await region.server.start();
    await region.server.waitForLeader();
  }

  beforeAll(async () => {
    csi = await CsiFixture.create();
    region = new CountingRegion(csi, engine);
    await region.start();
    await deployPlugins();
    await csi.createVolume(region.server, 'db', {
      Secrets: { password: SECRET },
      MountOptions: { MountFlags: [`key=${SECRET}`] },
    });
    await region.deployWriter();
  });
  afterEach(() => {
    earlierCalls = csi.storage.calls().length;
    for (const method of csi.storage.faults.keys()) csi.storage.faults.delete(method);
  });
  afterAll(() => region.cluster.stop());

  test('through updates on one node and to another', async () => {
    const first = await region.counting();
    for (const node of [first.NodeName, otherThan(first.NodeName)]) {
      await region.deployWriter(node);
      expect(await region.counting()).toMatchObject({ NodeName: node, ID: expect.not.stringMatching(first.ID) });
    }
  });

  test('when its plugin restarts or is replaced, or an agent is killed, which the task does not notice', async () => {
    const { ID, NodeName } = await region.counting();
    const before = volumeCalls().length;
    for (const plugin of await region.running(`plugin-${types.at(-1)}`, 2))
      await region.server.put(`/v1/client/allocation/${plugin.ID}/restart`, {});
    await deployPlugins();
    await region.cluster.agent(NodeName).stop('SIGKILL');
    await crashServer();
    await region.cluster.agent(NodeName).start();
    await eventually(() => region.server.json(`/v1/client/allocation/${ID}/stats`));
    expect(await region.counting()).toMatchObject({ ID, TaskStates: { main: { Restarts: 0 } } });
    expect(volumeCalls().slice(before)).toEqual([]);
  });

  test('with the mount options of the volume and the job, and the directories of the plugin', async () => {
    await region.deployWriter('.', { MountOptions: { FSType: 'xfs', MountFlags: ['noatime'] } });
    await region.counting();
    expect(volumeCalls().at(-1)?.request).toMatchObject({
      capability: { mount: { fsType: 'xfs', mountFlags: [`key=${SECRET}`, 'noatime'] } },
      targetPath: expect.stringMatching(`^${engine === undefined ? region.cluster.directory : '/volumes'}/`),
    });
  });

  test('through a drain, which also stops the plugin', async () => {
    await region.deployWriter();
    const { NodeID, NodeName } = await region.counting();
    await region.server.put(`/v1/node/${NodeID}/drain`, { DrainSpec: { Deadline: 3_600e9 } });
    await eventually(async () =>
      expect(await region.server.json(`/v1/node/${NodeID}`)).toMatchObject({ Drain: false }),
    );
    expect(await region.counting()).toMatchObject({ NodeName: otherThan(NodeName) });
    await csi.waitForPlugin(region.server, 1);
    await region.server.put(`/v1/node/${NodeID}/eligibility`, { Eligibility: 'eligible' });
    await waitForPlugins();
  });

  test('through a reboot, in the same allocation', async () => {
    const { ID, NodeName } = await region.counting();
    await region.powerOff(NodeName);
    await region.cluster.agent(NodeName).start();
    expect(await region.counting()).toMatchObject({ ID });
    expect(csi.storage.mounts.where({ node: NodeName })).toHaveLength(2);
  });

  test('when agents are killed during each of the six calls of a move', async () => {
    const { NodeName } = await region.counting();
    for (const method of [...RELEASE, ...MOUNT]) csi.storage.faults.set(method, { hold });
    await region.deployWriter(otherThan(NodeName));
    for (const method of [...RELEASE, ...MOUNT]) await crashDuring(method);
    await region.counting();
  });

  test('when each of the six calls fails at first, and quotes a secret', async () => {
    const { NodeName } = await region.counting();
    for (const method of [...RELEASE, ...MOUNT])
      csi.storage.faults.set(method, {
        code: 'UNAVAILABLE',
        message: `no login with ${MOUNT.some((each) => each === method) ? SECRET : 'it'}`,
      });
    await region.deployWriter(otherThan(NodeName));
    for (const method of [...RELEASE, ...MOUNT]) {
      await waitForCall(method, 'UNAVAILABLE');
      csi.storage.faults.delete(method);
    }
    const events = JSON.stringify(await region.counting());
    expect(events).toContain('no login with [redacted]');
    expect(volumeCalls().at(-1)?.request).toMatchObject({ secrets: { password: SECRET } });
    expect([events, ...region.cluster.running.map(({ program }) => program.output)].join('\n')).not.toContain(SECRET);
    expect(spawnSync('grep', ['-rl', SECRET, region.cluster.directory], { encoding: 'utf8' }).stdout).toBe('');
  });

  test('and nothing is left of a job that is purged while its agent is dead in the middle of a call', async () => {
    await purge('db');
    await region.released();
    csi.storage.faults.set('NodePublishVolume', { hold });
    await region.deployWriter();
    await crashDuring('NodePublishVolume', () => purge('db'));
    await region.released();
    await region.deployWriter();
    await region.counting();
    await purge('db');
    await region.released();
    await region.server.json('/v1/volume/csi/db/delete', { method: 'DELETE' });
    expect(csi.storage.volumes.keys()).toEqual([]);
  });
}
