import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from './eventually.js';
import { ownLoopbackHost } from './loopback-host.js';
import { Program } from './program.js';
import { programOnPath } from './program-on-path.js';
import { createTempDirectory, removeDirectory } from './temp-directory.js';

const CONSUL = programOnPath('consul');

/** Whether Consul is on the path. */
export const hasConsul = CONSUL !== undefined;

interface ConsulServerOptions {
  /** Whether it answers DNS on port 8600, from its cache. Default: no. */
  readonly dns?: boolean;
  /** Default: `dc1`. */
  readonly datacenter?: string;
  /** Opens the port 8501 too, with mutual TLS. */
  readonly tls?: Readonly<Record<'caFile' | 'certFile' | 'keyFile', string>>;
  /** Whether requests need a token. Default: no. */
  readonly acl?: boolean;
  /** Whether it has the service mesh and its CA. Default: no. */
  readonly connect?: boolean;
}

/** A real Consul server on loopback, whose node is named `consul`. It keeps nothing on disk, and contacts nobody. */
export class ConsulServer {
  readonly host = ownLoopbackHost();
  /** `host:port` of the HTTP API. */
  readonly address: string = `${this.host}:8500`;
  /** May do everything. */
  readonly rootToken: string = randomUUID();
  readonly #directory = createTempDirectory();
  readonly #options: ConsulServerOptions;
  #program: Program | undefined;

  /** The server does not run until {@link restart}. */
  constructor(options: ConsulServerOptions = {}) {
    this.#options = options;
  }

  /** Resolves when Consul lists its own node. */
  static async start(options?: ConsulServerOptions): Promise<ConsulServer> {
    const consul = new ConsulServer(options);
    await consul.restart();
    return consul;
  }

  get pid(): number {
    return this.#program?.pid ?? 0;
  }

  /** Sends a request with the root token. Rejects for an error status. @param path - below `/v1/` */
  async request<T = unknown>(method: string, path: string, body?: object): Promise<T> {
    const response = await fetch(`http://${this.address}/v1/${path}`, {
      method,
      headers: { 'X-Consul-Token': this.rootToken },
      ...(body !== undefined && { body: body instanceof Uint8Array ? Uint8Array.from(body) : JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`Consul responded to ${method} ${path} with ${response.status}: ${text}`);
    return JSON.parse(text || '{}') as T;
  }

  /** Creates a token with a policy of its own. @returns its secret */
  async token(rules: string): Promise<string> {
    const policy = { Name: randomUUID(), Rules: rules };
    const { ID } = await eventually(() => this.request<{ ID: string }>('PUT', 'acl/policy', policy));
    return (await this.request<{ SecretID: string }>('PUT', 'acl/token', { Policies: [{ ID }] })).SecretID;
  }

  /** Federates this datacenter with another. */
  async joinWan(other: ConsulServer): Promise<void> {
    await this.request('PUT', `agent/join/${other.host}?wan=1`);
  }

  async kill(): Promise<void> {
    this.#program?.kill('SIGKILL');
    await this.#program?.exit;
    this.#program = undefined;
  }

  /** Starts a new process, which has no services and no tokens except the root token. */
  async restart(): Promise<void> {
    await this.kill();
    const { acl = false, connect = false, datacenter = 'dc1', tls } = this.#options;
    const tokens = { master: this.rootToken, agent: this.rootToken };
    const file = join(this.#directory, 'consul.json');
    const config = {
      node_name: 'consul',
      datacenter,
      bind_addr: this.host,
      client_addr: this.host,
      dns_config: { use_cache: true },
      ports: { dns: this.#options.dns === true ? 8_600 : -1, grpc: -1, ...(tls && { https: 8501 }) },
      ...(tls && { ca_file: tls.caFile, cert_file: tls.certFile, key_file: tls.keyFile, verify_incoming_https: true }),
      connect: { enabled: connect },
      disable_update_check: true,
      log_level: 'warn',
      // The timing of development mode is too tight for a busy machine.
      gossip_wan: { probe_interval: '5s', probe_timeout: '3s', suspicion_mult: 6 },
      ...(acl && { primary_datacenter: datacenter, acl: { enabled: true, default_policy: 'deny', tokens } }),
    };
    writeFileSync(file, JSON.stringify(config));
    const environment = { HOME: this.#directory, CHECKPOINT_DISABLE: '1' };
    this.#program = new Program(CONSUL ?? 'consul', ['agent', '-dev', `-config-file=${file}`], {
      runner: [],
      environment,
    });
    await this.#program.waitFor('Consul agent running');
    await eventually(async () => {
      if ((await this.request<unknown[]>('GET', 'catalog/nodes')).length === 0) throw new Error('Consul lists no node');
    });
  }

  async stop(): Promise<void> {
    await this.kill();
    removeDirectory(this.#directory);
  }
}
