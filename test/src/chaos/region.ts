import { ownLoopbackHost, removeDirectory } from '@steppe/testing';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { mountDisk } from '../kit/sick-mounts.js';
import type { RegionStorage } from './region-storage.js';

const SIZE = 3;
/** Short intervals, so that lost nodes are detected within seconds. */
const HEARTBEATS = 'min_heartbeat_ttl = "2s" heartbeat_grace = "2s" failover_heartbeat_ttl = "10s"';
const PATIENT_HEARTBEATS = 'min_heartbeat_ttl = "2s" heartbeat_grace = "5m"';
const WORKER_DISK_MB = 160;

/** All workers share one machine, so each has its own ports. */
const workerSettings = (n: number): string => `
  client {
    network_interface = "lo"
    gc_interval       = "0s"
    min_dynamic_port  = ${20_000 + n * 1_000}
    max_dynamic_port  = ${20_999 + n * 1_000}
    options { "driver.allowlist" = "raw_exec" }
  }
  plugin "raw_exec" { config { enabled = true } }`;

/** An agent that is restarted with its previous data. */
export interface Member {
  readonly name: string;
  readonly kind: 'server' | 'worker';
  readonly host: string;
  readonly dataDirectory: string;
  /** Further HCL for the next start. */
  config: string;
  /** `undefined` while the agent is stopped. */
  agent: BuiltAgent | undefined;
}

/** Three servers and three workers, all as real processes with their own data directories. */
export class ChaosRegion {
  readonly storage: RegionStorage;
  readonly members: Member[] = [];
  /** Unexpected exits. */
  readonly crashes: string[] = [];
  /** Whether each agent has its own small disk, which can be filled and stalled; requires root and permission to mount. */
  hasOwnDisks = true;
  readonly #heartbeats: string;
  readonly #cluster = new Cluster();
  /** All agents that were ever started. */
  readonly #started: BuiltAgent[] = [];
  /** Members that are starting. */
  readonly #launches = new Map<Member, Promise<void>>();

  /** @param options - `isPatient`: whether nodes stay up however busy the machine is */
  constructor(storage: RegionStorage, { isPatient = false }: { readonly isPatient?: boolean } = {}) {
    this.#heartbeats = isPatient ? PATIENT_HEARTBEATS : HEARTBEATS;
    this.storage = storage;
  }

  /** The directory with the data of all agents. */
  get directory(): string {
    return this.#cluster.directory;
  }

  get servers(): readonly Member[] {
    return this.members.filter(({ kind }) => kind === 'server');
  }

  /** URLs of the servers that are up. */
  get urls(): readonly string[] {
    return this.servers.flatMap(({ agent }) => agent?.url ?? []);
  }

  get workers(): readonly Member[] {
    return this.members.filter(({ kind }) => kind === 'worker');
  }

  /** What an agent has logged since the beginning, its restarts included. */
  logOf({ name }: Member): string {
    return this.#started
      .filter((agent) => agent.name === name)
      .map(({ program }) => program.output)
      .join('\n');
  }

  async start(): Promise<void> {
    await this.storage.start();
    for (const kind of ['server', 'worker'] as const) {
      const hosts = Array.from({ length: SIZE }, () => ownLoopbackHost());
      const diskMb = kind === 'server' ? this.storage.diskMb : WORKER_DISK_MB;
      const members = hosts.map((host, i): Member => {
        const name = `${kind}-${i}`;
        const dataDirectory = join(this.directory, name);
        mkdirSync(dataDirectory);
        this.hasOwnDisks &&= mountDisk(dataDirectory, diskMb);
        return { name, kind, host, dataDirectory, config: '', agent: undefined };
      });
      this.members.push(...members);
      await Promise.all(members.map((member) => this.launch(member)));
    }
  }

  /** Starts or restarts a member, unless it is running. */
  async launch(member: Member): Promise<void> {
    if (member.agent !== undefined) return;
    const launch = this.#launches.get(member) ?? this.#launch(member);
    this.#launches.set(member, launch);
    try {
      await launch;
    } finally {
      this.#launches.delete(member);
    }
  }

  async kill(member: Member): Promise<void> {
    const { agent } = member;
    member.agent = undefined;
    if (agent !== undefined) await agent.stop('SIGKILL');
  }

  async stop(): Promise<void> {
    for (const member of this.members) member.agent = undefined;
    await this.#cluster.stop();
    await this.storage.stop();
    removeDirectory(this.directory);
  }

  async #launch(member: Member): Promise<void> {
    const { name, host, kind } = member;
    const seeds = this.servers.map((server) => server.host);
    let agent: BuiltAgent;
    if (kind === 'server') {
      const { server, config = '' } = await this.storage.settings(member);
      const settings = { name, host, seeds, region: 'one', server: `${this.#heartbeats} ${server}`, config };
      agent = await this.#cluster.addServer(settings).start({ config: member.config });
    } else
      agent = await this.#cluster
        .addWorker({ name, host, servers: seeds, config: workerSettings(this.workers.indexOf(member)) })
        .start();
    member.agent = agent;
    this.#started.push(agent);
    void this.#noteCrash(member, agent);
  }

  async #noteCrash(member: Member, agent: BuiltAgent): Promise<void> {
    const code = await agent.program.exit;
    if (member.agent !== agent) return;
    member.agent = undefined;
    this.crashes.push(`${member.name} ended with ${code}: ${agent.program.output.slice(-2_000)}`);
  }
}
