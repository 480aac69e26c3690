import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { mountedFileSystems } from '@steppe/client/internal';
import { listStuckMounts } from '@steppe/runtime/internal';
import { eventually, jobSpec, listProcesses, programOnPath, signalAll, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { CAN_HANG_MOUNTS, hangMount } from '../kit/sick-mounts.js';
import { runBatchTask, shell, startSingleNode } from '../kit/single-node.js';

const cluster = new Cluster();
const at = (name: string) => join(cluster.directory, name);
const RAW_EXEC = 'plugin "raw_exec" { config { enabled = true } }';
afterAll(() => cluster.stop());

skipUnless(
  describe,
  CAN_HANG_MOUNTS,
  'needs root and FUSE',
)('with mounts that hang', () => {
  const agent = cluster.add({ name: 'node' });
  const shares = ['nas1', 'nas2', 'nas3', 'nas4', 'nas5'].map(at);
  const [nas = ''] = shares;
  const heals: (() => void)[] = [];
  const heal = () => heals.splice(0).forEach((each) => each());
  const expectJobsToRun = async () => {
    for (const driver of ['raw_exec', 'exec'])
      expect(await runBatchTask(agent, driver, shell('echo ran'))).toMatchObject({ output: 'ran' });
  };
  const probes = () => listProcesses().filter(({ args }) => args[0] === 'stat' && args.at(-1)?.startsWith(at('nas')));

  beforeAll(async () => {
    mkdirSync(nas);
    symlinkSync(nas, at('link'));
    await startSingleNode(agent, `${RAW_EXEC} enable_debug = true client { host_volume "share" { path = "${nas}" } }`);
    await agent.waitForNodes(1);
    heals.push(...shares.map(hangMount));
  });
  afterAll(heal);

  test('callers share one call for each mount, get their answer, and see which mounts are stuck', async () => {
    const many = <T>(path: string) => Promise.all(Array.from({ length: 8 }, () => agent.json<T>(path)));
    const [hosts, stats] = await Promise.all([many<object>('/v1/agent/host'), many<object>('/v1/client/stats')]);
    for (const each of stats) expect(each).toHaveProperty('Memory.Total');
    for (const each of hosts) expect(each).toHaveProperty('Disk./');
    expect(await agent.json('/v1/agent/host')).toMatchObject({ StuckMounts: shares });
    expect(probes()).toHaveLength(shares.length);
    await eventually(async () =>
      expect(await agent.json('/v1/agent/health')).toMatchObject({
        client: { ok: true, message: expect.stringContaining('does not answer') },
      }),
    );
    expect(agent.program.output).toContain(`mountpoint=${nas}`);
    await expectJobsToRun();
  });

  test('a task that needs such a mount fails with its name, and the others start', async () => {
    const failures = await Promise.all([
      runBatchTask(agent, 'raw_exec', { command: join(nas, 'program') }),
      runBatchTask(agent, 'raw_exec', { command: at('link/program') }),
      runBatchTask(agent, 'raw_exec', { command: 'sh' }, { Env: { PATH: `${nas}:/bin` } }),
      runBatchTask(agent, 'raw_exec', shell('true', { work_dir: nas })),
      runBatchTask(agent, 'node', { module: join(nas, 'main.mjs') }),
      expectJobsToRun(),
    ]);
    const refusal = `the fuse file system at ${nas} does not answer`;
    for (const failure of failures.slice(0, -1)) expect(failure?.events).toContain(refusal);
    const group = { Volumes: { share: { Name: 'share', Type: 'host', Source: 'share' } } };
    const task = { Driver: 'exec', VolumeMounts: [{ Volume: 'share', Destination: '/share' }] };
    await agent.put('/v1/jobs', { Job: jobSpec('volume', { group, task }) });
    await eventually(async () => expect((await agent.request('/v1/job/volume/allocations')).text).toContain(refusal));
    await agent.json('/v1/job/volume', { method: 'DELETE' });
  });

  test('the files of an allocation are refused while a mount inside of it hangs', async () => {
    const { id } = await runBatchTask(agent, 'raw_exec', shell('echo ran'));
    const share = join(agent.dataDir, 'alloc', id, 'alloc/data/share');
    heals.push(hangMount(share));
    // The agent learns of a new mount when it next reads the mount table.
    await eventually(async () =>
      expect(await agent.json('/v1/agent/host')).toHaveProperty('StuckMounts', expect.arrayContaining([share])),
    );
    const asked = Array.from({ length: 8 }, () => agent.request(`/v1/client/fs/ls/${id}?path=alloc/data`));
    const [lists] = await Promise.all([Promise.all(asked), expectJobsToRun()]);
    for (const { text } of lists) expect(text).toContain('alloc/data/share does not answer');
  });

  test('a listing does not wait for a mount that is newer than the cached mount table', async () => {
    await mountedFileSystems();
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    heals.push(hangMount(at('new')));
    await mountedFileSystems().finally(() => now.mockRestore());
    expect(listStuckMounts()).toContainEqual(expect.objectContaining({ mountpoint: at('new') }));
  });

  test('the warning ends when the mounts are gone', async () => {
    heal();
    await eventually(async () => expect(await agent.json('/v1/agent/health')).toHaveProperty('client.message', 'ok'));
    expect([await agent.json('/v1/agent/host'), probes()]).toEqual([
      expect.not.objectContaining({ StuckMounts: expect.anything() }),
      [],
    ]);
  });
});

const testWithBindfs = skipUnless(
  test,
  CAN_HANG_MOUNTS && programOnPath('bindfs') !== undefined,
  'needs root and bindfs',
);

/** A mount that works until its daemons are stopped. */
function mountShare(name: string) {
  const [disk, mount] = [at(`${name}-disk`), at(`${name}-mount`)];
  for (const path of [disk, mount]) mkdirSync(path);
  execFileSync('bindfs', [disk, mount]);
  const daemons = listProcesses().flatMap(({ pid, args }) => (args[0] === 'bindfs' && args[2] === mount ? pid : []));
  return { disk, mount, daemons };
}

testWithBindfs('an agent works on while the mount of its PATH and host_volumes_dir hangs', async () => {
  const { mount, daemons } = mountShare('tools');
  const agent = cluster.add({ name: 'tools' });
  await startSingleNode(agent, `${RAW_EXEC} client { host_volumes_dir = "${mount}/volumes" }`, {
    PATH: `${mount}/bin:${process.env['PATH']}`,
  });
  await agent.waitForNodes(1);
  signalAll(daemons, 'SIGSTOP');
  const run = (driver: string) => runBatchTask(agent, driver, shell('echo ran'), { Env: { PATH: '/usr/bin:/bin' } });
  const [isolated, plain] = await Promise.all([run('exec'), run('raw_exec')]).finally(() =>
    signalAll(daemons, 'SIGCONT'),
  );
  expect([isolated.events, plain.output]).toEqual([expect.stringContaining(`${mount} does not answer`), 'ran']);
  await agent.stop();
  execFileSync('umount', [mount]);
});

testWithBindfs('an isolated task starts while a directory of the PATH hangs', async () => {
  const { mount, daemons } = mountShare('path');
  const agent = cluster.add({ name: 'path' });
  await startSingleNode(agent, '', { PATH: `${mount}/bin:${process.env['PATH']}` });
  await agent.waitForNodes(1);
  signalAll(daemons, 'SIGSTOP');
  const run = runBatchTask(agent, 'exec', shell('echo ran'), { Env: { PATH: '/usr/bin:/bin' } });
  expect((await run.finally(() => signalAll(daemons, 'SIGCONT'))).output).toBe('ran');
  await agent.stop();
  execFileSync('umount', [mount]);
});

testWithBindfs(
  'while the mount of its logs hangs, an agent runs jobs and warns, and afterwards no line is missing',
  async () => {
    const { disk, mount, daemons } = mountShare('log');
    const agent = cluster.add({ name: 'logging' });
    const logs = `log_file = "${mount}/agent.log" log_rotate_bytes = 2000 audit_log { enabled = true path = "${mount}/audit" }`;
    await startSingleNode(agent, `${RAW_EXEC} ${logs} log_level = "debug"`);
    await agent.waitForNodes(1);
    signalAll(daemons, 'SIGSTOP');
    const { id, output } = await runBatchTask(agent, 'exec', shell('echo ran'));
    expect(output).toBe('ran');
    await eventually(async () => {
      const { text } = await agent.request('/v1/agent/health');
      expect(text).toContain('the log cannot be written to log_file');
      expect(text).toContain('the audit log cannot be written');
    });
    signalAll(daemons, 'SIGCONT');
    await eventually(async () => expect(await agent.json('/v1/agent/health')).toHaveProperty('server.message', 'ok'));
    await agent.stop();
    const read = (prefix: string) =>
      readdirSync(disk).flatMap((name) => (name.startsWith(prefix) ? readFileSync(join(disk, name), 'utf8') : []));
    const count = (text: string) => text.split(id).length - 1;
    expect(count(read('agent').join(''))).toBe(count(agent.program.output));
    expect([read('agent').length > 1, read('audit')]).toEqual([true, [expect.stringContaining('/v1/jobs')]]);
    execFileSync('umount', [mount]);
  },
);
