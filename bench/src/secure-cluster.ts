import { Cluster, steppePath, type AgentOptions, type BuiltAgent, type ClusterOptions } from '@steppe/test/kit';
import { createTempDirectory, ownLoopbackHost } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

interface Security {
  /** Whether the agents issue and renew certificates, which Nomad cannot. */
  readonly renews: boolean;
  /** Default: true. Simulated nodes have no certificates. */
  readonly securesRpc?: boolean;
}

/** A cluster whose agents have ACLs and the `tls` block that `steppe init` writes. */
export class SecureCluster extends Cluster {
  readonly caFile = join(this.directory, 'nomad-agent-ca.pem');
  readonly #caKeyFile = join(this.directory, 'nomad-agent-ca-key.pem');
  readonly #renews: boolean;
  readonly #securesRpc: boolean;

  constructor(options: ClusterOptions, { renews, securesRpc = true }: Security) {
    super({ ...options, hasAcl: true });
    this.#renews = renews;
    this.#securesRpc = securesRpc;
    runTlsCommand(this.directory, 'ca', 'create');
  }

  override add(options: AgentOptions = {}): BuiltAgent {
    const { host = ownLoopbackHost(), config = '' } = options;
    const role = options.app === 'worker' || /\bserver \{\s*enabled = false/.test(config) ? 'client' : 'server';
    const { certFile, keyFile } = this.issueCertificate(role, host, /\bregion = "(\w+)"/.exec(config)?.[1]);
    const tls = `
      tls {
        http = true
        rpc = ${this.#securesRpc}
        verify_server_hostname = ${this.#securesRpc}
        ca_file = "${this.caFile}"
        cert_file = "${certFile}"
        key_file = "${keyFile}"
        ${this.#renews ? 'auto_renew = true' : ''}
        ${this.#renews && role === 'server' ? `ca_key_file = "${this.#caKeyFile}"` : ''}
      }`;
    return super.add({ ...options, host, config: config + tls, ca: readFileSync(this.caFile, 'utf8') });
  }

  issueCertificate(
    role: 'client' | 'server',
    host: string,
    region = 'global',
  ): { readonly certFile: string; readonly keyFile: string } {
    const directory = createTempDirectory();
    const subject = [`-${role}`, `-region=${region}`, `-additional-ipaddress=${host}`];
    runTlsCommand(directory, 'cert', 'create', `-ca=${this.caFile}`, `-key=${this.#caKeyFile}`, ...subject);
    const stem = join(directory, `${region}-${role}-nomad`);
    return { certFile: `${stem}.pem`, keyFile: `${stem}-key.pem` };
  }
}

function runTlsCommand(cwd: string, ...args: readonly string[]): void {
  execFileSync(process.execPath, [steppePath, 'tls', ...args], { cwd, stdio: 'pipe' });
}
