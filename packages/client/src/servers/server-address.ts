import { goQuote } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { isIPv6 } from 'node:net';
import { clientError, type ClientError } from '../errors.js';

/** Default RPC port of servers. */
const DEFAULT_RPC_PORT = 4647;

/** A parsed server address. */
export interface ServerAddress {
  /** Host name or IP address, IPv6 without brackets. */
  readonly host: string;
  readonly port: number;
}

/** Resolves a host to an IP address and returns IP addresses unchanged. Rejects if there is none. */
export type HostResolver = (host: string) => Promise<string>;

/**
 * Parses `host`, `host:port`, `[ipv6]`, `[ipv6]:port` or a bare IPv6 address; the default port is 4647.
 * @throws CLIENT_SERVER_ADDRESS_INVALID
 */
export function parseServerAddress(text: string): ServerAddress {
  if (isIPv6(text)) return { host: text, port: DEFAULT_RPC_PORT };
  const parts = /^(?:\[(?<bracketed>[^[\]\s]+)\]|(?<plain>[^[\]:/\s]+))(?::(?<port>\d{1,5}))?$/.exec(text)?.groups;
  const { bracketed, plain, port = `${DEFAULT_RPC_PORT}` } = parts ?? {};
  const host = bracketed ?? plain;
  if (host === undefined || (bracketed !== undefined && !isIPv6(bracketed))) {
    throw invalid(text, 'must be host or host:port, with an IPv6 address in brackets');
  }
  const number = Number(port);
  if (number < 1 || number > 65_535) throw invalid(text, `port ${port} is not between 1 and 65535`);
  return { host, port: number };
}

export function isServerAddress(value: unknown): value is string {
  if (typeof value !== 'string') return false;
  try {
    parseServerAddress(value);
    return true;
  } catch {
    return false;
  }
}

/** `host:port`, IPv6 in brackets. */
export function formatServerAddress({ host, port }: ServerAddress): string {
  return joinHostPort(host, port);
}

/**
 * Resolves an address to `ip:port`.
 * @throws CLIENT_SERVER_ADDRESS_INVALID, and errors of the resolver
 */
export async function resolveServerAddress(text: string, resolve: HostResolver): Promise<string> {
  const { host, port } = parseServerAddress(text);
  return formatServerAddress({ host: await resolve(host), port });
}

const invalid = (address: string, reason: string): ClientError =>
  clientError(
    { code: 'CLIENT_SERVER_ADDRESS_INVALID', address },
    `invalid server address ${goQuote(address)}: ${reason}`,
  );
