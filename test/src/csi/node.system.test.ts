import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { ContainerEngine, eventually, skipUnless } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { CsiFixture } from './fixture.js';

interface Alloc {
  readonly ClientStatus: string;
  readonly TaskStates: Record<string, { Events: { DisplayMessage: string }[] }> | null;
}

const NO_RETRIES = {
  RestartPolicy: { Attempts: 0, Mode: 'fail' },
  ReschedulePolicy: { Attempts: 0, Unlimited: false },
};
const started = await ContainerEngine.start({ ownNetwork: true });

skipUnless(
  describe,
  typeof started !== 'string',
  `no container engine: ${typeof started === 'string' ? started : ''}`,
)('a node with CSI volumes', () => {
  const engine = started as ContainerEngine;
  const cluster = new Cluster();
  let csi: CsiFixture;
  let agent: BuiltAgent;

  const register = (Job: object) => agent.put('/v1/jobs', { Job });
  const dataOf = (volume: string, file = ''): string => join(csi.storage.dataOf(`vol-${volume}`), file);
  const mountsOf = (volume: string): readonly string[] =>
    readFileSync('/proc/self/mountinfo', 'utf8')
      .split('\n')
      .map((line) => line.split(' '))
      .flatMap(({ 3: root = '', 4: path = '' }) => (root.endsWith(`/vol-${volume}`) ? [path] : []));

  const shell = (Driver: string, script: string, fields: object = {}, config: object = {}) => ({
    Name: 'main',
    Driver,
    Config: {
      command: '/bin/sh',
      args: ['-ec', script],
      ...(Driver === 'docker' && { image: engine.image, network_mode: 'none' }),
      ...config,
    },
    VolumeMounts: [{ Volume: 'data', Destination: '/data' }],
    Resources: { CPU: 50, MemoryMB: 64 },
    ...fields,
  });

  /** Waits for a text among the statuses and task events of a job. @returns all of them */
  const waitFor = (job: string, text: string | RegExp): Promise<string> =>
    eventually(async () => {
      const lines = (await agent.json<Alloc[]>(`/v1/job/${job}/allocations`)).flatMap(({ ClientStatus, TaskStates }) =>
        [ClientStatus].concat(
          Object.values(TaskStates ?? {}).flatMap(({ Events }) => Events.map((event) => event.DisplayMessage)),
        ),
      );
      expect(lines.join('\n')).toMatch(text);
      return lines.join('\n');
    });

  async function runBatch(ID: string, volume: object, ...Tasks: readonly object[]): Promise<string> {
    const data = {
      Name: 'data',
      Type: 'csi',
      Source: ID,
      AccessMode: 'single-node-writer',
      AttachmentMode: 'file-system',
      ...volume,
    };
    await register({ ID, Type: 'batch', TaskGroups: [{ Name: 'group', Volumes: { data }, Tasks, ...NO_RETRIES }] });
    return waitFor(ID, /^(complete|failed)/);
  }

  function waitForCounting(volume: string): Promise<void> {
    const before = csi.counts(volume).length;
    return eventually(() => expect(csi.counts(volume).length).toBeGreaterThan(before));
  }

  async function startWriter(volume: string): Promise<void> {
    await csi.createVolume(agent, volume);
    await register(csi.writerJob(volume));
    await waitForCounting(volume);
  }

  beforeAll(async () => {
    csi = await CsiFixture.create();
    const config = `server { enabled = true bootstrap_expect = 1 heartbeat_grace = "5m" }
      client { enabled = true network_interface = "lo" options { "driver.allowlist" = "docker,exec,raw_exec" } }
      plugin "raw_exec" { config { enabled = true } }
      ${csi.dockerConfig(engine.endpoint)}`;
    // The paths of sockets in its data directory are too long to listen on.
    agent = cluster.add({ name: 'n'.repeat(60), config });
    await cluster.start();
    await register(csi.pluginJob());
    await csi.waitForPlugin(agent, 1);
  });
  afterEach(() => expect(csi.storage.violations()).toEqual([]));
  afterAll(() => cluster.stop());
  afterAll(() => engine.stop());

  describe.each(['exec', 'docker'])('and %s', (driver) => {
    test('mounts a per_alloc volume for tasks of each lifecycle, and enforces read_only', async () => {
      const volume = `${driver}[0]`;
      await csi.createVolume(agent, volume, { Name: driver });
      chmodSync(dataOf(driver), 0o755);
      const User = driver === 'exec' ? 'nobody' : '65534';
      const VolumeMounts = [
        { Volume: 'data', Destination: '/${NOMAD_TASK_NAME}' },
        { Volume: 'data', Destination: '/ro', ReadOnly: true },
      ];
      const outcome = await runBatch(
        driver,
        { PerAlloc: true },
        shell('docker', 'chown 65534 /data', { Name: 'pre', Lifecycle: { Hook: 'prestart' } }),
        shell(driver, 'echo main >/main/log; cat /ro/log; ! touch /ro/log', { User, VolumeMounts }),
        shell(driver, 'echo post >>/data/log', { Name: 'post', User, Lifecycle: { Hook: 'poststop' } }),
      );
      expect(outcome).toMatch(/^complete/);
      const reader = shell(driver, 'cat /data/log; ! touch /data/log', { User });
      expect(await runBatch(`${driver}-reader`, { Source: volume, ReadOnly: true }, reader)).toMatch(/^complete/);
      await agent.put('/v1/client/gc', {});
      await eventually(() => expect(mountsOf(driver)).toEqual([]));
      expect(readFileSync(dataOf(driver, 'log'), 'utf8')).toBe('main\npost\n');
    });

    skipUnless(
      test,
      existsSync('/dev/loop-control'),
      'no loop devices',
    )('passes a block device, also read-only', async () => {
      const id = `${driver}-block`;
      const access = { AccessMode: 'single-node-writer', AttachmentMode: 'block-device' };
      await csi.createVolume(agent, id, { RequestedCapabilities: [access] });
      writeFileSync(dataOf(id, 'image'), Buffer.alloc(4_096));
      const device = execFileSync('losetup', ['--find', '--show', dataOf(id, 'image')], { encoding: 'utf8' }).trim();
      try {
        execFileSync('cp', ['-a', device, dataOf(id, 'device')]);
        const at = (Name: string, Destination: string, ReadOnly: boolean) => ({
          Name,
          VolumeMounts: [{ Volume: 'data', Destination, ReadOnly }],
        });
        const outcome = await runBatch(
          id,
          access,
          shell(driver, 'test -b /dev/disk0; echo hello >/dev/disk0', {
            ...at('write', '/dev/disk0', false),
            Lifecycle: { Hook: 'prestart' },
          }),
          shell(driver, 'grep -q hello /srv/disk; ! echo wrong | dd of=/srv/disk', at('read', '/srv/disk', true)),
          shell(
            driver,
            'grep -q hello /dev/disk0',
            at('privileged', '/dev/disk0', false),
            driver === 'docker' ? { privileged: true } : {},
          ),
        );
        expect(outcome).toMatch(/^complete/);
        expect(readFileSync(device, 'latin1')).toMatch(/^hello/);
      } finally {
        execFileSync('losetup', ['--detach', device]);
      }
    });
  });

  test('fails a group without filesystem isolation', async () => {
    await csi.createVolume(agent, 'raw');
    expect(await runBatch('raw', {}, shell('raw_exec', 'true'))).toContain('"csi_hook" failed: no task supports CSI');
  });

  test.each([
    ['controller', 'CSI plugin did not become healthy before configured 1s health timeout'],
    ['node', 'a node plugin cannot mount volumes from the sandbox of the driver "exec"'],
  ])('says why a %s plugin under exec does not work', async (Type, text) => {
    const fields = { VolumeMounts: [], CSIPluginConfig: { ID: '../a:b', Type, HealthTimeout: 1e9 } };
    const task = shell('exec', 'test $CSI_ENDPOINT = unix:///csi/csi.sock; touch /csi/file; exec sleep 600', fields);
    await register({ ID: Type, TaskGroups: [{ Name: 'group', Tasks: [task], ...NO_RETRIES }] });
    expect(await waitFor(Type, /^failed/)).toContain(text);
  });

  test('shows the last error of a call, and undoes its steps for a job that is stopped meanwhile', async () => {
    csi.storage.faults.set('NodePublishVolume', { code: 'UNAVAILABLE', message: 'busy' });
    await csi.createVolume(agent, 'busy');
    await register(csi.writerJob('busy'));
    await waitFor('busy', 'Waiting for CSI volume "busy": NodePublishVolume: UNAVAILABLE: busy');
    await agent.json('/v1/job/busy', { method: 'DELETE' });
    await eventually(() => expect(csi.storage.attachments.keys()).toEqual([]));
    csi.storage.faults.delete('NodePublishVolume');
    expect(mountsOf('busy')).toEqual([]);
  });

  skipUnless(
    test,
    existsSync('/dev/fuse'),
    'no FUSE',
  )('replaces dead FUSE mounts when the plugin returns', async () => {
    await startWriter('fuse');
    // The connection ends with the shell.
    const replace = 'umount "$0"; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 dead "$0" 3<>/dev/fuse';
    for (const path of mountsOf('fuse')) execFileSync('sh', ['-ec', replace, path]);
    await register(csi.pluginJob({ job: { Meta: { version: '2' } } }));
    await waitFor('fuse', /The mount of CSI volume "fuse" was lost[^]*Task started/);
    await waitForCounting('fuse');
    expect(mountsOf('fuse')).toHaveLength(2);
  });

  test('unmounts volumes before it stops their plugin for a shutdown, and mounts them again afterwards', async () => {
    await startWriter('db');
    const shutDown = async (): Promise<void> => {
      await agent.stop();
      expect(await agent.spawn({ flags: ['-stop-tasks'] }).exit).toBe(0);
      expect(mountsOf('db')).toEqual([]);
    };
    await shutDown();
    await agent.start();
    await waitForCounting('db');
    await shutDown();
  });

  test('in development mode leaves nothing but the data', async () => {
    agent = cluster.add({
      name: 'dev',
      isDev: true,
      config: 'client { options { "driver.allowlist" = "exec,raw_exec" } }',
    });
    await agent.start();
    await register(csi.pluginJob());
    await csi.waitForPlugin(agent, 1);
    await startWriter('dev');
    const [root = ''] = mountsOf('dev').join().split('/node/dir/');
    expect(existsSync(root)).toBe(true);
    await agent.stop();
    expect([mountsOf('dev'), existsSync(root), csi.counts('dev').length > 0]).toEqual([[], false, true]);
  });
});
