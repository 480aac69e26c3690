import { joinHostPort, type Member } from '@steppe/values/internal';

/** A server, as described by its member's tags. */
export interface ServerMember {
  readonly member: Member;
  /** Server UUID; `unknown` if the member does not have the tag. */
  readonly id: string;
  readonly region: string;
  readonly datacenter: string;
  /** Program version, such as `2.0.6+steppe.0.1.0`. */
  readonly build: string;
  /** RPC address for other servers, `host:port`: the gossip address with the RPC port. */
  readonly peerAddress: string;
  /** RPC address for clients, `host:port`. */
  readonly clientAddress: string;
  /** `bootstrap_expect`; 0 if not set. */
  readonly expect: number;
  /** Where the etcd members of other servers connect, `host:port`; absent if the server runs none. */
  readonly etcdAddress?: string;
}

const VERSION = /^v?\d+(\.\d+)*(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$/;
const INTEGER = /^-?\d{1,9}$/;

/**
 * Parses the tags of a server, by the same rules as Nomad. Returns `undefined` if the member has another role or a
 * required tag is invalid.
 */
export function parseServerMember(member: Member): ServerMember | undefined {
  const { tags } = member;
  if (tags['role'] !== 'nomad') return undefined;
  const port = integer(tags['port']);
  if (port === undefined || !VERSION.test(tags['build'] ?? '')) return undefined;
  const expect = integer(tags['expect'] ?? '0');
  if (expect === undefined || integer(tags['raft_vsn'] ?? '0') === undefined) return undefined;
  const etcdPort = integer(tags['etcd_port']);
  return {
    member,
    id: tags['id'] ?? 'unknown',
    region: tags['region'] ?? '',
    datacenter: tags['dc'] ?? '',
    build: tags['build'] ?? '',
    peerAddress: joinHostPort(member.address, port),
    clientAddress: joinHostPort(tags['rpc_addr'] ?? member.address, port),
    expect,
    ...(etcdPort === undefined ? {} : { etcdAddress: joinHostPort(member.address, etcdPort) }),
  };
}

/**
 * Returns why a member may not join a pool of servers, or `undefined` if it may. The message is the same as in Nomad.
 */
export function refuseNonServer(member: Member): string | undefined {
  return parseServerMember(member) === undefined ? `member '${member.name}' is not a server` : undefined;
}

const integer = (text: string | undefined): number | undefined =>
  text !== undefined && INTEGER.test(text) ? Number(text) : undefined;
