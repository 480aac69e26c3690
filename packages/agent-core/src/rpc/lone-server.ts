import type { AgentConfig } from '@steppe/config';
import { isLocalPeer } from '@steppe/runtime/internal';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { serverDir } from '../identity/create-identity.js';
import { isEmbedded } from '../identity/state-engine.js';

export const NO_CLUSTER_KEY =
  'this server has no cluster key, so it accepts no other server: give all servers the same server { encrypt = "KEY" } ' +
  'from `steppe operator gossip keyring generate`, or insecure = true to let everybody join';

export function keyringFile(config: AgentConfig): string | undefined {
  const directory = serverDir(config);
  return directory && join(directory, 'serf.keyring');
}

/** Whether a server must run alone, because without a cluster key it could not authenticate other servers. */
export function staysAlone(config: AgentConfig): boolean {
  const { server, insecure, devMode, acl, addresses } = config;
  if (!server.enabled || insecure || !server.encrypt.isEmpty || existsSync(keyringFile(config) ?? '')) return false;
  // A dev agent without ACLs is exempt, because its API already gives every local process all rights.
  const isOnLoopback = [addresses.rpc, addresses.serf].every((remoteAddress) => isLocalPeer({ remoteAddress }));
  return !(devMode && acl.enabled !== true && isOnLoopback);
}

/** Whether a server cannot start, because it shares its state with other servers but would have to run alone. */
export const lacksClusterKey = (config: AgentConfig): boolean => staysAlone(config) && !isEmbedded(config);
