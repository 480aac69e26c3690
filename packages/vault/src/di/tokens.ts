import { token } from '@steppe/runtime/di';
import type { VaultApi as Api } from '../connection/vault-api.js';
import type { VaultSessions as Sessions } from '../tokens/vault-sessions.js';

/** Usable from the phase `work` on; `undefined` if Vault is not enabled. */
export type VaultApi = Api | undefined;
export const VaultApi = token<VaultApi>('@steppe/vault/VaultApi');

/** Usable from the phase `work` on; `undefined` if Vault is not enabled. */
export type VaultSessions = Sessions | undefined;
export const VaultSessions = token<VaultSessions>('@steppe/vault/VaultSessions');
