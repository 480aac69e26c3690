import { duration, nullableBool, string, stringMap, strings, type ConfigOf, type FreeForm } from './field.js';
import { formSettings } from './form-settings.js';

/** Keys of `vault { default_identity { … } }`. */
export const VAULT_IDENTITY_SETTINGS = {
  aud: strings('replace', { wire: 'Audience' }),
  /** 0: tokens do not expire. */
  ttl: duration('0s', { wire: 'TTL' }),
  env: nullableBool(false, { nullByDefault: true }),
  file: nullableBool(false, { nullByDefault: true }),
  filepath: string(),
  extra_claims: stringMap(),
};

export type VaultIdentitySettings = ConfigOf<typeof VAULT_IDENTITY_SETTINGS>;

/**
 * Returns the settings of `vault.default_identity` with their defaults; `undefined` without the block.
 * @throws CONFIG_KEY_UNKNOWN, CONFIG_VALUE_INVALID for an invalid configuration built in code
 */
export const vaultIdentitySettings = (form: FreeForm = null): VaultIdentitySettings | undefined =>
  form === null ? undefined : formSettings(form, VAULT_IDENTITY_SETTINGS, 'vault.default_identity');
