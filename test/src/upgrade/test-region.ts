import { eventually, Program } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { killTasksIn } from '../e2e/kill-tasks.js';
import { must } from '../e2e/token-requests.js';
import { programOf } from './releases.js';

export const MANAGEMENT_TOKEN = '0a0a0a0a-0000-4000-8000-000000000001';
const CLUSTER_KEY = Buffer.alloc(32, 7).toString('base64');
/** Stored data grows older than the default thresholds of garbage collection. */
const KEEP_EVERYTHING = ['job', 'eval', 'batch_eval', 'deployment', 'node']
  .map((kind) => `${kind}_gc_threshold = "876000h"`)
  .join('\n');
const PATIENCE_MS = 120_000;

export interface AgentPlan {
  readonly name: string;
  readonly host: string;
  /** Content of the `server` block; absent for a client agent. */
  readonly server?: string;
  /** Content of the `client` block; absent for a server without a node. */
  readonly client?: string;
}

/** Agents with ACLs whose configuration is valid in every release, so that any build can run on their data. */
export class TestRegion {
  readonly directory: string;
  readonly programs = new Map<string, Program>();
  /** The agent that gets requests. */
  url: string;

  constructor(directory: string, host: string) {
    this.directory = directory;
    this.url = `http://${host}:4646`;
  }

  async start(checkout: string, plan: AgentPlan): Promise<Program> {
    const config = `-config=${this.write(`${plan.name}.hcl`, this.#configuration(plan))}`;
    const program =
      plan.server === undefined
        ? programOf(checkout, 'worker', [config])
        : programOf(checkout, 'server', ['agent', config]);
    this.programs.set(plan.name, program);
    await program.waitFor('agent started!');
    return program;
  }

  /** Starts an etcd that is not managed by the servers. */
  startEtcd(host: string): void {
    const [clients, peers] = [`http://${host}:2379`, `http://${host}:2380`];
    const flags = [
      `--data-dir=${join(this.directory, 'etcd')}`,
      `--listen-client-urls=${clients}`,
      `--advertise-client-urls=${clients}`,
      `--listen-peer-urls=${peers}`,
      `--initial-advertise-peer-urls=${peers}`,
      `--initial-cluster=default=${peers}`,
    ];
    this.programs.set('etcd', new Program('etcd', flags, { runner: [] }));
  }

  async stop(name: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const program = this.programs.get(name);
    this.programs.delete(name);
    program?.kill(signal);
    await program?.exit;
  }

  /** Stops all programs, etcd last, and kills the tasks. */
  async stopAll(signal: NodeJS.Signals): Promise<void> {
    const agents = [...this.programs.keys()].filter((name) => name !== 'etcd');
    await Promise.all(agents.map((name) => this.stop(name, signal)));
    await this.stop('etcd', signal);
    killTasksIn(this.directory);
  }

  /** @returns the path of the file */
  write(name: string, text: string): string {
    const path = join(this.directory, name);
    writeFileSync(path, text);
    return path;
  }

  get<T>(path: string): Promise<T> {
    return must<T>(this, path, { token: MANAGEMENT_TOKEN });
  }

  put<T>(path: string, body: object = {}): Promise<T> {
    return must<T>(this, path, { token: MANAGEMENT_TOKEN, method: 'PUT', body });
  }

  /** Runs a command of a build. @throws an `Error` unless it exits with one of the codes */
  async cli(checkout: string, args: readonly string[], codes: readonly number[] = [0]): Promise<string> {
    const program = programOf(checkout, 'server', args, { NOMAD_ADDR: this.url, NOMAD_TOKEN: MANAGEMENT_TOKEN });
    const code = await program.exit;
    if (code === undefined || !codes.includes(code)) throw new Error(`${args.join(' ')}: ${code}\n${program.output}`);
    return program.output;
  }

  /** Repeats a request until its reply is accepted. */
  until<T>(path: string, isDone: (reply: T) => boolean): Promise<T> {
    return eventually(PATIENCE_MS, async () => {
      const reply = await this.get<T>(path);
      if (!isDone(reply)) throw new Error(`${path} is still ${JSON.stringify(reply)}`);
      return reply;
    });
  }

  /** Waits until a job has exactly this many allocations with a status. */
  async allocations(job: string, status: string, count: number): Promise<readonly AllocationStub[]> {
    const matching = (all: readonly AllocationStub[]) => all.filter(({ ClientStatus }) => ClientStatus === status);
    const path = `/v1/job/${job}/allocations`;
    return matching(await this.until<readonly AllocationStub[]>(path, (all) => matching(all).length === count));
  }

  /** Waits until the schedulers have nothing left to do. */
  async settle(): Promise<void> {
    await this.until<readonly { Status: string }[]>('/v1/evaluations', (all) =>
      all.every(({ Status }) => Status !== 'pending'),
    );
  }

  async bootstrap(): Promise<void> {
    const body = { BootstrapSecret: MANAGEMENT_TOKEN };
    await eventually(PATIENCE_MS, () => must(this, '/v1/acl/bootstrap', { method: 'PUT', body }));
  }

  #configuration({ name, host, server, client }: AgentPlan): string {
    const node = `client {
        enabled = true
        network_interface = "lo"
        cpu_total_compute = 4000
        gc_disk_usage_threshold = 100
        gc_inode_usage_threshold = 100
        ${client}
      }
      plugin "raw_exec" { config { enabled = true } }`;
    return `name = "${name}"
      bind_addr = "${host}"
      advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
      data_dir = "${join(this.directory, name)}"
      acl { enabled = true }
      log_ring { enabled = true max_age = "876000h" }
      server {
        encrypt = "${CLUSTER_KEY}"
        ${server === undefined ? '' : `enabled = true\n${KEEP_EVERYTHING}\n${server}`}
      }
      ${client === undefined ? '' : node}`;
  }
}

export interface AllocationStub {
  readonly ID: string;
  readonly JobID: string;
  readonly NodeID: string;
  readonly EvalID: string;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Restarts: number; readonly StartedAt: string }>> | null;
}
