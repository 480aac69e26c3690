import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { shellTask, type RunningAlloc } from '../api/running-job.js';
import { Cluster } from '../kit/cluster.js';

interface Node {
  readonly ID: string;
  readonly Attributes: Readonly<Record<string, string>>;
  readonly Meta: Readonly<Record<string, string>>;
  readonly Events: readonly { readonly Message: string }[];
}

const canMount = process.platform === 'linux' && process.getuid?.() === 0;

skipUnless(
  describe,
  canMount,
  'needs root',
)('a node on a small disk', () => {
  const cluster = new Cluster();
  const server = cluster.addServer({ name: 'server' });
  const config = 'plugin "raw_exec" { config { enabled = true } }\nclient { gc_interval = "1h" }';
  const worker = cluster.addWorker({ name: 'worker', servers: [server.host], config });
  const directoryOf = ({ ID }: RunningAlloc): string => join(worker.dataDir, 'alloc', ID);
  const allocationsOf = (job: string): Promise<RunningAlloc[]> => server.json(`/v1/job/${job}/allocations`);
  const readNode = async (): Promise<Node> =>
    server.json(`/v1/node/${(await server.json<Node[]>('/v1/nodes'))[0]?.ID}`);
  const FILL = 'cat /dev/zero > filler';

  beforeAll(async () => {
    mkdirSync(worker.dataDir, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=100m,nr_inodes=2000,mode=700', 'tmpfs', worker.dataDir]);
    await cluster.start();
  });
  afterAll(async () => {
    await cluster.stop();
    execFileSync('umount', ['--lazy', worker.dataDir]);
  });

  async function submit(ID: string, Type: string, script = 'exec sleep 600'): Promise<void> {
    // Files in a tmpfs count as memory of the task that writes them.
    const Resources = { CPU: 1, MemoryMB: 150 };
    const Tasks = [shellTask('main', script, { Resources, LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 } })];
    const policy = Type === 'batch' && { ReschedulePolicy: { Attempts: 0, Unlimited: false } };
    await server.put('/v1/jobs', {
      Job: { ID, Type, TaskGroups: [{ Name: 'g', EphemeralDisk: { SizeMB: 10 }, Tasks, ...policy }] },
    });
  }

  const waitFor = (job: string, ClientStatus = 'running'): Promise<RunningAlloc> =>
    eventually(async () => {
      const allocations = await allocationsOf(job);
      expect(allocations).toMatchObject([{ ClientStatus, DesiredStatus: 'run' }]);
      return allocations[0] as RunningAlloc;
    });

  /** @returns the shortage in the first registration */
  async function restartWith(settings: string): Promise<string | undefined> {
    await worker.stop();
    await worker.start({ config: `client { disk_pressure { ${settings} } meta { settings = "(${settings})" } }` });
    return eventually(async () => {
      const { Meta, Attributes } = await readNode();
      expect(Meta['settings']).toBe(`(${settings})`);
      return Attributes['unique.storage.pressure'];
    });
  }

  test('collects garbage, names the largest user and takes no work until it has space, also after a restart', async () => {
    await Promise.all([submit('hog', 'batch'), submit('old-system', 'system'), submit('ended', 'batch', 'true')]);
    const [hog, ended] = await Promise.all([waitFor('hog'), waitFor('ended', 'complete'), waitFor('old-system')]);
    const cwd = join(directoryOf(hog), 'main/local');
    spawnSync('sh', ['-c', FILL], { cwd });
    const description = `Disk pressure: low on space; largest allocations: ${hog.ID.slice(0, 8)} (9`;
    await eventually(async () => expect((await readNode()).Events.at(-1)?.Message).toContain(description));
    expect(await readNode()).toMatchObject({ Status: 'ready', SchedulingEligibility: 'eligible' });
    expect(JSON.stringify(await readNode())).not.toMatch(/\bhog\b/);
    expect(existsSync(directoryOf(ended))).toBe(false);

    await Promise.all([submit('web', 'service'), submit('new-system', 'system')]);
    await eventually(async () =>
      expect(JSON.stringify(await server.json('/v1/job/web/evaluations'))).toContain('1 node is under disk pressure'),
    );
    spawnSync('sh', ['-c', 'cat /dev/zero >> filler'], { cwd });
    expect(await restartWith('')).toBe('space');
    // With some space, the node offers too little for any job, but is ready.
    execFileSync('truncate', ['-s', '-3M', 'filler'], { cwd });
    expect(await restartWith('enabled = true')).toBe('space');
    expect([await allocationsOf('web'), await allocationsOf('new-system')]).toEqual([[], []]);

    rmSync(join(cwd, 'filler'));
    for (const job of ['web', 'new-system', 'old-system', 'hog']) {
      expect((await waitFor(job)).TaskStates['main']?.Restarts).toBe(0);
    }
    expect((await readNode()).Events.map(({ Message }) => Message)).toContain('Disk pressure has ended');
  });

  test.each([
    ['min_free_percent = 50', 'space'],
    ['min_free_percent = 50 min_free_mb = 10', 'inodes'],
    ['min_free_percent = 50 min_free_mb = 0 min_free_inodes = 100', undefined],
    ['min_free_percent = 50 enabled = false', undefined],
  ])('with %s, a half-full disk is low on %s', async (settings, shortage) => {
    const cwd = join(worker.dataDir, 'other');
    mkdirSync(cwd);
    execFileSync('sh', ['-c', 'head -c 55M /dev/zero > filler; touch $(seq 1000)'], { cwd });
    const found = await restartWith(settings);
    rmSync(cwd, { recursive: true });
    expect(found).toBe(shortage);
  });

  test('fail_oversized fails the allocation that fills the disk, and frees its space', async () => {
    await restartWith('fail_oversized = true');
    await submit('oversized', 'batch', `${FILL}; exec sleep 600`);
    const failed = await waitFor('oversized', 'failed');
    expect(failed.TaskStates['main']?.Events.map(({ Type }) => Type)).toContain('Disk Resources Exceeded');
    await submit('next', 'service');
    await waitFor('next');
    await eventually(() => expect(existsSync(directoryOf(failed))).toBe(false));
  });
});
