import { isHost } from '@steppe/certificates/internal';
import { bracketHost, joinHostPort } from '@steppe/values/internal';
import { isIPv6 } from 'node:net';

export interface Endpoint {
  /** A DNS name, or an IP address without brackets. */
  readonly host: string;
  readonly port: number;
}

export const isPort = (port: number): boolean => Number.isInteger(port) && port >= 1 && port <= 65_535;

export const isLoopback = (address: string): boolean => address === '::1' || address.startsWith('127.');

export const formatEndpoint = ({ host, port }: Endpoint): string => joinHostPort(host, port);

/** Parses `HOST`, `HOST:PORT`, an IPv6 address with or without brackets, or an `https` URL without a path. */
export function parseEndpoint(text: string, defaultPort?: number): Endpoint | undefined {
  const authority = isIPv6(text) ? bracketHost(text) : text.replace(/^https:\/\/([^/]*)\/?$/i, '$1');
  const [, bracketed, plain, digits] = /^(?:\[(.+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(authority) ?? [];
  const host = bracketed ?? plain ?? '';
  const port = Number(digits ?? defaultPort);
  return isHost(host) && isPort(port) && isIPv6(host) === (bracketed !== undefined) ? { host, port } : undefined;
}
