import { INTEGER, listOf, named, objectOf, oneOf, TEXT, UNIX_TIME } from '@steppe/http/schema';

/** The public keys as a JWK Set. */
export const PUBLIC_KEYS = named(
  'JSONWebKeySet',
  objectOf({
    keys: listOf(named('JSONWebKey', objectOf({ alg: TEXT, e: TEXT, kid: TEXT, kty: TEXT, n: TEXT, use: TEXT }))),
  }),
);

export const OIDC_CONFIGURATION = named(
  'OIDCDiscoveryConfig',
  objectOf({
    id_token_signing_alg_values_supported: listOf(TEXT),
    issuer: TEXT,
    jwks_uri: TEXT,
    response_types_supported: listOf(TEXT),
    subject_types_supported: listOf(TEXT),
  }),
);

/** The metadata of a root key. */
export const ROOT_KEY = named(
  'RootKeyMeta',
  objectOf({
    Algorithm: TEXT,
    CreateIndex: INTEGER,
    CreateTime: UNIX_TIME,
    KeyID: TEXT,
    ModifyIndex: INTEGER,
    PublishTime: UNIX_TIME,
    State: oneOf('active', 'inactive', 'prepublished', 'rekeying'),
  }),
);

export const KEY_ROTATED = named('KeyringRotateResponse', objectOf({ Index: INTEGER, Key: ROOT_KEY }));
