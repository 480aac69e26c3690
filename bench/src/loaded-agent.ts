import type { BuiltAgent, Cluster } from '@steppe/test/kit';
import { removeDirectory } from '@steppe/testing';
import { createComparedCluster, type Product } from './products.js';
import type { Target } from './request-load.js';

export interface LoadedAgent extends Target {
  readonly api: BuiltAgent;
  readonly cluster: Cluster;
  stop(): Promise<void>;
}

const POLICY = 'agent { policy = "read" } node { policy = "read" } namespace "default" { policy = "read" }';
const CONFIG = `
  log_level = "INFO"
  enable_debug = true
  limits { http_max_conns_per_client = 0 }
  server {
    enabled = true
    bootstrap_expect = 1
  }
  client {
    enabled = true
    network_interface = "lo"
    options = {
      "driver.allowlist" = "raw_exec"
      "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce"
    }
  }`;

/** Starts an agent with both roles and a data directory. With ACLs, its load uses a token that may only read. */
export async function startLoadedAgent(product: Product, isSecure: boolean): Promise<LoadedAgent> {
  const cluster = createComparedCluster(product, { isSecure });
  const api = cluster.add({ config: CONFIG });
  await cluster.start();
  await api.waitForNodes(1);
  const headers = isSecure ? { 'X-Nomad-Token': await createReader(api) } : {};
  const stop = async (): Promise<void> => {
    await cluster.stop();
    removeDirectory(cluster.directory);
  };
  return { url: api.url, pid: api.pid, headers, api, cluster, stop };
}

async function createReader(api: BuiltAgent): Promise<string> {
  await api.put('/v1/acl/policy/reader', { Name: 'reader', Rules: POLICY });
  return (await api.put<{ SecretID: string }>('/v1/acl/token', { Type: 'client', Policies: ['reader'] })).SecretID;
}
