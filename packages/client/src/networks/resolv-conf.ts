import { isIPv4 } from 'node:net';
import type { DnsSettings } from '../drivers/alloc-context.js';
import type { TextReader } from '../host/text-reader.js';

/** A file that cannot be read has no settings. */
export async function readResolvConf(path: string, read: TextReader): Promise<DnsSettings> {
  const lines = (await read(path).catch(() => '')).split('\n').map((line) => line.trim().split(/\s+/));
  const valuesOf = (...keys: readonly string[]): readonly string[][] =>
    lines.filter(([first = '']) => keys.includes(first)).map(([, ...values]) => values);
  return {
    servers: valuesOf('nameserver').flatMap(([server = '']) => server),
    // If there are several such lines, the resolver uses the last.
    searches: valuesOf('search', 'domain').at(-1) ?? [],
    options: valuesOf('options').flat(),
  };
}

/** Whether a server can be reached from a group's network, which has its own loopback interface and no IPv6. */
export const isReachable = (server: string): boolean => isIPv4(server) && !/^(127|0)\./.test(server);
