import { listProcesses, ownLoopbackHost, signalAll, TcpProxy, type SeededRandom } from '@steppe/testing';
import { readdirSync, rmSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { get, getJson } from '../kit/requests.js';
import { cutOff, type Fault } from './faults.js';
import type { ChaosRegion, Member } from './region.js';
import type { RegionStorage } from './region-storage.js';

/** Where other servers connect: RPC, and the keeper of the etcd member. */
const PORTS = [4_647, 4_649];
const START_PAUSE_MS = 3_000;

type Part = 'keeper' | 'etcd';

/** etcd members that the servers run themselves. The servers reach each other through proxies. */
export class OwnMembers implements RegionStorage {
  readonly servers = 3;
  readonly database = /\/member\/snap\/db$/;
  /** etcd reserves 64 MB for each file of its log. */
  readonly diskMb = 1_024;
  readonly #random: SeededRandom;
  /** Whether every server has the data, so that one of them may lose it. */
  #isWhole = true;
  /** By server name. */
  readonly #connections = new Map<string, { readonly host: string; readonly proxies: readonly TcpProxy[] }>();

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  async start(): Promise<void> {
    // The servers start it.
  }

  async settings(server: Member): Promise<{ readonly server: string; readonly config: string }> {
    const { host } = this.#connections.get(server.name) ?? (await this.#connect(server));
    return {
      server: 'bootstrap_expect = 3',
      // Busy machines answer late.
      config: `addresses { rpc = "${host}" }
        autopilot { server_stabilization_time = "1s" last_contact_threshold = "2s" }`,
    };
  }

  faults(region: ChaosRegion, server: Member): readonly (() => Promise<Fault>)[] {
    const proxies = this.#connections.get(server.name)?.proxies ?? [];
    return [
      async () => cutOff(server, proxies, 'held'),
      async () => cutOff(server, proxies, 'closed'),
      ...(['keeper', 'etcd'] as const).flatMap((part) => [
        async () => killed(server, part),
        async () => paused(server, part),
      ]),
      () => withoutPower(region, [server]),
      () => this.#allWithoutPower(region),
      ...(this.#isWhole ? [() => this.#replaced(region, server)] : []),
    ];
  }

  async wipe(region: ChaosRegion): Promise<void> {
    await withoutPower(region, region.servers);
    for (const server of region.servers) deleteData(server);
  }

  async expectWhole(region: ChaosRegion): Promise<void> {
    const names = region.servers.map(({ name }) => `${name}.one`);
    for (const { name, agent, dataDirectory } of region.servers) {
      const { Servers } = await getJson<{ readonly Servers: readonly Peer[] }>(
        `${agent?.url}/v1/operator/raft/configuration`,
      );
      const voters = new Set(Servers.filter(({ Voter }) => Voter).map(({ Node }) => Node));
      if (Servers.length !== names.length || names.some((each) => !voters.has(each))) {
        throw new Error(`${name} knows only the members ${[...voters].join(', ')}`);
      }
      for (const part of ['keeper', 'etcd'] as const) {
        const count = pidsOf(dataDirectory, part).length;
        if (count !== 1) throw new Error(`${name} has ${count} processes of its ${part}`);
      }
      // The leader's view below is up to two seconds old.
      await getJson(`${agent?.url}/v1/agent/health`);
    }
    // The status is 429 while a server is unhealthy.
    const { text } = await get(`${region.servers[0]?.agent?.url}/v1/operator/autopilot/health`);
    const { Servers } = JSON.parse(text) as { readonly Servers: readonly Health[] };
    const healthy = new Set(Servers.filter(({ Healthy }) => Healthy).map(({ Name }) => Name));
    const behind = names.filter((name) => !healthy.has(name));
    if (behind.length > 0) throw new Error(`${behind.join(', ')} not healthy`);
    this.#isWhole = true;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#connections.values()].flatMap(({ proxies }) => proxies.map((proxy) => proxy.stop())));
  }

  /** Kills everything, and starts it again one by one. */
  async #allWithoutPower(region: ChaosRegion): Promise<Fault> {
    const order = region.servers
      .map((server) => ({ server, at: this.#random.next() }))
      .toSorted((a, b) => a.at - b.at)
      .map(({ server }) => server);
    const pauseMs = this.#random.next() * START_PAUSE_MS;
    const { name, hit } = await withoutPower(region, order);
    const heal = async (): Promise<void> => {
      for (const server of order) {
        await region.launch(server);
        await pause(pauseMs);
      }
    };
    return { name, hit, heal };
  }

  /** A new server takes the place of one that is lost. */
  async #replaced(region: ChaosRegion, server: Member): Promise<Fault> {
    this.#isWhole = false;
    const fault = await withoutPower(region, [server]);
    deleteData(server);
    return { ...fault, name: `${server.name} replaced` };
  }

  async #connect({
    name,
    host: near,
  }: Member): Promise<{ readonly host: string; readonly proxies: readonly TcpProxy[] }> {
    const host = ownLoopbackHost();
    const proxies = PORTS.map((port) => new TcpProxy({ host, port }));
    for (const [i, proxy] of proxies.entries()) await proxy.start({ host: near, port: PORTS[i] ?? 0 });
    const connection = { host, proxies };
    this.#connections.set(name, connection);
    return connection;
  }
}

interface Peer {
  readonly Node: string;
  readonly Voter: boolean;
}

interface Health {
  readonly Name: string;
  readonly Healthy: boolean;
}

/** Processes that run the etcd member of a server. */
function pidsOf(dataDir: string, part: Part): readonly number[] {
  const inside = dataDir + sep;
  return listProcesses()
    .filter(({ args: [program = ''], cwd }) =>
      // The title of a keeper also ends in `/etcd`.
      program.startsWith(`steppe-etcd-keeper ${inside}`)
        ? part === 'keeper'
        : part === 'etcd' && basename(program) === 'etcd' && cwd.startsWith(inside),
    )
    .map(({ pid }) => pid);
}

function deleteData({ dataDirectory }: Member): void {
  for (const name of readdirSync(dataDirectory)) rmSync(join(dataDirectory, name), { recursive: true, force: true });
}

function killed(server: Member, part: Part): Fault {
  signalAll(pidsOf(server.dataDirectory, part), 'SIGKILL');
  return { name: `${part} of ${server.name} killed`, hit: [server], heal: async () => undefined };
}

/** A paused keeper also holds all connections between its member and the others. */
function paused(server: Member, part: Part): Fault {
  const pids = pidsOf(server.dataDirectory, part);
  signalAll(pids, 'SIGSTOP');
  return { name: `${part} of ${server.name} paused`, hit: [server], heal: async () => signalAll(pids, 'SIGCONT') };
}

/** Kills servers together with their members, all at once. */
async function withoutPower(region: ChaosRegion, servers: readonly Member[]): Promise<Fault> {
  const pids = servers.flatMap(({ dataDirectory }) => [
    ...pidsOf(dataDirectory, 'keeper'),
    ...pidsOf(dataDirectory, 'etcd'),
  ]);
  const ended = servers.map((server) => region.kill(server));
  signalAll(pids, 'SIGKILL');
  await Promise.all(ended);
  return {
    name: `${servers.map(({ name }) => name).join(', ')} killed with etcd`,
    hit: servers,
    heal: async () => void (await Promise.all(servers.map((server) => region.launch(server)))),
  };
}
