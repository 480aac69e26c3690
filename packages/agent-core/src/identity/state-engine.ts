import type { AgentConfig } from '@steppe/config';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { serverDir } from './create-identity.js';

/** Directory of a server's etcd member, within its data directory. */
export const memberDir = (directory: string): string => join(directory, 'etcd');

/** Whether a server runs an etcd member itself, or did in its previous run and may have to migrate its state back. */
export function runsMember(config: AgentConfig): boolean {
  const { state, bootstrapExpect } = config.server;
  const directory = serverDir(config);
  if (directory === undefined) return false;
  if (state.engine === 'etcd') return state.etcd.addresses.length === 0;
  return state.engine === '' && (bootstrapExpect > 1 || existsSync(join(memberDir(directory), 'member.json')));
}

/** Whether the state is stored on this server only, so that the region cannot have other servers. */
export function isEmbedded(config: AgentConfig): boolean {
  return config.server.state.engine !== 'etcd' && !runsMember(config);
}
