/** Changes when an agent and a keeper of different versions would misunderstand each other. */
export const KEEPER_PROTOCOL = 2;

/** Keepers of this protocol understand every call, but restart etcd without checking that it is still the same version. */
export const UNCHECKED_KEEPER_PROTOCOL = 1;

/** The keeper's socket for its agent. */
export const KEEPER_SOCKET = 'keeper.sock';

/** Certificates of a connection between servers, in PEM format. */
export interface TunnelTls {
  /** Certificates of the authorities that are accepted, one after another. */
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  readonly ciphers?: string;
  /**
   * Whether every certificate must contain `server.<region>.nomad`. `false` also accepts certificates without any name,
   * and is only safe if the authorities sign for nobody but servers.
   */
  readonly isNameNeeded: boolean;
}

/** How the keeper connects its member with those of the other servers. */
export interface TunnelSettings {
  /** Id of the own server. */
  readonly self: string;
  readonly region: string;
  /** Where other servers connect. */
  readonly host: string;
  readonly port: number;
  readonly tls: TunnelTls;
  /** Members are only connected with members of the same cluster; empty while the server belongs to none. */
  readonly cluster: string;
  /** `host:port` of the keepers of the other servers, by server id. */
  readonly servers: Readonly<Record<string, string>>;
}

/** An etcd process. */
export interface EtcdCommand {
  /** Absolute path. */
  readonly program: string;
  /** A running etcd of another version is replaced. The program is only started if it has this version. */
  readonly version: string;
  readonly args: readonly string[];
}

/** Settings that the agent sends when it connects. */
export interface KeeperOptions {
  /** How long etcd goes on without an agent, in milliseconds. */
  readonly lingerMs: number;
}

/** How etcd has ended. */
export interface EtcdExit {
  /** Whether etcd ended because the other members have removed it. It is then not started again. */
  readonly wasRemoved: boolean;
  readonly reason: string;
}

/** A question from the agent of another server. */
export interface ForeignQuestion {
  readonly from: string;
  readonly name: string;
  readonly body?: unknown;
}

/** Name of the socket of a member, as in its URL. `peer` is for other members, `client` for agents. */
export const socketName = (serverId: string, channel: 'peer' | 'client'): string =>
  `${serverId}:${channel === 'peer' ? 1 : 2}`;
