import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import type { TunnelTls } from '../supervisor/supervisor-messages.js';
import type { Holdings } from './bootstrap.js';
import type { EtcdOptions } from './etcd-arguments.js';
import type { KnownServer } from './known-server.js';

export interface LocalMemberOptions extends EtcdOptions {
  /** The member's directory, accessible only to this user. */
  readonly folder: string;
  readonly serverId: string;
  readonly region: string;
  /** `server.bootstrap_expect` */
  readonly expect: number;
  /** Listen address for the tunnels of other servers. */
  readonly host: string;
  readonly port: number;
  /** Name or path of the etcd binary. */
  readonly program: string;
  /** An etcd version that is started even if the upgrade or downgrade to it is unsafe or unknown. */
  readonly forceVersion?: string;
  /** Directories to search for the binary, in the format of `PATH`. */
  readonly searchPath: string;
  /** How long etcd keeps running without its agent, in milliseconds. */
  readonly lingerMs: number;
  /** Path of the supervisor's script. Default: the one in this package. */
  readonly supervisorProgram?: string;
}

/** The server's state from before it used etcd. */
interface EarlierState {
  exists(): Promise<boolean>;
  /** Copies it to the cluster, whose only member is this server. Idempotent. */
  copy(): Promise<void>;
}

export interface LocalMemberDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The other servers of the region. */
  readonly servers: () => readonly KnownServer[];
  /** `undefined` if servers cannot authenticate each other. */
  readonly tls: () => TunnelTls | undefined;
  /** Called when a check finds a change in the member's log or health, or in the report of another server. */
  readonly onChange: () => void;
  readonly earlier: EarlierState;
  /** Whether this server is leaving the region. */
  readonly isLeaving: () => boolean;
  /** `undefined` while the state is not open. */
  readonly holdings?: (() => Holdings | undefined) | undefined;
}
