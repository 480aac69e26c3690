import { Secret } from '@steppe/values';
import {
  goBool,
  goBytes,
  goDuration,
  goIndex,
  goObject,
  goSecret,
  goString,
  goStringMap,
  goStrings,
  goStruct,
  goTime,
} from '../wire/go-struct.js';
import { WireFields } from '../wire/wire-fields.js';
import type { WireOf } from '../wire/wire-schema.js';

const ASSERTION_KEY_WIRE = goStruct('OIDCClientAssertionKey', {
  pemKey: goSecret('PemKey'),
  /** A path on the servers. */
  pemKeyFile: goString('PemKeyFile'),
  /** `kid`, `x5t` or `x5t#S256`. */
  keyIdHeader: goString('KeyIDHeader'),
  keyId: goString('KeyID'),
  pemCert: goString('PemCert'),
  /** A path on the servers. */
  pemCertFile: goString('PemCertFile'),
});

const CLIENT_ASSERTION_WIRE = goStruct('OIDCClientAssertion', {
  /** `nomad`, `private_key` or `client_secret`. */
  keySource: goString('KeySource'),
  keyAlgorithm: goString('KeyAlgorithm'),
  audience: goStrings('Audience'),
  privateKey: goObject('PrivateKey', ASSERTION_KEY_WIRE),
  extraHeaders: goStringMap('ExtraHeaders'),
  /** Only shows whether the method has a client secret; the value in a request is ignored. */
  clientSecret: goSecret('ClientSecret'),
});

/** How the servers authenticate to an OIDC provider with a signed JWT. Stored ones have all defaults filled in. */
export type ClientAssertion = WireOf<typeof CLIENT_ASSERTION_WIRE>;

export const AUTH_METHOD_CONFIG_WIRE = goStruct('ACLAuthMethodConfig', {
  jwtValidationPubKeys: goStrings('JWTValidationPubKeys'),
  jwksUrl: goString('JWKSURL'),
  jwksCaCert: goString('JWKSCACert'),
  oidcDiscoveryUrl: goString('OIDCDiscoveryURL'),
  discoveryCaPem: goStrings('DiscoveryCaPem'),
  oidcClientId: goString('OIDCClientID'),
  oidcClientSecret: goSecret('OIDCClientSecret'),
  oidcClientAssertion: goObject('OIDCClientAssertion', CLIENT_ASSERTION_WIRE),
  oidcScopes: goStrings('OIDCScopes'),
  oidcEnablePkce: goBool('OIDCEnablePKCE'),
  oidcDisableUserInfo: goBool('OIDCDisableUserInfo'),
  allowedRedirectUris: goStrings('AllowedRedirectURIs'),
  boundAudiences: goStrings('BoundAudiences'),
  boundIssuer: goStrings('BoundIssuer'),
  signingAlgs: goStrings('SigningAlgs'),
  clockSkewLeewayNs: goDuration('ClockSkewLeeway'),
  expirationLeewayNs: goDuration('ExpirationLeeway'),
  notBeforeLeewayNs: goDuration('NotBeforeLeeway'),
  /** From a claim, or a JSON pointer to one, to the name after `value.`. */
  claimMappings: goStringMap('ClaimMappings'),
  /** The same for names after `list.`. */
  listClaimMappings: goStringMap('ListClaimMappings'),
  verboseLogging: goBool('VerboseLogging'),
});

export type AuthMethodConfig = WireOf<typeof AUTH_METHOD_CONFIG_WIRE>;

/** Its encoder **reveals** the secrets; see {@link encodeAuthMethod}. */
export const AUTH_METHOD_WIRE = goStruct('ACLAuthMethod', {
  name: goString('Name'),
  /** `JWT` or `OIDC`; any string before validation. */
  type: goString('Type'),
  /** `local` or `global`; any string before validation. */
  tokenLocality: goString('TokenLocality'),
  tokenNameFormat: goString('TokenNameFormat'),
  maxTokenTtlNs: goDuration('MaxTokenTTL'),
  isDefault: goBool('Default'),
  config: goObject('Config', AUTH_METHOD_CONFIG_WIRE),
  /** Base64; different for each version of a method. Anybody can read it, so no secret goes into it. */
  hash: goBytes('Hash'),
  createTimeNs: goTime('CreateTime'),
  modifyTimeNs: goTime('ModifyTime'),
  createIndex: goIndex('CreateIndex'),
  modifyIndex: goIndex('ModifyIndex'),
});

type Decoded = WireOf<typeof AUTH_METHOD_WIRE>;

/** An identity provider whose JWTs can be exchanged for ACL tokens. */
export interface AuthMethod extends Omit<Decoded, 'config'> {
  readonly config: AuthMethodConfig;
}

/** The body of a write. Empty and undefined fields keep their stored values. */
export interface AuthMethodChange extends Omit<Decoded, 'isDefault'> {
  readonly isDefault: boolean | undefined;
  /** Keys of `Config` that mean nothing. A misspelled one can disable a check. */
  readonly unknownKeys: readonly string[];
}

/** Only asymmetric ones: with `none` or HMAC, whoever knows a public key could sign. */
export const isSigningAlgorithm = (name: string): boolean => /^(?:[RPE]S(?:256|384|512)|EdDSA|Ed25519)$/.test(name);

/** The API's placeholder for a secret. */
export const REDACTED_SECRET = 'redacted';

/** The secrets of a method; empty strings for those that it does not have. */
export type AuthMethodSecrets = Readonly<Record<'clientSecret' | 'pemKey', string>>;

export const secretsOf = ({ oidcClientSecret, oidcClientAssertion }: AuthMethodConfig): AuthMethodSecrets => ({
  clientSecret: oidcClientSecret.reveal(),
  pemKey: oidcClientAssertion?.privateKey?.pemKey.reveal() ?? '',
});

export function withSecrets(config: AuthMethodConfig, secrets: AuthMethodSecrets): AuthMethodConfig {
  const assertion = config.oidcClientAssertion;
  const clientSecret = new Secret(secrets.clientSecret);
  const privateKey = assertion?.privateKey && { ...assertion.privateKey, pemKey: new Secret(secrets.pemKey) };
  return {
    ...config,
    oidcClientSecret: clientSecret,
    oidcClientAssertion: assertion && { ...assertion, clientSecret, privateKey },
  };
}

export function withoutSecrets(config: AuthMethodConfig): AuthMethodConfig {
  const { clientSecret, pemKey } = secretsOf(config);
  return withSecrets(config, { clientSecret: clientSecret && REDACTED_SECRET, pemKey: pemKey && REDACTED_SECRET });
}

/** A method as the API shows it, with its secrets redacted. */
export const encodeAuthMethod = (method: AuthMethod) =>
  AUTH_METHOD_WIRE.encode({ ...method, config: withoutSecrets(method.config) });

/** One row of `GET /v1/acl/auth-methods`, which anybody may read. */
export const encodeAuthMethodStub = (method: AuthMethod) => ({
  CreateIndex: method.createIndex,
  Default: method.isDefault,
  Hash: method.hash,
  ModifyIndex: method.modifyIndex,
  Name: method.name,
  Type: method.type,
});

/** Decodes a complete method. @throws WIRE_INVALID */
export function decodeAuthMethod(value: unknown): AuthMethod {
  const method = AUTH_METHOD_WIRE.decode(value);
  return { ...method, config: method.config ?? AUTH_METHOD_CONFIG_WIRE.decode({}) };
}

/** Decodes a request body. @throws WIRE_INVALID */
export function decodeAuthMethodChange(value: unknown): AuthMethodChange {
  const method = AUTH_METHOD_WIRE.decode(value);
  const given = new WireFields('ACLAuthMethod', value);
  const known = new Set(Object.values(AUTH_METHOD_CONFIG_WIRE.fields).map(({ name }) => name.toLowerCase()));
  return {
    ...method,
    isDefault: given.value('Default') === undefined ? undefined : method.isDefault,
    unknownKeys: Object.keys(given.value('Config') ?? {}).filter((key) => !known.has(key.toLowerCase())),
  };
}
