import { Cluster, type ClusterOptions } from '@steppe/test/kit';
import { createTempDirectory, programOnPath } from '@steppe/testing';
import { SecureCluster } from './secure-cluster.js';

export type Product = 'Steppe' | 'Nomad';

const NOMAD = programOnPath('nomad');
export const hasNomad = NOMAD !== undefined;
export const NO_NOMAD = 'Without a baseline: `nomad` is not installed on this machine.';

/** Benchmarks run Node.js as users do, without the flags of the tests. */
const runner = [process.execPath];

/** A cluster for measuring Steppe alone. */
export const createSteppeCluster = ({ defaults, ...options }: ClusterOptions = {}): Cluster =>
  new Cluster({ ...options, defaults: { runner, ...defaults } });

export interface ComparedOptions extends Omit<ClusterOptions, 'defaults'> {
  /** Whether the agents have ACLs and TLS, as `steppe init` sets them up. */
  readonly isSecure?: boolean;
  /** With `isSecure`, leaves RPC without TLS, so that simulated nodes can join. */
  readonly hasFleet?: boolean;
  /** Further HCL for all agents. */
  readonly config?: string;
  /** `main.mjs` of another build of Steppe; default: this one. */
  readonly main?: string | undefined;
}

/** A cluster of either product with the same configuration, which looks for no services outside the benchmark. */
export function createComparedCluster(product: Product, options: ComparedOptions = {}): Cluster {
  const { directory = createTempDirectory(), main } = options;
  const config = `
    disable_update_check = true
    consul {
      address = "unix://${directory}/no-consul.sock"
      auto_advertise = false
      client_auto_join = false
      server_auto_join = false
    }
    ${options.config ?? ''}`;
  const program =
    product === 'Steppe'
      ? { runner, ...(main !== undefined && { executable: main }) }
      : { executable: NOMAD ?? 'nomad', runner: [] };
  const all = { ...options, directory, defaults: { ...program, config } };
  const securesRpc = options.hasFleet !== true;
  const security = { renews: product === 'Steppe' && securesRpc, securesRpc };
  return options.isSecure === true ? new SecureCluster(all, security) : new Cluster(all);
}
