import { mapLimit } from '@steppe/runtime/internal';
import { CLIENT_KEY, CLUSTER_KEY, steppePath, type BuiltAgent, type Cluster } from '@steppe/test/kit';
import { eventually, programOnPath, removeDirectory } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, statSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import { comparedConfiguration } from '../compared-agents.js';
import { Fleet } from '../fleet/fleet.js';
import { NomadFleet } from '../fleet/nomad-fleet.js';
import { call, type CallOptions, type Outcome } from '../http-call.js';
import { jobOf, SMALL_JOB } from '../job-registrar.js';
import { createComparedCluster, type Product } from '../products.js';

/** What the small region has. The large one has a hundred times as much of each. */
export const SMALL = { nodes: 5, jobs: 20, allocations: 50, variables: 50, others: 10, files: 100, megabytes: 0.5 };
const WRITERS = 16;
const WITHIN_MS = 300_000;
const COMMAND_WITHIN_MS = 60_000;
const DATACENTER = 'real';

/** The IDs of one object of each kind. */
export type Samples = Readonly<
  Record<
    'alloc' | 'farAlloc' | 'node' | 'evaluation' | 'deployment' | 'accessor' | 'role' | 'scaling' | 'server',
    string
  >
>;

/** A region of either product with ACLs and HTTPS: an agent with both roles, a client agent, and simulated nodes. */
export class WideRegion {
  readonly product: Product;
  readonly #cluster: Cluster;
  readonly #server: BuiltAgent;
  readonly #client: BuiltAgent;
  readonly #agent: Agent;
  readonly #main: string;
  #fleet: Fleet | NomadFleet | undefined;
  #scale = 0;

  /** @param main - `main.mjs` of another build of Steppe */
  constructor(product: Product, main: string = steppePath) {
    this.product = product;
    this.#main = main;
    const cluster = createComparedCluster(product, { isSecure: true, hasFleet: true, main });
    const isSteppe = product === 'Steppe';
    const configOf = (name: string, server?: string): string => `datacenter = "${DATACENTER}"
      enable_debug = true
      telemetry { prometheus_metrics = true }
      limits { rpc_max_conns_per_client = 0 }
      ${comparedConfiguration({
        driver: 'raw_exec',
        driverConfig: 'enabled = true',
        otherDrivers: isSteppe ? ['node'] : [],
        client: `cpu_total_compute = 4000\n${isSteppe && server !== undefined ? `key = "${CLIENT_KEY}"` : ''}`,
        node: { name, allocations: join(cluster.directory, `${name}-alloc`), ...(server !== undefined && { server }) },
      })}`;
    this.#cluster = cluster;
    this.#server = cluster.add({ name: 'near', config: `${configOf('near')}\nserver { encrypt = "${CLUSTER_KEY}" }` });
    this.#client = cluster.add({ name: 'far', config: configOf('far', this.#server.host) });
    this.#agent = new Agent({ keepAlive: true, ca: this.#server.ca });
  }

  /** Commands run here. */
  get directory(): string {
    return this.#cluster.directory;
  }

  get environment(): Readonly<Record<string, string>> {
    const { url, token } = this.#server;
    const NOMAD_CACERT = join(this.directory, 'nomad-agent-ca.pem');
    return { PATH: process.env['PATH'] ?? '', HOME: this.directory, NOMAD_ADDR: url, NOMAD_TOKEN: token, NOMAD_CACERT };
  }

  async start(): Promise<void> {
    await (await this.#server.start()).bootstrapAcl();
    await this.#client.start();
    await this.#server.waitForNodes(2);
    const { host } = this.#server;
    const fleet =
      this.product === 'Nomad' ? new NomadFleet([host]) : new Fleet({ seeds: [`${host}:4647`], clientKey: CLIENT_KEY });
    this.#cluster.onStop(() => fleet.stop());
    this.#fleet = fleet;
    await this.#server.put('/v1/operator/scheduler/configuration', { SchedulerAlgorithm: 'spread' });
  }

  async stop(): Promise<void> {
    this.#agent.destroy();
    await this.#cluster.stop();
    removeDirectory(this.directory);
  }

  write(name: string, text: string): void {
    this.#cluster.write(name, text);
  }

  request(path: string, options: CallOptions = {}): Promise<Outcome> {
    const { url, token } = this.#server;
    return call(url + path, { token, agent: this.#agent, withinMs: COMMAND_WITHIN_MS, reading: 'drop', ...options });
  }

  /** Runs a command as a user does, with its output in a file. The status is 200 if it has succeeded. */
  async run(words: readonly string[]): Promise<Outcome> {
    const output = openSync(join(this.directory, 'output'), 'w');
    const program = this.product === 'Steppe' ? this.#main : (programOnPath('nomad') ?? 'nomad');
    const begunMs = performance.now();
    const child = spawn(program, words, {
      cwd: this.directory,
      env: this.environment,
      stdio: ['ignore', output, 'pipe'],
      timeout: COMMAND_WITHIN_MS,
    });
    const complaints = child.stderr?.toArray();
    const [code] = (await once(child, 'close')) as [number | null];
    const ms = performance.now() - begunMs;
    closeSync(output);
    const text = `exit code ${code} ${((await complaints) ?? []).join('')}`;
    // `job plan` exits with 1 if there are changes, and `doctor` with 1 or 2 if it has findings.
    const hasResult = code !== null && statSync(join(this.directory, 'output')).size > 0 && code <= 2;
    return { status: code === 0 || (hasResult && /^(job plan|doctor)/.test(words.join(' '))) ? 200 : 0, text, ms };
  }

  /** Adds objects until the region is this many times as large as the small one. */
  async growTo(scale: number): Promise<Samples> {
    const add = async (each: number, write: (number: number) => Promise<unknown>): Promise<unknown> => {
      const numbers = Array.from({ length: each * (scale - this.#scale) }, (_, n) => each * this.#scale + n);
      return mapLimit(numbers, WRITERS, write);
    };
    await this.#fleet?.growTo(SMALL.nodes * scale);
    await add(SMALL.others, (n) => this.#addOthers(`other-${n}`));
    await add(SMALL.variables, (n) => this.#put(`/v1/var/app/${n}`, { Items: { url: `https://host-${n}.example` } }));
    const inFleet = (id: string, count: number): object => ({
      Job: { ...jobOf(id, { ...SMALL_JOB, type: 'service', count }), Datacenters: ['dc1'] },
    });
    await add(SMALL.jobs, (n) => this.#put('/v1/jobs', inFleet(`job-${n}`, 0)));
    // The job `wide` has a tenth of the allocations.
    const rest = SMALL.allocations * 0.9;
    for (let n = this.#scale; n < scale; n += 1) await this.#put('/v1/jobs', inFleet(`fleet-${n}`, rest));
    await this.#put('/v1/jobs', inFleet('wide', (SMALL.allocations - rest) * scale));
    this.#scale = scale;
    const samples = await this.#runSampleJob(scale);
    await eventually(WITHIN_MS, async () => {
      const { length } = await this.#server.json<readonly unknown[]>('/v1/evaluations?status=pending&per_page=1');
      if (length > 0) throw new Error('evaluations are pending');
    });
    if (this.#fleet instanceof Fleet) await this.#fleet.until(({ running }) => running >= SMALL.allocations * scale);
    return samples;
  }

  async #addOthers(Name: string): Promise<void> {
    await this.#put(`/v1/namespace/${Name}`, { Name });
    await this.#put(`/v1/node/pool/${Name}`, { Name });
    await this.#put(`/v1/acl/policy/${Name}`, { Name, Rules: `namespace "${Name}" { policy = "write" }` });
    await this.#put('/v1/acl/role', { Name, Policies: [{ Name }] });
    await this.#put('/v1/acl/token', { Name, Type: 'client', Policies: [Name] });
  }

  /** Runs the job `web` on both real nodes. Its task writes a log, the same as a file, and a directory of files. */
  async #runSampleJob(scale: number): Promise<Samples> {
    const source = join(this.directory, 'source.log');
    writeFileSync(source, createLog(SMALL.megabytes * scale));
    const script = `cat ${source}; cp ${source} local/file; mkdir local/many; cd local/many
      seq ${SMALL.files * scale} | xargs touch; touch ../done-${scale}; exec sleep 3600`;
    const task = {
      Name: 'main',
      Driver: 'raw_exec',
      Config: { command: '/bin/sh', args: ['-c', script] },
      LogConfig: { MaxFiles: 30, MaxFileSizeMB: 10 },
    };
    const group = {
      Name: 'main',
      Count: 2,
      EphemeralDisk: { SizeMB: 1_000 },
      Update: { MaxParallel: 2, MinHealthyTime: 1e6 },
      Scaling: { Min: 0, Max: 2 },
      Services: [{ Name: 'web', Provider: 'nomad' }],
      Tasks: [task],
    };
    const constraints = [{ Operand: 'distinct_hosts', RTarget: 'true' }];
    const Job = { ID: 'web', Datacenters: [DATACENTER], Constraints: constraints, TaskGroups: [group] };
    await this.#put('/v1/jobs', { Job, Submission: { Source: JSON.stringify({ Job }), Format: 'json' } });
    type Row = Readonly<Record<string, string>>;
    const first = async (path: string, test: (row: Row) => boolean = () => true): Promise<Row> =>
      (await this.#server.json<readonly Row[]>(path)).find(test) ?? {};
    const allocOn = (name: string): Promise<Row> =>
      eventually(WITHIN_MS, async () => {
        const alloc = await first('/v1/job/web/allocations', (row) => row['NodeName'] === name && isWanted(row));
        await this.#server.json(`/v1/client/fs/stat/${alloc['ID']}?path=main/local/done-${scale}`);
        return alloc;
      });
    const [near, far] = await Promise.all([allocOn('near'), allocOn('far')]);
    return {
      alloc: near['ID'] ?? '',
      farAlloc: far['ID'] ?? '',
      node: near['NodeID'] ?? '',
      evaluation: near['EvalID'] ?? '',
      deployment: (await first('/v1/job/web/deployments'))['ID'] ?? '',
      accessor: (await first('/v1/acl/tokens', (row) => row['Type'] === 'client'))['AccessorID'] ?? '',
      role: (await first('/v1/acl/roles'))['ID'] ?? '',
      scaling: (await first('/v1/scaling/policies'))['ID'] ?? '',
      server: 'near.global',
    };
  }

  async #put(path: string, body: object): Promise<void> {
    const { status, text } = await this.request(path, { body });
    if (status !== 200) throw new Error(`${this.product}, ${path}: ${status} ${text}`);
  }
}

const isWanted = (alloc: Readonly<Record<string, string>>): boolean => alloc['DesiredStatus'] === 'run';

/** Lines of about 100 bytes with random IDs, which compress as real logs do. */
function createLog(megabytes: number): Buffer {
  const lines = Array.from({ length: 10_000 }, (_, n) => {
    const id = createHash('md5').update(`${n}`).digest('hex');
    return `${new Date(1e12 + 37 * n).toISOString()} INFO GET /orders/${n % 977} 200 request=${id} ms=${n % 89}\n`;
  });
  return Buffer.alloc(megabytes * 1e6, lines.join(''));
}
