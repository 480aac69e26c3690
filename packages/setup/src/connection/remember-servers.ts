import type { Environment } from '@steppe/runtime/internal';
import { lstatSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { readFields, requireConnectionFile, writeFields } from './connection-file.js';
import { outerServersIn, type SavedConnection } from './saved-connection.js';

/** The addresses of the region's servers, as one of them has reported them. */
interface Reported extends Pick<SavedConnection, 'outerServers'> {
  readonly servers: readonly string[];
}

/**
 * Stores the reported servers in the saved connection, unless that has been replaced meanwhile. Never throws. Outer
 * addresses are kept out of `servers`, which has one address for each server.
 */
export function rememberServers(
  used: SavedConnection,
  { servers, outerServers }: Reported,
  environment: Environment,
): void {
  try {
    const file = requireConnectionFile(environment);
    const fields = readFields(file);
    const earlier: readonly string[] = Array.isArray(fields['servers']) ? fields['servers'].map(String) : [];
    const earlierOuter = outerServersIn(fields['outerServers'], earlier).outerServers;
    const [first] = servers;
    if (first === undefined || fields['address'] !== used.address) return;
    if (earlier.join() === servers.join() && isDeepStrictEqual(earlierOuter, outerServers)) return;
    // A symbolic link is left alone, because another tool manages its target.
    if (!lstatSync(file).isFile()) return;
    // An address that was never listed is kept, because it may be a load balancer or a DNS name.
    const own = earlier.find((inner) => [inner, earlierOuter?.[inner]].includes(used.address));
    const hasLeft = own !== undefined && ![...servers, ...Object.values(outerServers ?? {})].includes(used.address);
    const nextServer = own !== undefined && servers.includes(own) ? own : first;
    const successor = own === used.address ? nextServer : (outerServers?.[nextServer] ?? nextServer);
    writeFields(file, { ...fields, address: hasLeft ? successor : used.address, servers, outerServers });
  } catch {
    // Commands also work with a home directory that is read-only.
  }
}
