import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import type { Cluster } from '../kit/cluster.js';
import { bundlePath, runProgram } from '../kit/programs.js';
import { RELEASE_ENVIRONMENT } from './releases.js';

/** The recorded keyrings have this key. */
const STORED_KEY = Buffer.alloc(32, 7).toString('base64');
/** Stored data grows older than the default thresholds of garbage collection. */
const KEEP_EVERYTHING = ['job', 'eval', 'batch_eval', 'deployment', 'node']
  .map((kind) => `${kind}_gc_threshold = "876000h"`)
  .join('\n');

export interface AgentPlan {
  readonly name: string;
  readonly host: string;
  /** Content of the `server` block; absent for a client agent. */
  readonly server?: string;
  /** Content of the `client` block; absent for a server without a node. */
  readonly client?: string;
  /** Further `plugin` blocks of a node. */
  readonly plugins?: string;
}

/** Starts an agent of a built checkout, with ACLs. */
export function startRelease(cluster: Cluster, checkout: string, plan: AgentPlan): Promise<BuiltAgent> {
  const { name, host } = plan;
  const app = plan.server === undefined ? 'worker' : 'server';
  const executable = bundlePath(app, checkout);
  return cluster
    .add({ name, host, app, executable, environment: RELEASE_ENVIRONMENT, config: configuration(plan) })
    .start();
}

/** Starts an etcd that is not managed by the servers. It shuts down after them, so that its data can be recorded. */
export function startEtcd(cluster: Cluster, host: string): void {
  const [clients, peers] = [`http://${host}:2379`, `http://${host}:2380`];
  const flags = [
    `--data-dir=${join(cluster.directory, 'etcd')}`,
    `--listen-client-urls=${clients}`,
    `--advertise-client-urls=${clients}`,
    `--listen-peer-urls=${peers}`,
    `--initial-advertise-peer-urls=${peers}`,
    `--initial-cluster=default=${peers}`,
  ];
  const etcd = runProgram('etcd', flags, { runner: [] });
  cluster.onStop(() => {
    etcd.kill('SIGTERM');
    return etcd.exit;
  });
}

/** The configuration is valid in every release, so that any build can run on the data. */
function configuration({ server, client, plugins = '' }: AgentPlan): string {
  const node = `client {
      enabled = true
      network_interface = "lo"
      cpu_total_compute = 4000
      gc_disk_usage_threshold = 100
      gc_inode_usage_threshold = 100
      ${client}
    }
    plugin "raw_exec" { config { enabled = true } }
    ${plugins}`;
  return `acl { enabled = true }
    log_ring { enabled = true max_age = "876000h" }
    server {
      encrypt = "${STORED_KEY}"
      ${server === undefined ? '' : `enabled = true\n${KEEP_EVERYTHING}\n${server}`}
    }
    ${client === undefined ? '' : node}`;
}
