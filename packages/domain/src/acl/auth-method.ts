import { Secret } from '@steppe/values';
import { computed, field } from '../wire/computed-object.js';
import { encoderOf, FLAG, INTEGER, oneOf, TEXT } from '../wire/json-schema.js';
import { WireFields } from '../wire/wire-fields.js';
import { flag, integer, object, text, textList, textMap, type WireOf } from '../wire/wire-schema.js';
import { aclWireSchema, digest, durationNs, secret, timestampNs } from './acl-wire.js';

const ASSERTION_KEY_WIRE = aclWireSchema('OIDCClientAssertionKey', {
  pemKey: secret('PemKey'),
  /** A path on the servers. */
  pemKeyFile: text('PemKeyFile'),
  /** `kid`, `x5t` or `x5t#S256`. */
  keyIdHeader: text('KeyIDHeader'),
  keyId: text('KeyID'),
  pemCert: text('PemCert'),
  /** A path on the servers. */
  pemCertFile: text('PemCertFile'),
});

const CLIENT_ASSERTION_WIRE = aclWireSchema('OIDCClientAssertion', {
  /** `nomad`, `private_key` or `client_secret`. */
  keySource: text('KeySource'),
  keyAlgorithm: text('KeyAlgorithm'),
  audience: textList('Audience'),
  privateKey: object('PrivateKey', ASSERTION_KEY_WIRE),
  extraHeaders: textMap('ExtraHeaders'),
  /** Only shows whether the method has a client secret; the value in a request is ignored. */
  clientSecret: secret('ClientSecret'),
});

/** How the servers authenticate to an OIDC provider with a signed JWT. Stored ones have all defaults filled in. */
export type ClientAssertion = WireOf<typeof CLIENT_ASSERTION_WIRE>;

export const AUTH_METHOD_CONFIG_WIRE = aclWireSchema('ACLAuthMethodConfig', {
  jwtValidationPubKeys: textList('JWTValidationPubKeys'),
  jwksUrl: text('JWKSURL'),
  jwksCaCert: text('JWKSCACert'),
  oidcDiscoveryUrl: text('OIDCDiscoveryURL'),
  discoveryCaPem: textList('DiscoveryCaPem'),
  oidcClientId: text('OIDCClientID'),
  oidcClientSecret: secret('OIDCClientSecret'),
  oidcClientAssertion: object('OIDCClientAssertion', CLIENT_ASSERTION_WIRE),
  oidcScopes: textList('OIDCScopes'),
  oidcEnablePkce: flag('OIDCEnablePKCE'),
  oidcDisableUserInfo: flag('OIDCDisableUserInfo'),
  allowedRedirectUris: textList('AllowedRedirectURIs'),
  boundAudiences: textList('BoundAudiences'),
  boundIssuer: textList('BoundIssuer'),
  signingAlgs: textList('SigningAlgs'),
  clockSkewLeewayNs: durationNs('ClockSkewLeeway'),
  expirationLeewayNs: durationNs('ExpirationLeeway'),
  notBeforeLeewayNs: durationNs('NotBeforeLeeway'),
  /** From a claim, or a JSON pointer to one, to the name after `value.`. */
  claimMappings: textMap('ClaimMappings'),
  /** The same for names after `list.`. */
  listClaimMappings: textMap('ListClaimMappings'),
  verboseLogging: flag('VerboseLogging'),
});

export type AuthMethodConfig = WireOf<typeof AUTH_METHOD_CONFIG_WIRE>;

/** Its encoder **reveals** the secrets; see {@link encodeAuthMethod}. */
export const AUTH_METHOD_WIRE = aclWireSchema('ACLAuthMethod', {
  name: text('Name'),
  /** `JWT` or `OIDC`; any string before validation. */
  type: text('Type'),
  /** `local` or `global`; any string before validation. */
  tokenLocality: text('TokenLocality'),
  tokenNameFormat: text('TokenNameFormat'),
  maxTokenTtlNs: durationNs('MaxTokenTTL'),
  isDefault: flag('Default'),
  config: object('Config', AUTH_METHOD_CONFIG_WIRE),
  /** Base64; different for each version of a method. Anybody can read it, so no secret goes into it. */
  hash: digest('Hash'),
  createTimeNs: timestampNs('CreateTime'),
  modifyTimeNs: timestampNs('ModifyTime'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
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

export const AUTH_METHOD_TYPE = oneOf<string>('JWT', 'OIDC');

/** One row of `GET /v1/acl/auth-methods`, which anybody may read. */
export const AUTH_METHOD_STUB_JSON = computed<AuthMethod>('ACLAuthMethodListStub')({
  CreateIndex: field(INTEGER, (method) => method.createIndex),
  Default: field(FLAG, (method) => method.isDefault),
  Hash: field(TEXT, (method) => method.hash),
  ModifyIndex: field(INTEGER, (method) => method.modifyIndex),
  Name: field(TEXT, (method) => method.name),
  Type: field(AUTH_METHOD_TYPE, (method) => method.type),
});
export const encodeAuthMethodStub = encoderOf(AUTH_METHOD_STUB_JSON);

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
