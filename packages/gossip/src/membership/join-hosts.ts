import { isIP, isIPv6 } from 'node:net';
import { mapLimit } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import type { Serf, SerfJoinOptions } from '../serf/serf.js';
import type { GossipAddress } from '../transport/transport.js';
import type { JoinResult } from './membership.js';
import { systemResolver, type Resolver } from './resolver.js';

/** Often given by mistake. */
const RPC_PORT = 4647;

/** A parsed join address. */
interface JoinAddress {
  /** IP address or DNS name. */
  readonly host: string;
  readonly port: number;
}

const MAX_PORT = 65_535;
const CONCURRENT_LOOKUPS = 16;
const SHOWN_ERRORS = 10;

/** Joins all addresses of the hosts, each given as `host` or `host:port`. */
export async function joinHosts(
  serf: Serf,
  hosts: readonly string[],
  options: SerfJoinOptions,
  resolver: Resolver = systemResolver,
): Promise<JoinResult> {
  const errors: string[] = [];
  const resolve = async (text: string): Promise<readonly GossipAddress[]> => {
    try {
      options.signal?.throwIfAborted();
      return await resolveHost(serf, text, resolver);
    } catch (error) {
      errors.push(`failed to resolve ${text}: ${errorMessage(error)}`);
      return [];
    }
  };
  const found = await mapLimit(hosts, CONCURRENT_LOOKUPS, resolve);
  const { joined, failures } = await serf.join(found.flat(), options);
  for (const { address, error } of failures) {
    const hint = address.port === RPC_PORT ? ' (4647 is the RPC port of servers; gossip listens on 4648)' : '';
    errors.push(`failed to join ${joinHostPort(address.host, address.port)}: ${errorMessage(error)}${hint}`);
  }
  return { joined, errors };
}

/** The causes of a failed join, in a message of limited length. */
export function summarizeErrors(errors: readonly string[], separator = '; '): string {
  const more = errors.length > SHOWN_ERRORS ? [`and ${errors.length - SHOWN_ERRORS} more`] : [];
  return [...errors.slice(0, SHOWN_ERRORS), ...more].join(separator) || 'no address to join';
}

/** The addresses of `host` or `host:port`. @throws if it is malformed or unknown */
export async function resolveHost(
  serf: Serf,
  text: string,
  resolver: Resolver = systemResolver,
): Promise<readonly GossipAddress[]> {
  // The default is this member's own port, because the members of a pool usually use the same one.
  const address = parseJoinAddress(text, serf.local().port);
  if (typeof address === 'string') throw new Error(address);
  return (await resolver(address.host)).map((host) => ({ host, port: address.port }));
}

/**
 * Parses `ip`, `ip:port`, `[ipv6]:port`, a DNS name with an optional port, or any of these after `nodename/`.
 * @returns the reason if the string is not a valid address
 */
export function parseJoinAddress(text: string, defaultPort: number): JoinAddress | string {
  const slash = text.indexOf('/');
  const address = slash === -1 ? text : text.slice(slash + 1);
  if (slash === 0) return 'empty node name provided';
  if (isIPv6(address)) return { host: address, port: defaultPort };
  const match = /^(?:\[([^\]]+)\]|([^:[\]]+))(?::(\d{1,5}))?$/.exec(address);
  const host = match?.[1] ?? match?.[2] ?? '';
  if (match === null || (match[1] !== undefined && !isIPv6(host))) return 'not a host with an optional port';
  const port = match[3] === undefined ? defaultPort : Number(match[3]);
  if (port < 1 || port > MAX_PORT) return `invalid port ${match[3]}`;
  if (isIP(host) === 0 && !/^[A-Za-z0-9_]([A-Za-z0-9_.-]{0,252})$/.test(host)) return 'not a host name';
  return { host, port };
}
