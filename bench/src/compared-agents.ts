import type { ApiClient } from '@steppe/test/kit';
import { eventually, killProcessesIn } from '@steppe/testing';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { cpuMsOf } from './process-tree.js';
import { createComparedCluster, type Product } from './products.js';

/** An agent that is server and client, with its data on disk. */
export interface ComparedAgent {
  readonly url: string;
  readonly pid: number;
  readonly api: ApiClient;
  readonly driver: string;
  /** CPU time of the agent and its helper processes so far, in milliseconds. */
  cpuMs(): number;
  stop(): Promise<void>;
}

export interface ComparedAgentOptions {
  /** Where the agent gets a directory of its own. */
  readonly directory: string;
  readonly driver: string;
  /** The `config` block of its plugin. */
  readonly driverConfig: string;
  /** Further drivers, with their default settings. All others are disabled. */
  readonly otherDrivers?: readonly string[];
  /** `main.mjs` of another build of Steppe; default: this one. */
  readonly main?: string;
  /** Further content of the `client` block. */
  readonly client?: string;
  /** URL of a Vault for its tasks. */
  readonly vault?: string;
  /** Whether to pass `-dev`. */
  readonly isDev?: boolean;
  /** For regions with several nodes. With the host of a `server`, the agent is only a client. */
  readonly node?: { readonly name: string; readonly allocations: string; readonly server?: string };
}

/** Starts an agent of either product with the same configuration. Resolves when its node is ready. */
export async function startComparedAgent(product: Product, options: ComparedAgentOptions): Promise<ComparedAgent> {
  const { directory: parent, driver, main, node, isDev = false } = options;
  const directory = join(parent, product.toLowerCase());
  mkdirSync(directory);
  const cluster = createComparedCluster(product, { directory });
  const agent = cluster.add({ isDev, config: comparedConfiguration(options), ...(node && { name: node.name }) });
  const { url, pid, program } = await agent.start(
    product === 'Steppe' && main !== undefined ? { executable: main } : {},
  );
  await eventually(async () => {
    const own = (await agent.json<readonly NodeStub[]>('/v1/nodes')).find(({ Name }) => Name === (node?.name ?? Name));
    if (own?.Status !== 'ready' || own.Drivers[driver]?.Healthy !== true) throw new Error(program.output);
  });
  if (node !== undefined) cluster.onStop(() => killProcessesIn(node.allocations));
  return { url, pid, api: agent, driver, cpuMs: () => cpuMsOf(pid), stop: () => cluster.stop('SIGTERM') };
}

interface NodeStub {
  readonly Name: string;
  readonly Status: string;
  readonly Drivers: Readonly<Record<string, { readonly Healthy: boolean }>>;
}

const vaultBlock = (address: string): string => `vault {
    enabled = true
    address = "${address}"
    default_identity {
      aud = ["vault.io"]
      ttl = "1h"
    }
  }`;

/** Switches off everything that would look for programs and services outside of the benchmark. */
export const comparedConfiguration = ({
  driver,
  otherDrivers = [],
  driverConfig,
  node,
  vault,
  client = '',
}: Omit<ComparedAgentOptions, 'directory'>): string => `
  server {
    enabled = ${node?.server === undefined}
    bootstrap_expect = ${node?.server === undefined ? 1 : 0}
  }
  client {
    enabled = true
    ${node === undefined ? '' : `alloc_dir = "${node.allocations}"`}
    ${node?.server === undefined ? '' : `servers = ["${node.server}:4647"]`}
    network_interface = "lo"
    ${client}
    options = {
      "driver.allowlist" = "${[driver, ...otherDrivers].join()}"
      "fingerprint.denylist" = "consul,${vault === undefined ? 'vault,' : ''}env_aws,env_azure,env_digitalocean,env_gce"
    }
  }
  ${vault === undefined ? '' : vaultBlock(vault)}
  plugin "${driver}" {
    config {
      ${driverConfig}
    }
  }
`;
