import { Secret } from '@steppe/domain';
import { deriveClientKey } from '@steppe/rpc/internal';
import { eventually, ownLoopbackHost, Program } from '@steppe/testing';
import { randomBytes, randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MAIN } from '../agent-process.js';
import { Fleet } from './fleet.js';

export interface FleetRegionOptions {
  /** Default: one, which uses LMDB. More use etcd. */
  readonly servers?: number;
  /** `main.mjs` of another build of Steppe; default: this one. */
  readonly main?: string;
  /** Added to the `server` block. */
  readonly settings?: string;
}

const START_MS = 120_000;
const POLICY = 'namespace "*" { policy = "write" }\nnode { policy = "write" }\nagent { policy = "read" }';

/** A server of a {@link FleetRegion}. */
export class FleetServer {
  readonly host = ownLoopbackHost();
  readonly url = `http://${this.host}:4646`;
  readonly rpcAddress = `${this.host}:4647`;
  readonly directory: string;
  readonly #main: string;
  #program: Program | undefined;

  constructor(main: string, parent: string) {
    this.#main = main;
    this.directory = join(parent, this.host);
    mkdirSync(this.directory);
  }

  get pid(): number {
    return this.#program?.pid ?? 0;
  }

  get log(): string {
    return this.#program?.output ?? '';
  }

  async start(): Promise<void> {
    this.#program = new Program(this.#main, ['agent', `-config=${join(this.directory, 'agent.hcl')}`]);
    await this.#program.waitFor('agent started!');
  }

  async stop(): Promise<void> {
    this.#program?.kill('SIGTERM');
    await this.#program?.exit;
  }
}

/** Built servers with data directories and ACLs, and a fleet of simulated nodes. */
export class FleetRegion {
  readonly servers: readonly FleetServer[];
  readonly fleet: Fleet;
  readonly managementToken: string = randomUUID();
  /** Has a policy, unlike the management token, so that requests pay for its evaluation. */
  token = '';
  readonly #directory = mkdtempSync(join(tmpdir(), 'steppe-fleet-'));

  private constructor({ servers = 1, main = MAIN, settings = '' }: FleetRegionOptions) {
    const key = randomBytes(32).toString('base64');
    this.servers = Array.from({ length: servers }, () => new FleetServer(main, this.#directory));
    const hosts = this.servers.map(({ host }) => host);
    for (const server of this.servers) {
      writeFileSync(join(server.directory, 'agent.hcl'), configuration(server, { hosts, key, settings }));
    }
    const seeds = this.servers.map(({ rpcAddress }) => rpcAddress);
    this.fleet = new Fleet({ seeds, clientKey: deriveClientKey(new Secret(key)).reveal() });
  }

  static async start(options: FleetRegionOptions = {}): Promise<FleetRegion> {
    const region = new FleetRegion(options);
    try {
      await Promise.all(region.servers.map((server) => server.start()));
      await region.#createTokens();
      return region;
    } catch (error) {
      await region.stop();
      throw error;
    }
  }

  /** The server that gets the requests. */
  get first(): FleetServer {
    return this.servers[0] as FleetServer;
  }

  /** Sends a request with the token, as a `PUT` if it has a body. */
  async request<Reply = unknown>(path: string, body?: object, token: string = this.token): Promise<Reply> {
    const reply = await fetch(this.first.url + path, {
      headers: { 'X-Nomad-Token': token },
      ...(body && { method: 'PUT', body: JSON.stringify(body) }),
    });
    const text = await reply.text();
    if (!reply.ok) throw new Error(`${path}: ${reply.status} ${text}`);
    return JSON.parse(text || 'null') as Reply;
  }

  async stop(): Promise<void> {
    await this.fleet.stop();
    await Promise.all(this.servers.map((server) => server.stop()));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #createTokens(): Promise<void> {
    const root = this.managementToken;
    await eventually(START_MS, () => this.request('/v1/acl/bootstrap', { BootstrapSecret: root }));
    await eventually(START_MS, () => this.request('/v1/acl/policy/fleet', { Name: 'fleet', Rules: POLICY }, root));
    const wanted = { Type: 'client', Policies: ['fleet'] };
    this.token = (await this.request<{ SecretID: string }>('/v1/acl/token', wanted, root)).SecretID;
  }
}

const configuration = (
  { host, directory }: FleetServer,
  { hosts, key, settings }: { readonly hosts: readonly string[]; readonly key: string; readonly settings: string },
): string => `
  name = "server-${hosts.indexOf(host) + 1}"
  bind_addr = "${host}"
  advertise {
    http = "${host}"
    rpc = "${host}"
    serf = "${host}"
  }
  data_dir = "${directory}/data"
  acl { enabled = true }
  # The whole fleet has one address, and all event streams have one token.
  limits {
    http_max_conns_per_client = 0
    rpc_max_conns_per_client = 0
  }
  event_stream { max_per_token = 256 }
  server {
    enabled = true
    bootstrap_expect = ${hosts.length}
    encrypt = "${key}"
    ${hosts.length > 1 ? `server_join { retry_join = ${JSON.stringify(hosts)}\nretry_interval = "1s" }` : ''}
    ${settings}
  }
`;
