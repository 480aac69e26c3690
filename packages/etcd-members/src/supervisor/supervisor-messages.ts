/** Incremented on every incompatible change to the protocol between agent and supervisor. */
export const SUPERVISOR_PROTOCOL = 3;

/**
 * Supervisors of these protocols understand every call, but are replaced: 1 restarts etcd without checking that it is
 * still the same version, and 2 cuts all tunnels at once when a CA is removed.
 */
export const OUTDATED_SUPERVISOR_PROTOCOLS: readonly number[] = [1, 2];

/**
 * The socket on which the supervisor listens for its agent. Running supervisors of earlier releases use the same name.
 */
export const SUPERVISOR_SOCKET = 'keeper.sock';

/** TLS settings for the tunnels between servers. Certificates and keys are PEM. */
export interface TunnelTls {
  /** Concatenated certificates of the trusted CAs. */
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  readonly ciphers?: string;
  /**
   * Whether every certificate must contain `server.<region>.nomad`. `false` also accepts certificates without any name,
   * and is only safe if the CAs issue only server certificates.
   */
  readonly isNameNeeded: boolean;
}

/** How the supervisor connects its member to the members of the other servers. */
export interface TunnelSettings {
  /** Id of the local server. */
  readonly self: string;
  readonly region: string;
  /** Listen address for the tunnels of other servers. */
  readonly host: string;
  readonly port: number;
  readonly tls: TunnelTls;
  /** Only members of the same cluster are connected. Empty while the server belongs to none. */
  readonly cluster: string;
  /** `host:port` of the supervisors of the other servers, by server id. */
  readonly servers: Readonly<Record<string, string>>;
}

/** How to run etcd. */
export interface EtcdCommand {
  /** Absolute path. */
  readonly program: string;
  /** Expected version of the binary, which is not started otherwise. A running etcd of another version is replaced. */
  readonly version: string;
  readonly args: readonly string[];
}

/** Settings that the agent sends when it connects. */
export interface SupervisorOptions {
  /** How long etcd keeps running without an agent, in milliseconds. */
  readonly lingerMs: number;
}

/** How etcd exited. */
export interface EtcdExit {
  /** Whether etcd exited because it was removed from the cluster, in which case it is not restarted. */
  readonly wasRemoved: boolean;
  readonly reason: string;
}

/** A request from the agent of another server. */
export interface PeerRequest {
  readonly from: string;
  readonly name: string;
  readonly body?: unknown;
}

/** Name of a member's socket, as in its URL: `peer` for Raft traffic, `client` for agents. */
export const socketName = (serverId: string, channel: 'peer' | 'client'): string =>
  `${serverId}:${channel === 'peer' ? 1 : 2}`;
