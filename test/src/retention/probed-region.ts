import { eventually, ownLoopbackHost, TcpProxy } from '@steppe/testing';
import { equal } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { newCa, writeTlsFiles } from '../certificates/issuing-agents.js';
import { CLUSTER_KEY } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { AgentApi } from './agent-api.js';
import { findSupervisor, installProbe, type ProbedProcess } from './probed-program.js';

const ca = await newCa();

/** A built server and a built client agent, with TLS, ACLs, DNS, metrics and audit logs. */
export class ProbedRegion {
  readonly cluster = new Cluster({ hasAcl: true });
  readonly #token = randomUUID();
  readonly server = new AgentApi(ownLoopbackHost(), ca.certificate, this.#token);
  readonly client = new AgentApi(ownLoopbackHost(), ca.certificate, this.#token);
  /** Carries all RPC between the two. */
  readonly link = new TcpProxy({ host: this.server.host, port: 4_647 });
  /** The server, and then the client. */
  readonly agents: ProbedProcess[] = [];
  readonly certificateFiles = { server: '', client: '' };
  nodeId = '';
  /** The client's drivers, separated by commas. */
  drivers = 'raw_exec';

  /**
   * @param shared - further configuration of both agents
   * @param serverBlock - further settings in the `server` block
   */
  async start(shared = '', serverBlock = ''): Promise<void> {
    const { host, port } = await this.link.start({ host: this.server.host, port: 0 });
    this.cluster.onStop(() => this.link.stop());
    // The scheduler runs in the main thread, so that the probe sees its objects.
    await this.#launch(
      'server',
      `${shared}
      advertise { rpc = "${host}:${port}" }
      server {
        enabled = true bootstrap_expect = 1 scheduler_threads = false encrypt = "${CLUSTER_KEY}"
        min_heartbeat_ttl = "200ms" heartbeat_grace = "4m"
        ${serverBlock}
      }`,
    );
    await eventually(() =>
      this.server.withToken('').json('PUT', '/v1/acl/bootstrap', { BootstrapSecret: this.#token }),
    );
    await this.#launch(
      'client',
      `${shared}
      dns { token = "${this.#token}" }
      plugin "raw_exec" { config { enabled = true } }
      client {
        enabled = true servers = ["${host}:${port}"] network_interface = "lo" cpu_total_compute = 4000
        gc_disk_usage_threshold = 100 gc_inode_usage_threshold = 100
        options {
          "driver.allowlist" = "${this.drivers}"
          "alloc_dir.mounts" = "false"
          "fingerprint.denylist" = "env_aws,env_azure,env_digitalocean,env_gce"
        }
      }`,
    );
    this.nodeId = await eventually(async () => {
      const [node] = await this.server.json<{ ID: string; Status: string }[]>('GET', '/v1/nodes');
      equal(node?.Status, 'ready');
      return node.ID;
    });
  }

  /** The agents and the client's task supervisor, which starts with the first task. */
  processes(): readonly ProbedProcess[] {
    return [...this.agents, ...this.agents.slice(1).map(findSupervisor)];
  }

  async #launch(role: 'server' | 'client', settings: string): Promise<void> {
    const { host } = this[role];
    const stem = join(this.cluster.directory, role);
    const file = await writeTlsFiles(this.cluster.directory, ca, { role, hosts: [], ageHours: 0 });
    this.certificateFiles[role] = file('cert');
    const config = `
      tls {
        http = true rpc = true verify_server_hostname = true auto_renew = true
        ca_file = "${file('ca')}" cert_file = "${file('cert')}" key_file = "${file('key')}"
        ${role === 'server' ? `ca_key_file = "${file('ca-key')}"` : ''}
      }
      limits { https_handshake_timeout = "3m" rpc_handshake_timeout = "3m" }
      audit_log { enabled = true path = "${stem}-audit.log" }
      dns { enabled = true address = "${host}" serve_tasks = false }
      telemetry { prometheus_metrics = true publish_node_metrics = true publish_allocation_metrics = true }
      ${settings}`;
    const probe = `${stem}.cjs`;
    const { pid } = await this.cluster.add({ name: role, host, config, runner: installProbe(probe) }).start();
    this.agents.push({ name: role, pid, probe });
  }
}
