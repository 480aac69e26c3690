import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

// Every allocation that has ended is above the limit.
const CLIENT = `client { gc_max_allocs = 1 options { "driver.allowlist" = "raw_exec" } }
  plugin "raw_exec" { config { enabled = true } }`;

interface Alloc {
  readonly ID: string;
  readonly NodeID: string;
  readonly NodeName: string;
  readonly JobVersion: number;
  readonly ClientStatus: string;
  readonly CreateIndex: number;
  readonly TaskStates: Record<string, { Events: { DisplayMessage: string }[] }> | null;
}

const cluster = new Cluster();
const workers = new Map<string, BuiltAgent>();
let server: BuiltAgent;

async function startWorker(name: string): Promise<void> {
  workers.set(
    name,
    await cluster
      .addWorker({ name, host: workers.get(name)?.host ?? ownLoopbackHost(), servers: [server.host], config: CLIENT })
      .start(),
  );
}

beforeAll(async () => {
  const settings = { name: 'server', host: ownLoopbackHost(), seeds: [], region: 'one' };
  server = await cluster.addServer({ ...settings, server: 'bootstrap_expect = 1' }).start();
  await Promise.all(['a', 'b'].map(startWorker));
});
afterAll(() => cluster.stop());

const put = (path: string, body: object = {}) => server.json(path, { method: 'PUT', body });
const file = (name: string): string => join(cluster.directory, name);

/** Each version appends its name to both parts of the disk, and publishes them. It ends only once `release` exists. */
async function register(job: string, version: string, node?: string): Promise<void> {
  const script = `trap 'until [ -e ${file(`${job}.release`)} ]; do sleep 0.05; done; echo end >>../alloc/data/rows; exit' INT
    echo ${version} | tee -a ../alloc/data/rows >>local/rows
    echo $(cat ../alloc/data/rows) / $(cat local/rows) >${file(job)}
    while :; do sleep 0.05; done`;
  const task = (Name: string, command: string) => ({
    Name,
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', command] },
    KillTimeout: 30e9,
    Resources: { CPU: 20, MemoryMB: 20 },
  });
  const Tasks = [
    task('main', script),
    { ...task('last', 'echo post >>../alloc/data/rows'), Lifecycle: { Hook: 'poststop' } },
  ];
  const Constraints = node === undefined ? [] : [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: node }];
  const group = { Name: 'g', EphemeralDisk: { Migrate: true }, Update: { MaxParallel: 0 }, Tasks };
  await put('/v1/jobs', { Job: { ID: job, Constraints, TaskGroups: [group] } });
}

const release = (job: string): void => writeFileSync(file(`${job}.release`), '');

const published = (job: string, rows: string): Promise<void> =>
  eventually(async () => expect(readFileSync(file(job), 'utf8').trim()).toBe(rows));

/** Resolves with the newest allocation of a job once it has an event. */
const newest = (job: string, version: number, event: string): Promise<Alloc> =>
  eventually(async () => {
    const all = await server.json<Alloc[]>(`/v1/job/${job}/allocations`);
    const alloc = all.toSorted((a, b) => a.CreateIndex - b.CreateIndex).at(-1) as Alloc;
    const events = alloc.TaskStates?.['main']?.Events.map(({ DisplayMessage }) => DisplayMessage);
    expect([alloc.JobVersion, events]).toEqual([version, expect.arrayContaining([expect.stringContaining(event)])]);
    return alloc;
  });

test('a disk passes through quick updates on two nodes while its agent is killed', async () => {
  await register('chain', 'one', 'a');
  await published('chain', 'one / one');
  await register('chain', 'two', 'b');
  await newest('chain', 1, 'Waiting for previous allocation');
  await register('chain', 'three', 'a');
  await newest('chain', 2, 'Waiting for previous allocation');
  await (workers.get('a') as BuiltAgent).stop('SIGKILL');
  release('chain');
  await startWorker('a');
  await published('chain', 'one end post three / one three');
  await newest('chain', 2, 'Took over the data');
  await server.json('/v1/job/chain', { method: 'DELETE' });
});

test('a disk survives a drain without room, garbage collection and the shutdown of its node', async () => {
  release('drained');
  await register('drained', 'one');
  await published('drained', 'one / one');
  const old = await newest('drained', 0, 'Task started');
  const nodes = await server.json<{ ID: string; Name: string }[]>('/v1/nodes');
  const other = nodes.find(({ ID }) => ID !== old.NodeID) as { ID: string; Name: string };
  await put(`/v1/node/${other.ID}/eligibility`, { Eligibility: 'ineligible' });
  await put(`/v1/node/${old.NodeID}/drain`, { DrainSpec: { Deadline: -1 } });
  await eventually(async () => {
    expect(await server.json(`/v1/allocation/${old.ID}`)).toMatchObject({ ClientStatus: 'complete' });
  });
  await put('/v1/system/gc');
  await put(`/v1/client/gc?node_id=${old.NodeID}`);

  // The new node cannot fetch the disk before the old one has been told to stop.
  const [from, to] = [workers.get(old.NodeName), workers.get(other.Name)] as [BuiltAgent, BuiltAgent];
  to.program.kill('SIGSTOP');
  await put(`/v1/node/${other.ID}/eligibility`, { Eligibility: 'eligible' });
  await eventually(async () => expect(await server.json('/v1/job/drained/allocations')).toHaveLength(2));
  const ended = from.stop('SIGTERM');
  await from.program.waitFor('waiting for other nodes to fetch ephemeral disks');
  to.program.kill('SIGCONT');
  await published('drained', 'one end post one / one one');
  await newest('drained', 0, 'Migrated the data');
  await ended;

  await startWorker(from.name);
  await eventually(async () => {
    await put(`/v1/client/gc?node_id=${old.NodeID}`);
    expect(existsSync(join(cluster.directory, from.name, 'alloc', old.ID))).toBe(false);
  });
});
