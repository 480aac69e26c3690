import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from './eventually.js';
import { ownLoopbackHost } from './loopback-host.js';
import { Program } from './program.js';
import { programOnPath } from './program-on-path.js';
import { createTempDirectory, removeDirectory } from './temp-directory.js';

const VAULT = programOnPath('vault');

/** Whether Vault is on the path. */
export const hasVault = VAULT !== undefined;

interface VaultServerOptions {
  /** Opens the port 8443 too, with mutual TLS. */
  readonly tls?: Readonly<Record<'caFile' | 'certFile' | 'keyFile', string>>;
}

/** A real Vault on loopback. Its storage is a directory, so it can be restarted. */
export class VaultServer {
  readonly host = ownLoopbackHost();
  readonly address: string = `http://${this.host}:8200`;
  readonly #directory = createTempDirectory();
  #program: Program | undefined;
  #tls: VaultServerOptions['tls'];
  #unsealKey = '';
  #rootToken = '';

  /** Resolves when Vault is unsealed, and has KV version 2 at `secret/`. */
  static async start({ tls }: VaultServerOptions = {}): Promise<VaultServer> {
    const vault = new VaultServer();
    vault.#tls = tls;
    await vault.#run();
    const keys = await vault.request<{ keys: [string]; root_token: string }>('PUT', 'sys/init', {
      secret_shares: 1,
      secret_threshold: 1,
    });
    [vault.#unsealKey] = keys.keys;
    vault.#rootToken = keys.root_token;
    await vault.unseal();
    await vault.request('PUT', 'sys/mounts/secret', { type: 'kv', options: { version: '2' } });
    // The mount refuses requests while it upgrades its storage.
    await eventually(() => vault.request('GET', 'secret/config'));
    return vault;
  }

  get rootToken(): string {
    return this.#rootToken;
  }

  /** Sends a request with the root token. Rejects for an error status. @param path - below `/v1/` */
  async request<T = unknown>(method: string, path: string, body?: object | string): Promise<T> {
    const response = await fetch(`${this.address}/v1/${path}`, {
      method,
      headers: { 'X-Vault-Token': this.#rootToken },
      ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`Vault responded to ${method} ${path} with ${response.status}: ${text}`);
    return JSON.parse(text || '{}') as T;
  }

  async seal(): Promise<void> {
    await this.request('PUT', 'sys/seal');
  }

  async unseal(): Promise<void> {
    await this.request('PUT', 'sys/unseal', { key: this.#unsealKey });
    await eventually(() => this.request('GET', 'sys/mounts'));
  }

  /** Kills the process, and keeps its storage. */
  async kill(): Promise<void> {
    this.#program?.kill('SIGKILL');
    await this.#program?.exit;
    this.#program = undefined;
  }

  /** Starts a new process, which is sealed. */
  async restart(): Promise<void> {
    await this.kill();
    await this.#run();
  }

  async stop(): Promise<void> {
    await this.kill();
    removeDirectory(this.#directory);
  }

  async #run(): Promise<void> {
    const file = join(this.#directory, 'vault.json');
    const secure = this.#tls && {
      address: `${this.host}:8443`,
      tls_cert_file: this.#tls.certFile,
      tls_key_file: this.#tls.keyFile,
      tls_client_ca_file: this.#tls.caFile,
      tls_require_and_verify_client_cert: true,
    };
    const config = {
      storage: { file: { path: join(this.#directory, 'data') } },
      listener: [{ tcp: { address: `${this.host}:8200`, tls_disable: true } }, ...(secure ? [{ tcp: secure }] : [])],
      api_addr: this.address,
      disable_mlock: true,
    };
    writeFileSync(file, JSON.stringify(config));
    const environment = { HOME: this.#directory, DBUS_SESSION_BUS_ADDRESS: '/dev/null' };
    this.#program = new Program(VAULT ?? 'vault', ['server', `-config=${file}`], { runner: [], environment });
    await this.#program.waitFor('Vault server started');
    await eventually(() => this.request('GET', 'sys/seal-status'));
  }
}
