import type { AllocatedPort } from '@steppe/domain';
import type { Clock, Logger } from '@steppe/runtime';
import type { GroupNetwork } from '../../drivers/alloc-context.js';

/** Where a node finds its CNI networks. */
export interface CniOptions {
  /** Directories of the plugins, separated by `:`. */
  readonly path: string;
  /** Directory of the networks' configuration files. */
  readonly configDir: string;
}

export interface CniRequest {
  readonly allocId: string;
  /** Name of the network, without `cni/`. */
  readonly name: string;
  /** Path of the group's network namespace. */
  readonly namespace: string;
  readonly ports: readonly AllocatedPort[];
  /** The value of `CNI_ARGS`. */
  readonly args: string;
  readonly signal: AbortSignal;
}

export type CniAddresses = Pick<GroupNetwork, 'address' | 'addressIpv6' | 'interfaceName' | 'dns'>;

/** Connects the namespaces of groups to CNI networks. */
export interface CniNetworks {
  /** Idempotent, also across restarts. An attachment of an earlier namespace is released first. */
  attach(request: CniRequest): Promise<CniAddresses>;
  /** Never rejects: plugins that fail are called again in the background. */
  detach(allocId: string): Promise<void>;
  /** Detaches unknown allocations, and resumes the retries of an earlier process. */
  detachOthers(isKnown: (allocId: string) => boolean): Promise<void>;
}

export interface CniNetworksDeps {
  /** Directory of the records; `undefined` for a node that keeps nothing across a restart. */
  readonly records: string | undefined;
  /** Ends the work in the background. */
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Name of the records' directory in the state directory. */
export const CNI_RECORDS = 'cni';
