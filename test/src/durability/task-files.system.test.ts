// The disk of a worker loses what was not flushed, just after its tasks have started.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, jobSpec, MockServer, programOnPath, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { Machine, prepareMachines } from '../chaos/machine.js';
import { Cluster } from '../kit/cluster.js';
import { CAN_FREEZE_DISKS, cutDisk, mountDisk, replaceDisk } from '../kit/sick-mounts.js';

const EXTENSION = `
  import { AllocationHook, ContainerModule } from '@steppe/extension';
  import { writeFileSync } from 'node:fs';
  const attach = (allocation) => allocation.current().job.id !== 'hook' ? undefined : {
    forTask: (task) => ({
      async prepare() {
        if (allocation.recall() === 'done') return;
        writeFileSync(task.folders().local + '/file', 'prepared');
        await allocation.remember('done');
      },
    }),
  };
  export default () => new ContainerModule(({ bind }) => void bind(AllocationHook).toConstantValue({ name: 'seed', attach }));`;
/** Prints the file from the archive, and changes it as a database would. */
const EDIT = 'cat edited; printf changed | dd of=edited conv=fsync';

skipUnless(
  describe,
  CAN_FREEZE_DISKS && programOnPath('cc') !== undefined,
  'needs root, loop devices and cc',
)('after a power cut, a task finds', () => {
  const cluster = new Cluster();
  const at = (name: string): string => join(cluster.directory, name);
  const server = cluster.addServer({ name: 'server', server: 'bootstrap_expect = 1 heartbeat_grace = "5m"' });
  const config = `client { options { "driver.allowlist" = "raw_exec" } }
    plugin "raw_exec" { config { enabled = true } }
    extension "seed" { module = "${cluster.write('seed.mjs', EXTENSION)}" }`;
  const worker = cluster.addWorker({ name: 'worker', servers: [server.host], config });
  const downloads: string[] = [];
  const serveArchive: RequestListener = ({ url = '' }, reply) => {
    downloads.push(url);
    const names = url.startsWith('/large') ? ['.'] : ['file', 'edited'];
    reply.end(execFileSync('tar', ['-cf', '-', ...names], { cwd: at('archive') }));
  };

  /** Waits for a start of a job's task. @returns what its script has printed */
  const readStart = (id: string, number: number): Promise<string> =>
    eventually(() => {
      const lines = readFileSync(at(`${id}.log`), 'utf8').split('\n');
      expect(lines.length).toBeGreaterThan(number);
      return lines[number - 1] ?? '';
    });

  async function submit(id: string, script: string, task: object = {}, job: object = {}): Promise<void> {
    const args = ['-c', `cd local; echo "$(${script})" >>${at(`${id}.log`)}; exec sleep 1000`];
    const small = { Resources: { CPU: 10, MemoryMB: 20 }, LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 } };
    const group = { EphemeralDisk: { SizeMB: 10 }, RestartPolicy: { Attempts: 0, Mode: 'fail' } };
    const Job = jobSpec(id, { job, group, task: { ...small, ...task, Config: { command: '/bin/sh', args } } });
    await server.put('/v1/jobs', { Job });
  }

  async function findRecord(id: string): Promise<string> {
    const [allocation] = await server.json<{ ID: string }[]>(`/v1/job/${id}/allocations`);
    return join(worker.dataDir, `client/allocs/${allocation?.ID}.json`);
  }

  beforeAll(async () => {
    cluster.onStop(prepareMachines(cluster.directory) ?? (() => undefined));
    expect(mountDisk(worker.dataDir, 200)).toBe(true);
    const machine = new Machine(worker.dataDir);
    for (const name of ['file', 'edited', ...Array(100).keys()]) cluster.write(`archive/${name}`, 'whole ');
    // Only large trees are flushed with this program, so theirs is still in progress when the power fails.
    chmodSync(cluster.write('sync', '#!/bin/sh\nexec sleep 1000'), 0o755);
    const stall = `mount --bind ${at('sync')} /bin/sync && exec "$@"`;
    const runner = ['unshare', '--mount', 'sh', '-c', stall, 'sh', ...machine.runner];
    await Promise.all([server.start(), worker.start({ runner })]);
    await server.waitForNodes(1);
    const { url } = await MockServer.start(serveArchive);
    for (const id of ['large', 'small', 'damaged'])
      await submit(id, `cat file; ${EDIT}`, { Artifacts: [{ GetterSource: `${url}/${id}.tar` }] });
    await submit('hook', 'cat file');
    await submit(
      'rest',
      'cat payload once; [ -s token ] && echo token',
      {
        DispatchPayload: { File: 'payload' },
        Templates: [{ EmbeddedTmpl: 'template ', DestPath: 'local/once', Once: true }],
        Identities: [{ Name: 'other', Audience: ['other'], File: true, Filepath: 'local/token' }],
      },
      { Type: 'batch', ParameterizedJob: { Payload: 'required' } },
    );
    await server.put('/v1/job/rest/dispatch', { Payload: btoa('payload ') });
    for (const id of ['large', 'small', 'damaged', 'hook', 'rest']) await readStart(id, 1);
    await eventually(async () => {
      expect(JSON.parse(readFileSync(await findRecord('small'), 'utf8'))).toHaveProperty('hooks.artifacts');
    });
    execFileSync('sync', [join(worker.dataDir, 'client/allocs')]);
    await worker.powerOff();
    cutDisk(worker.dataDir);
    replaceDisk(worker.dataDir);
    writeFileSync(await findRecord('damaged'), '');
    machine.reboot();
    await worker.start({ runner: machine.runner });
  });
  afterAll(() => cluster.stop());

  test.each([
    ['an artifact whose flush was cut short, with its own changes', 'large', 'whole changed'],
    ['its changes to an artifact, although the record of its allocation is empty', 'damaged', 'whole changed'],
    ['the files that a hook has remembered', 'hook', 'prepared'],
    ['its payload, template and token', 'rest', 'payload template token'],
  ])('%s', async (_, id, found) => {
    expect(await readStart(id, 2)).toBe(found);
  });

  test('a flushed artifact without another download', async () => {
    expect(await readStart('small', 2)).toBe('whole changed');
    expect(downloads.filter((path) => path === '/small.tar')).toHaveLength(1);
  });
});
