// Measures DNS queries per second of an agent's CPU time, compared with Consul, for services of 1 to 5,000 instances.
import { Cluster, instancesJob, loopbackAddresses } from '@steppe/test/kit';
import { ConsulServer, eventually, hasConsul } from '@steppe/testing';
import { cpuUs } from './cpu-time.js';
import { askRepeatedly, type DnsQuery } from './dns-load.js';
import { budgetCell, median, table } from './statistics.js';

const SIZES = [1, 50, 500, 5_000];
const KINDS = [
  { type: 'A', transport: 'UDP' },
  { type: 'SRV', transport: 'EDNS' },
  { type: 'SRV', transport: 'TCP' },
] as const;
const CLIENTS = 8;
/** V8 optimizes code only after thousands of calls. */
const WARM_UP_QUERIES = 15_000;
const WARM_UP_MS = 250;
const ROUNDS = 4;
const ROUND_MS = 250;
const SERVICES_PER_GROUP = 500;
const OPERATIONS_PER_TRANSACTION = 64;

interface Server {
  readonly host: string;
  readonly pid: number;
}

async function startSteppe(cluster: Cluster): Promise<Server> {
  const agent = cluster.add({ isDev: true, config: 'client { cpu_total_compute = 1000 }', runner: [process.execPath] });
  await agent.start({ config: `dns { enabled = true address = "${agent.host}" serve_tasks = false }` });
  await agent.waitForNodes(1);
  for (const size of SIZES) {
    const addresses = loopbackAddresses(size);
    for (let at = 0; at < size; at += SERVICES_PER_GROUP) {
      await agent.put('/v1/jobs', {
        Job: instancesJob(`web-${size}-${at}`, `web-${size}`, addresses.slice(at, at + SERVICES_PER_GROUP)),
      });
    }
    await eventually(async () => {
      const { length } = await agent.json<unknown[]>(`/v1/service/web-${size}?healthy=true`);
      if (length < size) throw new Error(`${length} of ${size} instances are registered`);
    });
  }
  return agent;
}

async function startConsul(cluster: Cluster): Promise<ConsulServer> {
  const consul = new ConsulServer({ dns: true });
  cluster.onStop(() => consul.stop());
  await consul.restart();
  // Consul would remove unknown services from its own node.
  await consul.request('PUT', 'catalog/register', { Node: 'other', Address: '127.0.0.1' });
  const operations = SIZES.flatMap((size) =>
    loopbackAddresses(size).map((Address, n) => ({
      Service: {
        Verb: 'set',
        Node: 'other',
        Service: { ID: `${size}-${n}`, Service: `web-${size}`, Address, Port: 20_000 + n },
      },
    })),
  );
  while (operations.length > 0) await consul.request('PUT', 'txn', operations.splice(0, OPERATIONS_PER_TRANSACTION));
  return consul;
}

const load = async (host: string, query: DnsQuery, durationMs: number): Promise<readonly number[]> =>
  (await Promise.all(Array.from({ length: CLIENTS }, () => askRepeatedly(host, query, durationMs)))).flat();

async function warmUp({ host }: Server): Promise<void> {
  for (const kind of KINDS) {
    let count = 0;
    while (count < WARM_UP_QUERIES) count += (await load(host, { service: 'web-1', ...kind }, WARM_UP_MS)).length;
  }
}

interface Sample {
  readonly rate: number;
  readonly answers: number;
}

/** The servers take turns, so that other load on the machine affects both alike. */
async function compare(steppe: Server, consul: Server, query: DnsQuery): Promise<readonly [Sample, Sample]> {
  for (const { host } of [steppe, consul]) await load(host, query, WARM_UP_MS);
  const [ourStartUs, theirStartUs] = [cpuUs(steppe.pid), cpuUs(consul.pid)];
  let ours: readonly number[] = [];
  let theirs: readonly number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    ours = ours.concat(await load(steppe.host, query, ROUND_MS));
    theirs = theirs.concat(await load(consul.host, query, ROUND_MS));
  }
  return [sampleOf(ours, cpuUs(steppe.pid) - ourStartUs), sampleOf(theirs, cpuUs(consul.pid) - theirStartUs)];
}

const sampleOf = (answers: readonly number[], usedUs: number): Sample => ({
  rate: (answers.length * 1e6) / usedUs,
  answers: median(answers),
});

export async function run(): Promise<string> {
  if (!hasConsul) return 'Not measured, because `consul` is not on `PATH`.';
  const cluster = new Cluster();
  try {
    const steppe = await startSteppe(cluster);
    const consul = await startConsul(cluster);
    for (const server of [steppe, consul]) await warmUp(server);
    const workloads = [...SIZES.flatMap((size) => KINDS.map((kind) => ({ size, ...kind }))), { size: 0, ...KINDS[0] }];
    const rows: string[][] = [];
    for (const { size, type, transport } of workloads) {
      const query = { service: `web-${size}`, type, transport };
      const [ours, theirs] = await compare(steppe, consul, query);
      if (size > 0 && Math.min(ours.answers, theirs.answers) === 0) throw new Error(`${query.service} was not found`);
      rows.push([
        `${size === 0 ? 'unknown service' : `service of ${size}`}, ${type}, ${transport}`,
        ours.rate.toFixed(0),
        theirs.rate.toFixed(0),
        (ours.rate / theirs.rate).toFixed(2),
        budgetCell('≥ 1.00', ours.rate >= theirs.rate),
        `${ours.answers}; ${theirs.answers}`,
      ]);
    }
    const { Config } = await consul.request<{ Config: { Version: string } }>('GET', 'agent/self');
    const head = ['queries per second of CPU', 'Steppe', 'Consul', 'ratio', 'budget', 'answers in a reply of each'];
    return `${table(head, rows)}\n\n${CLIENTS} clients ask development agents. EDNS is UDP with 8,192 bytes, and TCP has a connection for each query. Consul ${Config.Version} runs with \`use_cache\`.`;
  } finally {
    await cluster.stop();
  }
}
