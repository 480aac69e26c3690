import type { TokenLimits } from '@steppe/acl';
import { hashOf, invalidName, OBJECT_NAME, problemList, requestInvalid } from '@steppe/acl/internal';
import {
  AUTH_METHOD_CONFIG_WIRE,
  AUTH_METHOD_WIRE,
  encodeAuthMethod,
  REDACTED_SECRET,
  secretsOf,
  withSecrets,
  type AuthMethod,
  type AuthMethodChange,
  type AuthMethodConfig,
  type AuthMethodSecrets,
} from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { AUTH_METHODS, type AuthMethodRow } from '@steppe/state/internal';
import { encodeJson, formatGoDuration, goQuote } from '@steppe/values';
import { assertionProblems, withAssertionDefaults } from './client-assertion.js';
import { openSecrets } from './method-secrets.js';

const MAX_METHODS = 256;
const MAX_CONFIG_BYTES = 256 * 1_024;
const MAX_FORMAT_LENGTH = 512;
const DEFAULT_NAME_FORMAT = '${auth_method_type}-${auth_method_name}';

interface MethodContext {
  readonly reader: StateReader;
  readonly limits: TokenLimits;
  readonly nowNs: bigint;
}

type Draft = Omit<AuthMethodChange, 'isDefault' | 'unknownKeys'> & { readonly isDefault: boolean };

/**
 * Merges a change into the stored method, if there is one, and checks the result.
 * @returns the method with its secrets; `undefined` if it is stored like this already
 * @throws ACL_REQUEST_INVALID
 */
export function prepareMethod(
  change: AuthMethodChange,
  { reader, limits, nowNs }: MethodContext,
): AuthMethod | undefined {
  const stored = reader.get(AUTH_METHODS, change.name);
  const storedSecrets = stored && openSecrets(reader, stored);
  const draft = merged(change, stored);
  const config = draft.config && withAssertionDefaults(withKeptSecrets(draft.config, stored?.config, storedSecrets));
  const problems = methodProblems({ ...draft, config }, limits);
  if (config === undefined || problems.length > 0) throw invalid(problems);
  if (draft.type === 'JWT') refuseMisspeltBounds(config, change.unknownKeys);
  const rival = reader.rows(AUTH_METHODS).find(({ name, isDefault }) => isDefault && name !== draft.name);
  if (draft.isDefault && rival !== undefined) throw requestInvalid(`default method already exists: ${rival.name}`);
  if (stored === undefined && reader.count(AUTH_METHODS) >= MAX_METHODS) {
    throw requestInvalid(`there cannot be more than ${MAX_METHODS} auth methods`);
  }
  const method = { ...draft, config };
  const hasSameSecrets = encodeJson(secretsOf(config)) === encodeJson(storedSecrets ?? null);
  if (stored !== undefined && hasSameSecrets && contentOf(stored) === contentOf(method)) return undefined;
  // The time stands in for the secrets in the hash, so it must differ from that of the last version.
  const modifyTimeNs = stored !== undefined && stored.modifyTimeNs >= nowNs ? stored.modifyTimeNs + 1n : nowNs;
  const hash = hashOf([contentOf(method), `${modifyTimeNs}`]);
  return { ...method, hash, createTimeNs: stored?.createTimeNs ?? nowNs, modifyTimeNs };
}

const merged = (change: AuthMethodChange, stored: AuthMethodRow | undefined): Draft => ({
  ...AUTH_METHOD_WIRE.empty,
  name: change.name,
  type: change.type || (stored?.type ?? ''),
  tokenLocality: change.tokenLocality || (stored?.tokenLocality ?? ''),
  tokenNameFormat: change.tokenNameFormat || (stored?.tokenNameFormat ?? DEFAULT_NAME_FORMAT),
  maxTokenTtlNs: change.maxTokenTtlNs || (stored?.maxTokenTtlNs ?? 0n),
  isDefault: change.isDefault ?? stored?.isDefault ?? false,
  config: change.config ?? stored?.config,
});

const contentOf = (method: AuthMethod): string =>
  encodeJson(
    encodeAuthMethod({ ...method, hash: '', createTimeNs: 0n, modifyTimeNs: 0n, createIndex: 0, modifyIndex: 0 }),
  );

const invalid = (problems: readonly string[]): Error =>
  requestInvalid(`auth method 0 invalid: ${problemList(problems)}`);

/** Callers of the API may never see a warning, and ignoring such a key would admit more JWTs than intended. */
function refuseMisspeltBounds(config: AuthMethodConfig, unknownKeys: readonly string[]): void {
  const bounds = [
    ['BoundAudiences', /^bound.?a|audien/i, config.boundAudiences, 'audience'],
    ['BoundIssuer', /^bound.?i|issuer/i, config.boundIssuer, 'issuer'],
  ] as const;
  for (const [field, spelling, values, claim] of bounds) {
    const key = values.length === 0 ? unknownKeys.find((each) => spelling.test(each)) : undefined;
    if (key === undefined) continue;
    const cause = `it has the unknown key ${goQuote(key.slice(0, 64))} and no ${field}`;
    throw invalid([`invalid config: ${cause}, so it would accept any ${claim}`]);
  }
}

/** Replaces `redacted` with the stored secret, which only the provider and client that it was given for may use. */
function withKeptSecrets(
  config: AuthMethodConfig,
  stored: AuthMethodConfig | undefined,
  secrets: AuthMethodSecrets | undefined,
): AuthMethodConfig {
  const given = secretsOf(config);
  const isSameClient =
    config.oidcDiscoveryUrl === stored?.oidcDiscoveryUrl && config.oidcClientId === stored.oidcClientId;
  const kept = (key: keyof AuthMethodSecrets, field: string): string => {
    if (given[key] !== REDACTED_SECRET) return given[key];
    const secret = secrets?.[key] ?? '';
    if (secret !== '' && isSameClient) return secret;
    const reason = secret === '' ? 'no readable secret is stored' : 'OIDCDiscoveryURL or OIDCClientID has changed';
    throw invalid([`invalid config: ${field} is "${REDACTED_SECRET}", but ${reason}: give the secret itself`]);
  };
  return withSecrets(config, {
    clientSecret: kept('clientSecret', 'OIDCClientSecret'),
    pemKey: kept('pemKey', 'PemKey'),
  });
}

function methodProblems(method: Draft, { minTtlNs, maxTtlNs }: TokenLimits): readonly string[] {
  const { name, type, tokenLocality, maxTokenTtlNs: ttlNs } = method;
  const problems: string[] = [];
  if (!OBJECT_NAME.test(name)) problems.push(invalidName(shortened(name)));
  if (!['local', 'global'].includes(tokenLocality))
    problems.push(`invalid token locality '${shortened(tokenLocality)}'`);
  if (!['JWT', 'OIDC'].includes(type)) problems.push(`invalid token type '${shortened(type)}'`);
  const ofConfig = configProblem(type, method.config);
  if (ofConfig !== undefined) problems.push(`invalid config: ${ofConfig}`);
  if (ttlNs < minTtlNs || ttlNs > maxTtlNs || ttlNs <= 0n) {
    const range = `${formatGoDuration(minTtlNs)} and ${formatGoDuration(maxTtlNs)}`;
    problems.push(`invalid MaxTokenTTL value '${formatGoDuration(ttlNs)}' (should be between ${range})`);
  }
  if (method.tokenNameFormat.length > MAX_FORMAT_LENGTH)
    problems.push(`token name format longer than ${MAX_FORMAT_LENGTH}`);
  return problems;
}

const shortened = (text: string): string => text.slice(0, 256);

function configProblem(type: string, config: AuthMethodConfig | undefined): string | undefined {
  if (config === undefined) return 'missing auth method Config';
  if (Buffer.byteLength(encodeJson(AUTH_METHOD_CONFIG_WIRE.encode(config))) > MAX_CONFIG_BYTES) {
    return `larger than ${MAX_CONFIG_BYTES} bytes`;
  }
  // The API shows these fields, and a file with a certificate often has its key, too.
  const shown = [...config.jwtValidationPubKeys, ...config.discoveryCaPem, config.jwksCaCert];
  if ([...shown, config.oidcClientAssertion?.privateKey?.pemCert ?? ''].some((pem) => pem.includes('PRIVATE KEY-'))) {
    return 'only PemKey may contain a private key';
  }
  const { oidcDiscoveryUrl, oidcClientId, jwksUrl, jwtValidationPubKeys } = config;
  if (type === 'JWT' && oidcDiscoveryUrl === '' && jwksUrl === '' && jwtValidationPubKeys.length === 0) {
    return 'JWT auth method requires either OIDCDiscoveryURL, or JWKS URL, or JWTValidationPubKeys set';
  }
  if (type !== 'OIDC') return undefined;
  const problems = [
    ...(oidcDiscoveryUrl === '' ? ['missing OIDCDiscoveryURL'] : []),
    ...(oidcClientId === '' ? ['missing OIDCClientID'] : []),
    ...assertionProblems(config).map((problem) => `invalid client assertion: ${problem}`),
  ];
  return problems.length === 0 ? undefined : problemList(problems);
}
