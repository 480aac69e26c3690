import { existsSync, mkdirSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { CsiFixture } from './fixture.js';
import type { PluginSettings } from './plugin/plugin.js';
import { REAL_PLUGINS } from './plugin/real-plugins.js';

interface Alloc {
  readonly ClientStatus: string;
  readonly TaskStates: Record<string, { Events: { DisplayMessage: string }[] }> | null;
}

const SHARED = { AccessMode: 'multi-node-multi-writer', AttachmentMode: 'file-system' };
const WAIT = 'trap exit INT TERM; sleep 600 & wait';

skipUnless(
  describe,
  process.getuid?.() === 0,
  'needs root',
)('the test plugin in the role of', () => {
  const cluster = new Cluster();
  let csi: CsiFixture;
  let agent: BuiltAgent;

  const eventsOf = async (job: string): Promise<string> =>
    (await agent.json<Alloc[]>(`/v1/job/${job}/allocations`))
      .flatMap(({ TaskStates }) => Object.values(TaskStates ?? {}).flatMap(({ Events }) => Events))
      .map(({ DisplayMessage }) => DisplayMessage)
      .join('\n');

  async function runPlugin(id: string, type: 'node' | 'controller' | 'monolith', settings: PluginSettings) {
    const task = { CSIPluginConfig: { ID: id, Type: type, HealthTimeout: 120e9 } };
    const job = { ID: `${id}-${type}`, Name: id };
    await agent.put('/v1/jobs', { Job: csi.pluginJob({ ...settings, type, job, task }) });
    const healthy = type === 'controller' ? { ControllersHealthy: 1 } : { NodesHealthy: 1 };
    await eventually(async () => expect(await agent.json(`/v1/plugin/csi/${id}`)).toMatchObject(healthy));
  }

  /** A share that exists before Steppe learns of it. @returns its directory */
  async function registerShare(id: string): Promise<string> {
    const externalId = `vol-${id}`;
    mkdirSync(csi.storage.dataOf(externalId), { recursive: true, mode: 0o777 });
    csi.storage.volumes.set(externalId, { externalId, capacity: 1, source: undefined, context: {}, topologies: [] });
    const volume = { ID: id, Name: id, PluginID: id, ExternalID: externalId, RequestedCapabilities: [SHARED] };
    await agent.put(`/v1/volume/csi/${id}`, { Volumes: [volume] });
    return csi.storage.dataOf(externalId);
  }

  /** Starts a job that tries to create a file of its name, and waits for the attempt. */
  async function use(volume: string, name: string, request: object = {}): Promise<string> {
    const ID = `${volume}-${name}`;
    const task = {
      User: 'root',
      Config: { command: '/bin/sh', args: ['-c', `touch /data/${name}; touch /alloc/tried; ${WAIT}`] },
    };
    await agent.put('/v1/jobs', {
      Job: csi.writerJob(volume, { job: { ID }, request: { ...SHARED, ...request }, task }),
    });
    await eventually(async () => {
      const [{ ID: allocId }] = await agent.json<[{ ID: string }]>(`/v1/job/${ID}/allocations`);
      await agent.json(`/v1/client/fs/stat/${allocId}?path=alloc/tried`);
      // The servers get the events later than the task writes its file.
      expect(await eventsOf(ID)).toContain('Task started by client');
    });
    return ID;
  }

  async function stop(...jobs: readonly string[]): Promise<void> {
    for (const job of jobs) await agent.json(`/v1/job/${job}`, { method: 'DELETE' });
    await eventually(() => expect([csi.storage.mounts.keys(), csi.storage.attachments.keys()]).toEqual([[], []]));
  }

  beforeAll(async () => {
    csi = await CsiFixture.create();
    const config = `server { enabled = true bootstrap_expect = 1 heartbeat_grace = "5m" }
      client { enabled = true network_interface = "lo" cpu_total_compute = 8000 options { "driver.allowlist" = "exec,raw_exec" "user.denylist" = "none" } }
      plugin "raw_exec" { config { enabled = true } }`;
    agent = cluster.add({ name: 'n1', config });
    await cluster.start();
  });
  afterAll(() => cluster.stop());

  test.each(Object.entries(REAL_PLUGINS))(
    '%s lets a writer write after a reader has come first',
    async (id, settings) => {
      const attaches = settings.without?.includes('PUBLISH_UNPUBLISH_VOLUME') !== true;
      await runPlugin(id, 'node', settings);
      if (attaches) await runPlugin(id, 'controller', settings);
      const share = await registerShare(id);
      expect(await agent.json(`/v1/volume/csi/${id}`)).toMatchObject({
        Schedulable: true,
        ControllerRequired: attaches,
      });
      const reader = await use(id, 'reader', { MountOptions: { MountFlags: ['ro'] } });
      const writer = await use(id, 'writer');
      expect(readdirSync(share)).toEqual(['writer']);
      expect(await eventsOf(writer)).not.toContain('mount_options');
      await stop(reader, writer);
      await stop(`${id}-node`, ...(attaches ? [`${id}-controller`] : []));
      expect(csi.storage.violations()).toEqual([]);
    },
  );

  test("a monolith has Nomad's directory, and a later group learns that its options differ", async () => {
    await runPlugin('zfs', 'monolith', { appliesFlags: ['stage'] });
    const share = await registerShare('zfs');
    const writer = await use('zfs', 'writer', { MountOptions: { MountFlags: ['noatime'] } });
    const reader = await use('zfs', 'reader', { MountOptions: { MountFlags: ['ro'] } });
    expect(readdirSync(share)).toEqual(['writer']);
    expect(await eventsOf(reader)).toContain('already staged on this node with other mount_options');
    const directory = realpathSync(join(agent.dataDir, 'client/csi/monolith/zfs'));
    expect(existsSync(join(directory, 'staging/default/zfs/writer'))).toBe(true);
    await stop(reader, writer);
  });
});
