import { CLIENT_KEY, steppePath, type BuiltAgent, type Cluster } from '@steppe/test/kit';
import { eventually, removeDirectory } from '@steppe/testing';
import { createSteppeCluster } from '../products.js';
import { addServers } from '../server-regions.js';
import { Fleet } from './fleet.js';
import { ServerProbe } from './server-probe.js';

export interface FleetRegionOptions {
  /** Default: one, which uses LMDB. More use etcd. */
  readonly servers?: number;
  /** `main.mjs` of another build of Steppe; default: this one. */
  readonly main?: string;
  /** Added to the `server` block. */
  readonly settings?: string;
  /** The number of processes that simulate the nodes; default: one. */
  readonly simulators?: number;
}

const POLICY = 'namespace "*" { policy = "write" }\nnode { policy = "write" }\nagent { policy = "read" }';

/** The whole fleet has one address, and all event streams have one token. */
const LIMITS = `
  limits { http_max_conns_per_client = 0 rpc_max_conns_per_client = 0 }
  event_stream { max_per_token = 256 }`;

/** Built servers with data directories and ACLs, and a fleet of simulated nodes. */
export class FleetRegion {
  readonly servers: readonly BuiltAgent[];
  readonly fleet: Fleet;
  /** Has a policy, unlike the management token, so that requests pay for its evaluation. */
  token = '';
  readonly cluster: Cluster;
  readonly probe = new ServerProbe();

  private constructor({ servers = 1, main = steppePath, settings = '', simulators }: FleetRegionOptions) {
    this.cluster = createSteppeCluster({
      hasAcl: true,
      defaults: { executable: main, runner: this.probe.runner, config: LIMITS },
    });
    this.servers = addServers(this.cluster, servers, settings);
    this.fleet = new Fleet(
      { seeds: this.servers.map(({ host }) => `${host}:4647`), clientKey: CLIENT_KEY },
      simulators,
    );
  }

  static async start(options: FleetRegionOptions = {}): Promise<FleetRegion> {
    const region = new FleetRegion(options);
    try {
      await region.cluster.start();
      await region.#createToken();
      return region;
    } catch (error) {
      await region.stop();
      throw error;
    }
  }

  /** The server that gets the requests. */
  get first(): BuiltAgent {
    return this.servers[0] as BuiltAgent;
  }

  get managementToken(): string {
    return this.first.token;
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
    await this.cluster.stop();
    this.probe.close();
    removeDirectory(this.cluster.directory);
  }

  async #createToken(): Promise<void> {
    await eventually(() => this.first.put('/v1/acl/policy/fleet', { Name: 'fleet', Rules: POLICY }));
    const wanted = { Type: 'client', Policies: ['fleet'] };
    this.token = (await this.first.put<{ SecretID: string }>('/v1/acl/token', wanted)).SecretID;
  }
}
