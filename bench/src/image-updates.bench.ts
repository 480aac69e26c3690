// Measures how long a service with one instance is down while an update replaces its image: Steppe, and Nomad if it is installed,
// in turn on one engine. A client requests the service all the time, so the times do not depend on what the agents report.
import { ContainerEngine, eventually, ImageRegistry, ownLoopbackHost } from '@steppe/testing';
import { setTimeout as pause } from 'node:timers/promises';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { median } from './statistics.js';

interface Update {
  readonly pullSeconds: number;
  readonly rounds: number;
}

const UPDATES: readonly Update[] = [
  { pullSeconds: 2, rounds: 3 },
  { pullSeconds: 20, rounds: 1 },
];
const PORT = 18_080;
const BYTES_PER_SECOND = 2 ** 20;
const REQUEST_INTERVAL_MS = 10;
const WITHIN_MS = 120_000;

interface Outage {
  /** From the last answer of the old version until the first answer of the new one. */
  readonly downMs: number;
  /** From the registration of the job until the first answer of the new version. */
  readonly totalMs: number;
}

type Timings = ReadonlyMap<Update, Outage[]>;

interface Subject {
  readonly product: Product;
  readonly agent: ComparedAgent;
  /** Where its service listens. */
  readonly host: string;
  readonly timings: Timings;
}

async function register({ agent, host }: Subject, image: string): Promise<void> {
  const task = {
    Name: 'main',
    Driver: 'docker',
    Config: { image, network_mode: 'host', command: 'httpd', args: ['-f', '-p', `${host}:${PORT}`, '-h', '/'] },
    // As process 1, httpd ignores SIGTERM.
    KillSignal: 'SIGKILL',
    Resources: { CPU: 10, MemoryMB: 16 },
  };
  const group = {
    Name: 'main',
    Networks: [{ ReservedPorts: [{ Label: 'http', Value: PORT }] }],
    Update: { MinHealthyTime: 1e8 },
    Tasks: [task],
  };
  const job = { ID: 'web', Name: 'web', Datacenters: ['*'], TaskGroups: [group] };
  const reply = await fetch(`${agent.url}/v1/jobs`, { method: 'PUT', body: JSON.stringify({ Job: job }) });
  if (reply.status !== 200) throw new Error(await reply.text());
}

/** The version that the service answers with; `undefined` while it is down. */
const versionAt = (host: string): Promise<string | undefined> =>
  fetch(`http://${host}:${PORT}/version`, { signal: AbortSignal.timeout(1_000) })
    .then((reply) => (reply.ok ? reply.text() : undefined))
    .catch(() => undefined);

/** Deploys an image with a layer that the engine has never seen. */
async function deploy(subject: Subject, registry: ImageRegistry, name: string, pullSeconds: number): Promise<Outage> {
  const tag = `${subject.product.toLowerCase()}-${name}`;
  const pace = (): Promise<void> => pause((1_000 * pullSeconds) / ImageRegistry.PARTS);
  const image = registry.publish(tag, { bytes: pullSeconds * BYTES_PER_SECOND, pace });
  const begunMs = performance.now();
  let answeredMs = begunMs;
  await register(subject, image);
  for (let version = await versionAt(subject.host); version !== tag; version = await versionAt(subject.host)) {
    if (version !== undefined) answeredMs = performance.now();
    if (performance.now() - begunMs > WITHIN_MS) throw new Error(`${tag} does not answer`);
    await pause(REQUEST_INTERVAL_MS);
  }
  const nowMs = performance.now();
  await eventually(WITHIN_MS, async () => {
    const { Status } = (await (await fetch(`${subject.agent.url}/v1/job/web/deployment`)).json()) as { Status: string };
    if (Status !== 'successful') throw new Error(`the deployment of ${tag} is ${Status}`);
  });
  return { downMs: nowMs - answeredMs, totalMs: nowMs - begunMs };
}

async function measure({ directory, endpoint }: ContainerEngine, registry: ImageRegistry): Promise<readonly Timings[]> {
  const subjects: Subject[] = [];
  const driverConfig = `endpoint = "${endpoint}"\n gc {\n image = false\n }`;
  try {
    for (const product of hasNomad ? (['Steppe', 'Nomad'] as const) : (['Steppe'] as const)) {
      const agent = await startComparedAgent(product, { directory, driver: 'docker', driverConfig });
      const host = ownLoopbackHost();
      const subject: Subject = { product, agent, host, timings: new Map(UPDATES.map((update) => [update, []])) };
      subjects.push(subject);
      await deploy(subject, registry, 'first', 0);
    }
    for (const update of UPDATES) {
      const { pullSeconds, rounds } = update;
      // Alternates between the agents, so that other load on the machine affects them equally.
      for (let round = 0; round < rounds; round += 1) {
        for (const subject of subjects) {
          subject.timings.get(update)?.push(await deploy(subject, registry, `${pullSeconds}-${round}`, pullSeconds));
        }
      }
    }
    return subjects.map(({ timings }) => timings);
  } finally {
    await Promise.all(subjects.map(({ agent }) => agent.stop()));
  }
}

const inSeconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

const VALUES = UPDATES.flatMap((update): readonly ComparedValue<Timings>[] => {
  const medianOf = (what: keyof Outage) => (timings: Timings) =>
    median((timings.get(update) ?? []).map((outage) => outage[what]));
  const image = `an image that takes ${update.pullSeconds} s to pull`;
  return [
    { name: `downtime of an update to ${image}`, valueOf: medianOf('downMs'), text: inSeconds, ratio: ['≤', 0.5] },
    { name: `from registering the job until ${image} answers`, valueOf: medianOf('totalMs'), text: inSeconds },
  ];
});

const NOTE =
  'The service has one instance with a static port, and the registry sends 1 MiB per second. Downtime is the time from the ' +
  'last answer of the old version to the first of the new one: the median of three updates for the smaller image, and one ' +
  'update for the larger.';

export async function run(): Promise<string> {
  // Docker would have a network namespace of its own, in which the service cannot be reached.
  const engine = await ContainerEngine.start({ kind: 'podman' });
  if (typeof engine === 'string') return `Not measured: no container engine (${engine}).`;
  const registry = await ImageRegistry.start(engine);
  try {
    const [ours = new Map(), theirs] = await measure(engine, registry);
    return `${comparisonTable(VALUES, ours, theirs)}\n\n${NOTE}${hasNomad ? '' : ` ${NO_NOMAD}`}`;
  } finally {
    await registry.stop();
    await engine.stop();
  }
}
