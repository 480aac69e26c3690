// Measures how fast tasks with CSI volumes start: Steppe, and Nomad if it is installed, in turn with the same plugin. Each task
// creates a file in its volumes, so the times do not depend on what the agents report.
import { CsiFixture } from '@steppe/test/csi';
import { ContainerEngine, createTempDirectory, eventually, jobSpec } from '@steppe/testing';
import { ok } from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { median } from './statistics.js';

const ROUNDS = 3;
const MAX_VOLUMES = 100;
const WITHIN_MS = 300_000;
const POLL_MS = 250;

interface Workload {
  readonly name: string;
  readonly volumes: number;
  readonly isPerAlloc: boolean;
}

const WARM_UP: Workload = { name: 'one task with one volume', volumes: 1, isPerAlloc: false };
const WORKLOADS: readonly Workload[] = [
  WARM_UP,
  ...[10, MAX_VOLUMES].flatMap((volumes) => [
    { name: `one task with ${volumes} volumes`, volumes, isPerAlloc: false },
    { name: `${volumes} tasks with a volume each`, volumes, isPerAlloc: true },
  ]),
];

interface Side {
  readonly agent: ComparedAgent;
  readonly csi: CsiFixture;
  readonly samples: { readonly workload: Workload; readonly ms: number }[];
}

const volumeIds = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `data[${at}]`);

function jobOf(id: string, { volumes, isPerAlloc }: Workload): object {
  const requests = (isPerAlloc ? ['data'] : volumeIds(volumes)).map((Source, at) => ({
    Name: `v${at}`,
    Type: 'csi',
    Source,
    PerAlloc: isPerAlloc,
    AccessMode: 'single-node-writer',
    AttachmentMode: 'file-system',
  }));
  return jobSpec(id, {
    job: { Type: 'service' },
    group: {
      Count: isPerAlloc ? volumes : 1,
      Volumes: Object.fromEntries(requests.map((request) => [request.Name, request])),
      EphemeralDisk: { SizeMB: 10 },
    },
    task: {
      Driver: 'exec',
      Config: {
        command: '/bin/busybox',
        args: ['sh', '-c', `for v in /data/*; do : >$v/${id}; done; exec /bin/busybox sleep 100000`],
      },
      VolumeMounts: requests.map(({ Name }) => ({ Volume: Name, Destination: `/data/${Name}` })),
      KillSignal: 'SIGKILL',
      LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
      Resources: { CPU: 10, MemoryMB: 32 },
    },
  });
}

/** Polls rarely, because each check takes time from the agent. */
const waitFor = <T>(check: () => T | Promise<T>): Promise<T> => eventually(WITHIN_MS, () => pause(POLL_MS).then(check));

/** Runs a job, and stops it. @returns the time until it had written to all its volumes */
async function measure({ agent: { api }, csi: { storage } }: Side, id: string, workload: Workload): Promise<number> {
  const marks = volumeIds(workload.volumes).map((_, at) => join(storage.dataOf(`vol-${at}`), id));
  const begunMs = Date.now();
  await api.put('/v1/jobs', { Job: jobOf(id, workload) });
  const endedMs = await waitFor(() => Math.max(...marks.map((mark) => statSync(mark).mtimeMs)));
  await api.json(`/v1/job/${id}`, { method: 'DELETE' });
  await waitFor(async () => {
    ok(storage.attachments.keys().length === 0, `${id}: volumes are still attached`);
    const stubs = await api.json<{ CurrentWriters: number }[]>('/v1/volumes?type=csi');
    ok(
      stubs.every(({ CurrentWriters }) => CurrentWriters === 0),
      `${id}: volumes are still claimed`,
    );
  });
  await api.request('/v1/client/gc');
  return endedMs - begunMs;
}

async function startSide(product: Product, { endpoint }: ContainerEngine): Promise<Side> {
  const csi = await CsiFixture.create();
  // Nomad cannot reach a plugin whose socket has a long path.
  const directory = join(createTempDirectory(), 'd');
  csi.shareMounts(directory);
  const agent = await startComparedAgent(product, {
    directory,
    driver: 'docker',
    otherDrivers: ['exec'],
    driverConfig: `endpoint = "${endpoint}" allow_privileged = true volumes { enabled = true }
      gc { image = false dangling_containers { enabled = false } }`,
    // Nomad would otherwise copy the system's directories for each task.
    client: 'chroot_env { "/bin/busybox" = "/bin/busybox" }',
  });
  return { agent, csi, samples: [] };
}

const VALUES = WORKLOADS.map(
  (workload): ComparedValue<Side['samples']> => ({
    name: workload.name,
    valueOf: (samples) => median(samples.filter((sample) => sample.workload === workload).map(({ ms }) => ms)),
    text: (ms) => `${ms.toFixed(0)} ms`,
    ratio: ['≤', 1],
  }),
);

const METHOD = `From registering a job until its \`exec\` tasks have written to all volumes, on one node; median of ${ROUNDS} rounds.
The test plugin runs in a container. It attaches, stages and publishes with bind mounts, and so takes far less time than a storage system.`;

export async function run(): Promise<string> {
  const engine = await ContainerEngine.start();
  if (typeof engine === 'string') return `Not measured: no container engine (${engine}).`;
  const sides: Side[] = [];
  try {
    sides.push(await startSide('Steppe', engine));
    if (hasNomad) sides.push(await startSide('Nomad', engine));
    for (const side of sides) {
      const { csi, agent } = side;
      await agent.api.put('/v1/jobs', { Job: csi.pluginJob({ image: engine.image }) });
      await csi.waitForPlugin(agent.api, 1);
      for (const [at, id] of volumeIds(MAX_VOLUMES).entries()) await csi.createVolume(agent.api, id, { Name: `${at}` });
      await measure(side, 'warm-up', WARM_UP);
    }
    for (const [at, workload] of WORKLOADS.entries()) {
      for (let round = 0; round < ROUNDS; round += 1) {
        for (const side of sides)
          side.samples.push({ workload, ms: await measure(side, `job-${at}-${round}`, workload) });
      }
    }
    const table = comparisonTable(VALUES, sides[0]?.samples ?? [], sides[1]?.samples);
    return [table, METHOD, ...(hasNomad ? [] : [NO_NOMAD])].join('\n\n');
  } finally {
    await Promise.all(sides.map(({ agent }) => agent.stop()));
    await engine.stop();
  }
}
