import { VaultClient } from '../connection/vault-client.js';
import { VaultFingerprinter } from '../connection/vault-fingerprinter.js';
import { NodeSessions, type NodeSessionsDeps } from '../tokens/node-sessions.js';

export type VaultPartsDeps = Omit<NodeSessionsDeps, 'api'>;

/** What only a node with Vault loads. */
export interface VaultParts {
  readonly api: VaultClient;
  readonly sessions: NodeSessions;
  readonly fingerprinter: VaultFingerprinter;
}

export function createVaultParts(deps: VaultPartsDeps): VaultParts {
  const api = new VaultClient(deps.settings, deps);
  return { api, sessions: new NodeSessions({ ...deps, api }), fingerprinter: new VaultFingerprinter({ ...deps, api }) };
}
