import { unknownClaimVariables } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import type { AgentConfig } from '../schema/agent-schema.js';
import { vaultIdentitySettings } from '../schema/vault-identity-settings.js';
import { vaultSettings } from '../schema/vault-settings.js';

const KEY = 'vault.default_identity';
/** Tokens contain times in whole seconds. */
const MIN_TTL_MS = 1_000;

const identityOf = (config: AgentConfig) =>
  config.server.enabled ? vaultIdentitySettings(vaultSettings(config)?.defaultIdentity) : undefined;

/** Refuses a default identity that would make every job with a `vault` block invalid. */
export function vaultIdentityProblem(config: AgentConfig): readonly [key: string, message: string] | undefined {
  const identity = identityOf(config);
  if (identity === undefined) return undefined;
  const { aud, ttlMs, file, filepath } = identity;
  if (aud.includes('')) return [`${KEY}.aud`, `${KEY}.aud must not contain an empty string`];
  if (ttlMs > 0 && ttlMs < MIN_TTL_MS) return [`${KEY}.ttl`, `${KEY}.ttl must be at least 1s`];
  return filepath !== '' && !file ? [`${KEY}.filepath`, `${KEY}.filepath needs file = true`] : undefined;
}

export function vaultIdentityWarnings(config: AgentConfig): readonly string[] {
  const identity = identityOf(config);
  if (identity === undefined) return [];
  const { aud, ttlMs, extraClaims } = identity;
  return [
    ...(aud.length === 0
      ? [`WARNING: ${KEY} has no aud; a role of Vault with bound_audiences refuses its tokens.`]
      : []),
    ...(ttlMs === 0 ? [`WARNING: ${KEY} has no ttl, so Vault accepts its tokens after their tasks have ended.`] : []),
    ...Object.entries(extraClaims).flatMap(([claim, text]) =>
      unknownClaimVariables(text).map(
        (variable) => `WARNING: ${KEY}.extra_claims: ${goQuote(claim)} has the unknown variable ${variable}.`,
      ),
    ),
  ];
}
