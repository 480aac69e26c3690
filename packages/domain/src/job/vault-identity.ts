import type { Task } from './task.js';

/** The identity with which a task logs in to Vault. */
export const DEFAULT_VAULT_IDENTITY = 'vault_default';

/** Whether a task uses the default Vault cluster, and has no identity to log in with. */
export const lacksVaultIdentity = ({ vault, identities }: Task): boolean =>
  vault !== undefined &&
  (vault.cluster || 'default') === 'default' &&
  !identities.some(({ name }) => name === DEFAULT_VAULT_IDENTITY);
