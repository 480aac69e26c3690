import { killProcessesIn, ownLoopbackHost, removeDirectory } from '@steppe/testing';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { copyDisk, cutDisk, mountDisk, removeDisk, replaceDisk } from '../kit/sick-mounts.js';
import { Machine, prepareMachines } from './machine.js';
import type { RegionStorage } from './region-storage.js';

const WORKERS = 3;
/** Lost nodes are detected within seconds. A mere restart must fit into the grace, because no disk migrates from a lost node. */
const HEARTBEATS = 'min_heartbeat_ttl = "2s" heartbeat_grace = "6s" failover_heartbeat_ttl = "10s"';
const PATIENT_HEARTBEATS = 'min_heartbeat_ttl = "2s" heartbeat_grace = "5m"';
const WORKER_DISK_MB = 400;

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
  /** `undefined` if the agent has the boot ID and the clock of the real machine. */
  readonly machine: Machine | undefined;
  /** Further HCL for the next start. */
  config: string;
  /** `undefined` while the agent is stopped. */
  agent: BuiltAgent | undefined;
}

/** The servers of a storage and three workers, all as real processes with their own data directories. */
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
  #removeMachines: (() => void) | undefined;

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

  /** Whether machines can lose power, be cloned, and have wrong clocks. */
  get hasMachines(): boolean {
    return this.hasOwnDisks && this.#removeMachines !== undefined;
  }

  /** What each agent has logged since the beginning, its restarts included, by name. */
  get logs(): ReadonlyMap<string, string> {
    const logs = new Map<string, string>();
    for (const { name, program } of this.#started) logs.set(name, `${logs.get(name) ?? ''}${program.output}\n`);
    return logs;
  }

  async start({ withMachines }: { readonly withMachines: boolean }): Promise<void> {
    if (withMachines) this.#removeMachines = prepareMachines(this.directory);
    await this.storage.start();
    for (const kind of ['server', 'worker'] as const) {
      const hosts = Array.from({ length: kind === 'server' ? this.storage.servers : WORKERS }, () => ownLoopbackHost());
      const diskMb = kind === 'server' ? this.storage.diskMb : WORKER_DISK_MB;
      const members = hosts.map((host, i): Member => {
        const name = `${kind}-${i}`;
        const dataDirectory = join(this.directory, name);
        mkdirSync(dataDirectory);
        this.hasOwnDisks &&= mountDisk(dataDirectory, diskMb);
        const machine = this.hasMachines ? new Machine(dataDirectory) : undefined;
        return { name, kind, host, dataDirectory, machine, config: '', agent: undefined };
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

  /** Ends all processes of these machines, and loses what they have not flushed. */
  async cutPower(members: readonly Member[]): Promise<void> {
    // The agents end first, so that none reports a failing disk.
    const ended = members.map((member) => this.kill(member));
    for (const { dataDirectory } of members) cutDisk(dataDirectory);
    for (const { dataDirectory } of members) killProcessesIn(dataDirectory);
    await Promise.all(ended);
    for (const { dataDirectory, machine } of members) {
      replaceDisk(dataDirectory);
      machine?.reboot();
    }
  }

  /** Boots a copy of a running machine at another address, and destroys it after the action. */
  async withClone(original: Member, action: (copy: BuiltAgent) => Promise<void>): Promise<void> {
    const name = `copy-${this.#started.length}-of-${original.name}`;
    const dataDirectory = join(this.directory, name);
    replaceDisk(dataDirectory, copyDisk(original.dataDirectory));
    const copy = await this.#add({ ...original, name, dataDirectory, host: ownLoopbackHost() });
    this.#started.push(copy);
    try {
      const runner = new Machine(dataDirectory).cloneRunner(original.dataDirectory);
      await copy.start({ runner, flags: [`-node=${original.name}`, `-data-dir=${original.dataDirectory}`] });
      await action(copy);
    } finally {
      await copy.powerOff();
      removeDisk(dataDirectory);
    }
  }

  async stop(): Promise<void> {
    for (const member of this.members) member.agent = undefined;
    await this.#cluster.stop();
    await this.storage.stop();
    this.#removeMachines?.();
    removeDirectory(this.directory);
  }

  async #launch(member: Member): Promise<void> {
    const { config, machine } = member;
    const agent = await (await this.#add(member)).start({ config, ...(machine && { runner: machine.runner }) });
    member.agent = agent;
    this.#started.push(agent);
    void this.#noteCrash(member, agent);
  }

  async #add(member: Member): Promise<BuiltAgent> {
    const { name, host, kind } = member;
    const seeds = this.servers.map((server) => server.host);
    if (kind === 'worker')
      return this.#cluster.addWorker({
        name,
        host,
        servers: seeds,
        config: workerSettings(this.workers.indexOf(member)),
      });
    const { server, config = '' } = await this.storage.settings(member);
    return this.#cluster.addServer({
      name,
      host,
      seeds,
      region: 'one',
      server: `${this.#heartbeats} ${server}`,
      config,
    });
  }

  async #noteCrash(member: Member, agent: BuiltAgent): Promise<void> {
    const code = await agent.program.exit;
    if (member.agent !== agent) return;
    member.agent = undefined;
    this.crashes.push(`${member.name} ended with ${code}: ${agent.program.output.slice(-2_000)}`);
  }
}
