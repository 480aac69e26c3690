import { ownLoopbackHost, Program, programOnPath } from '@steppe/testing';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAIN } from './agent-process.js';
import type { Product } from './compared-agents.js';
import { cpuMsOf } from './process-tree.js';

const ASK_AGAIN_MS = 20;

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

interface RegionOptions {
  /** Number of servers; default 3. */
  readonly size?: number;
  readonly hasAcl?: boolean;
}

/** One of the servers that store the state of a region together. */
export class BenchServer {
  readonly url: string;
  readonly rpcAddress: string;
  readonly #product: Product;
  readonly #directory: string;
  #program: Program | undefined;

  constructor(product: Product, host: string, directory: string) {
    this.#product = product;
    this.#directory = directory;
    this.url = `http://${host}:4646`;
    this.rpcAddress = `${host}:4647`;
  }

  async start(): Promise<void> {
    const args = ['agent', `-config=${join(this.#directory, 'agent.hcl')}`];
    const nomad = programOnPath('nomad') ?? '';
    this.#program = this.#product === 'Steppe' ? new Program(MAIN, args) : new Program(nomad, args, { runner: [] });
    await this.#program.waitFor('agent started!');
  }

  /** CPU time of the server and its helper processes so far, in milliseconds. */
  cpuMs(): number {
    return this.#program === undefined ? 0 : cpuMsOf(this.#program.pid);
  }

  /** Kills everything that belongs to the server, as if its machine had lost power. */
  async kill(): Promise<void> {
    for (const pid of helpersIn(join(this.#directory, 'data', 'server', 'etcd'))) killIfRunning(pid);
    this.#program?.kill('SIGKILL');
    await this.#program?.exit;
  }

  /** Writes until it succeeds. @returns the number of refused writes */
  async write(name = 'bench'): Promise<number> {
    for (let refused = 0; ; refused += 1) {
      const body = JSON.stringify({ Name: name, Description: `${refused}` });
      const { ok } = await fetch(`${this.url}/v1/namespace/${name}`, { method: 'PUT', body });
      if (ok) return refused;
      await pause(ASK_AGAIN_MS);
    }
  }
}

/** etcd exits with its keeper, so it may be gone by the time it is killed. */
function killIfRunning(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** The keeper of a server's etcd member, and etcd itself; none for other servers. */
function helpersIn(directory: string): readonly number[] {
  try {
    const { pid } = JSON.parse(readFileSync(join(directory, 'etcd.pid'), 'utf8')) as { readonly pid: number };
    const [, parent = ''] = /\) \S+ (\d+) /.exec(readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? [];
    return [Number(parent), pid];
  } catch {
    return [];
  }
}

/** Starts servers of either product with the same configuration. */
export async function startServers(
  product: Product,
  parent: string,
  { size = 3, hasAcl = false }: RegionOptions = {},
): Promise<readonly BenchServer[]> {
  const hosts = Array.from({ length: size }, () => ownLoopbackHost());
  const servers = hosts.map((host, i) => {
    const folder = join(parent, `${product}-${i}`);
    mkdirSync(folder);
    writeFileSync(join(folder, 'agent.hcl'), configuration(`server-${i}`, host, { folder, seeds: hosts, hasAcl }));
    return new BenchServer(product, host, folder);
  });
  await Promise.all(servers.map((server) => server.start()));
  await agreedLeader(servers);
  return servers;
}

/** Waits until all servers agree on a leader. */
export async function agreedLeader(servers: readonly BenchServer[]): Promise<BenchServer> {
  for (;;) {
    const replies = await Promise.all(servers.map(({ url }) => fetch(`${url}/v1/status/leader`)));
    const known = new Set(await Promise.all(replies.map((reply) => reply.text())));
    const leader = servers.find(({ rpcAddress }) => known.has(JSON.stringify(rpcAddress)));
    if (known.size === 1 && leader !== undefined) return leader;
    await pause(ASK_AGAIN_MS);
  }
}

const configuration = (
  name: string,
  host: string,
  { folder, seeds, hasAcl }: { readonly folder: string; readonly seeds: readonly string[]; readonly hasAcl: boolean },
): string => `
  name = "${name}"
  bind_addr = "${host}"
  advertise {
    http = "${host}"
    rpc = "${host}"
    serf = "${host}"
  }
  data_dir = "${folder}/data"
  disable_update_check = true
  acl { enabled = ${hasAcl} }
  server {
    enabled = true
    bootstrap_expect = ${seeds.length}
    encrypt = "${Buffer.alloc(32, 5).toString('base64')}"
    ${seeds.length > 1 ? `server_join {\nretry_join = ${JSON.stringify(seeds)}\nretry_interval = "1s"\n}` : ''}
  }
  consul {
    address = "unix://${folder}/no-consul.sock"
    auto_advertise = false
    client_auto_join = false
    server_auto_join = false
  }
`;
