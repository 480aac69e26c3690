import type { Job } from '@steppe/domain';
import { DEFAULT_VAULT_IDENTITY, lacksVaultIdentity } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';

/** Nomad accepts a task that has no identity for Vault, which then fails on its node. */
export const vaultWarnings = ({ taskGroups }: Job): readonly string[] =>
  taskGroups
    .flatMap(({ tasks }) => tasks)
    .filter(lacksVaultIdentity)
    .map(
      ({ name }) =>
        `task ${goQuote(name)} cannot log in to Vault and will fail: give it an identity named ${DEFAULT_VAULT_IDENTITY}, or set vault.default_identity on the servers`,
    );
