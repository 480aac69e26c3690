import type { Environment } from '@steppe/runtime/internal';
import { lstatSync } from 'node:fs';
import { readFields, requireConnectionFile, writeFields } from './connection-file.js';
import type { SavedConnection } from './saved-connection.js';

/** Stores the servers that one of them has reported, unless the connection was replaced meanwhile. Never throws. */
export function rememberServers(used: SavedConnection, servers: readonly string[], environment: Environment): void {
  try {
    const file = requireConnectionFile(environment);
    const fields = readFields(file);
    const earlier: readonly unknown[] = Array.isArray(fields['servers']) ? fields['servers'] : [];
    if (servers.length === 0 || fields['address'] !== used.address || earlier.join() === servers.join()) return;
    // A link belongs to whatever manages its target.
    if (!lstatSync(file).isFile()) return;
    // An address that was never listed may be a load balancer or a DNS name.
    const hasLeft = earlier.includes(used.address) && !servers.includes(used.address);
    writeFields(file, { ...fields, address: hasLeft ? servers[0] : used.address, servers });
  } catch {
    // Commands also work with a home directory that is read-only.
  }
}
