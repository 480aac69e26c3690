import type { DnsGateway } from '@steppe/client/internal';
import { parseRecursor } from '@steppe/config/internal';
import type { Recursor } from './forwarder.js';

/** As in the C library. */
const MAX_NODE_SERVERS = 3;

/** The configured recursors, or else the node's name servers. */
export async function readRecursors(configured: readonly string[], gateway: DnsGateway): Promise<Recursor[]> {
  const servers = configured.length > 0 ? configured : (await gateway.readNodeServers()).slice(0, MAX_NODE_SERVERS);
  return servers.flatMap((server) => parseRecursor(server) ?? []);
}
