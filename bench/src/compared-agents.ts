import { eventually, ownLoopbackHost, Program, programOnPath } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAIN } from './agent-process.js';
import { cpuMsOf } from './process-tree.js';

const READY_MS = 60_000;

export type Product = 'Steppe' | 'Nomad';

/** An agent that is server and client, with its data on disk. */
export interface ComparedAgent {
  readonly url: string;
  readonly pid: number;
  /** Its only task driver. */
  readonly driver: string;
  /** CPU time of the agent and its helper processes so far, in milliseconds. */
  cpuMs(): number;
  stop(): Promise<void>;
}

export interface ComparedAgentOptions {
  /** Where the agent gets a directory of its own. */
  readonly folder: string;
  /** The only task driver. */
  readonly driver: string;
  /** The `config` block of its plugin. */
  readonly driverConfig: string;
  /** `main.mjs` of another build of Steppe; default: this one. */
  readonly main?: string;
  /** URL of a Vault for its tasks. */
  readonly vault?: string;
  /** Whether to pass `-dev`. */
  readonly isDev?: boolean;
  /** For regions with several nodes. With the host of a `server`, the agent is only a client. */
  readonly node?: { readonly name: string; readonly allocations: string; readonly server?: string };
}

export const hasNomad = programOnPath('nomad') !== undefined;
export const NO_NOMAD = 'Without a baseline: `nomad` is not installed on this machine.';

/** Starts an agent of either product with the same configuration. Resolves when its node is ready. */
export async function startComparedAgent(product: Product, options: ComparedAgentOptions): Promise<ComparedAgent> {
  const host = ownLoopbackHost();
  const folder = join(options.folder, product.toLowerCase());
  mkdirSync(folder);
  const file = join(folder, 'agent.hcl');
  writeFileSync(file, configuration(host, { ...options, folder }));
  const args = ['agent', `-config=${file}`, ...(options.isDev === true ? ['-dev'] : [])];
  const program =
    product === 'Steppe'
      ? new Program(options.main ?? MAIN, args)
      : new Program(programOnPath('nomad') ?? '', args, { runner: [] });
  const url = `http://${host}:4646`;
  const stop = async (): Promise<void> => {
    program.kill('SIGTERM');
    await program.exit;
  };
  try {
    await program.waitFor('agent started!');
    await eventually(READY_MS, async () => {
      const nodes = (await (await fetch(`${url}/v1/nodes`)).json()) as readonly NodeStub[];
      const own = nodes.find(({ Name }) => Name === (options.node?.name ?? Name));
      if (own?.Status !== 'ready' || own.Drivers[options.driver]?.Healthy !== true) throw new Error(program.output);
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, pid: program.pid, driver: options.driver, cpuMs: () => cpuMsOf(program.pid), stop };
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
const configuration = (
  host: string,
  { folder, driver, driverConfig, node, isDev, vault }: ComparedAgentOptions,
): string => `
  ${node === undefined ? '' : `name = "${node.name}"`}
  bind_addr = "${host}"
  advertise {
    http = "${host}"
    rpc = "${host}"
    serf = "${host}"
  }
  ${isDev === true ? '' : `data_dir = "${folder}/data"`}
  disable_update_check = true
  server {
    enabled = ${node?.server === undefined}
    bootstrap_expect = ${node?.server === undefined ? 1 : 0}
  }
  client {
    enabled = true
    ${node === undefined ? '' : `alloc_dir = "${node.allocations}"`}
    ${node?.server === undefined ? '' : `servers = ["${node.server}:4647"]`}
    network_interface = "lo"
    options = {
      "driver.allowlist" = "${driver}"
      "fingerprint.denylist" = "consul,${vault === undefined ? 'vault,' : ''}env_aws,env_azure,env_digitalocean,env_gce"
    }
  }
  consul {
    address = "unix://${folder}/no-consul.sock"
    auto_advertise = false
    client_auto_join = false
    server_auto_join = false
  }
  ${vault === undefined ? '' : vaultBlock(vault)}
  plugin "${driver}" {
    config {
      ${driverConfig}
    }
  }
`;
