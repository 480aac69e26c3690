import { computed, encoderOf, field } from '@steppe/domain/internal';
import { INTEGER, listOf, named, objectOf, oneOf, TEXT, UNIX_TIME } from '@steppe/http/schema';
import type { SigningKey } from '@steppe/state';

/** The public keys as a JWK Set. */
export const PUBLIC_KEYS = named(
  'JSONWebKeySet',
  objectOf({
    keys: listOf(named('JSONWebKey', objectOf({ alg: TEXT, e: TEXT, kid: TEXT, kty: TEXT, n: TEXT, use: TEXT }))),
  }),
);

export const OIDC_CONFIGURATION = computed<string>('OIDCDiscoveryConfig')({
  id_token_signing_alg_values_supported: field(listOf(TEXT), () => ['RS256']),
  issuer: field(TEXT, (issuer) => issuer),
  jwks_uri: field(TEXT, (issuer) => `${issuer.replace(/\/$/, '')}/.well-known/jwks.json`),
  response_types_supported: field(listOf(TEXT), () => ['code']),
  subject_types_supported: field(listOf(TEXT), () => ['public']),
});
export const encodeOidcConfiguration = encoderOf(OIDC_CONFIGURATION);

/** The metadata of a root key. */
export const ROOT_KEY = computed<SigningKey>('RootKeyMeta')({
  // Nomad reports only the algorithm that encrypts variables.
  Algorithm: field(TEXT, () => 'aes256-gcm'),
  CreateIndex: field(INTEGER, (key) => key.createIndex),
  CreateTime: field(UNIX_TIME, (key) => key.createTimeMs * 1_000_000),
  KeyID: field(TEXT, (key) => key.id),
  ModifyIndex: field(INTEGER, (key) => key.modifyIndex),
  PublishTime: field(UNIX_TIME, (key) => (key.publishTimeMs ?? 0) * 1_000_000),
  State: field(oneOf('active', 'inactive', 'prepublished', 'rekeying'), (key) => key.state),
});
export const encodeRootKey = encoderOf(ROOT_KEY);

export const KEY_ROTATED = named('KeyringRotateResponse', objectOf({ Index: INTEGER, Key: ROOT_KEY }));
