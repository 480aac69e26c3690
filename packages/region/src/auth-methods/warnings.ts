import { OBJECT_NAME } from '@steppe/acl/internal';
import { isSigningAlgorithm, type AuthMethod, type AuthMethodConfig, type BindingRule } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ACL_POLICIES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { createPublicKey } from 'node:crypto';
import { roleByName } from '../acl/acl-roles.js';
import { mapClaims, type MappedClaims } from './mapped-claims.js';
import { claimVariables, fillTemplate, templateProblem, tokenNameVariables } from './name-template.js';
import { selectorMistakes } from './selector.js';

const MAX_WARNINGS = 10;

/** Settings that only OIDC logins use. */
const oidcSettings = (config: AuthMethodConfig): Readonly<Record<string, boolean>> => ({
  OIDCClientID: config.oidcClientId !== '',
  OIDCClientSecret: config.oidcClientSecret.reveal() !== '',
  OIDCClientAssertion: config.oidcClientAssertion !== undefined,
  OIDCScopes: config.oidcScopes.length > 0,
  OIDCEnablePKCE: config.oidcEnablePkce,
  OIDCDisableUserInfo: config.oidcDisableUserInfo,
  AllowedRedirectURIs: config.allowedRedirectUris.length > 0,
});

/** Settings that only JWT logins use. */
const jwtSettings = (config: AuthMethodConfig): Readonly<Record<string, boolean>> => ({
  JWTValidationPubKeys: config.jwtValidationPubKeys.length > 0,
  JWKSURL: config.jwksUrl !== '',
  JWKSCACert: config.jwksCaCert !== '',
});

export const unknownKeyWarnings = (keys: readonly string[], owner: 'Config' | 'the rule'): readonly string[] =>
  keys.slice(0, MAX_WARNINGS).map((key) => `the key ${goQuote(key.slice(0, 64))} of ${owner} is unknown and ignored`);

/** Likely mistakes in a valid method, including what its mappings do to its rules. */
export function methodWarnings(method: AuthMethod, rules: Iterable<BindingRule>): readonly string[] {
  const { type, config } = method;
  const names = mapClaims(config, {});
  const warnings: string[] = [];
  const unused = Object.entries(type === 'JWT' ? oidcSettings(config) : jwtSettings(config)).filter(
    ([, isSet]) => isSet,
  );
  if (unused.length > 0) warnings.push(`a method of the type ${type} ignores ${unused.map(([key]) => key).join(', ')}`);
  if (type === 'JWT' && config.boundAudiences.length === 0) {
    warnings.push('without BoundAudiences, JWTs that were issued for other services are accepted');
  }
  const unusable = config.jwtValidationPubKeys.findIndex((pem) => !isPublicKey(pem));
  if (unusable >= 0) warnings.push(`JWTValidationPubKeys[${unusable}] is no public key or certificate in PEM format`);
  const algorithm = config.signingAlgs.find((name) => !isSigningAlgorithm(name));
  if (algorithm !== undefined) {
    warnings.push(
      `${goQuote(algorithm.slice(0, 64))} in SigningAlgs is ignored: use an asymmetric algorithm, such as RS256`,
    );
  }
  if (config.oidcDiscoveryUrl.includes('/.well-known/')) {
    warnings.push('OIDCDiscoveryURL must be the issuer, without /.well-known/openid-configuration');
  }
  if (type === 'OIDC' && config.allowedRedirectUris.length === 0) warnings.push('OIDC logins need AllowedRedirectURIs');
  const problem = templateProblem(method.tokenNameFormat, tokenNameVariables(method, names));
  if (problem !== undefined) warnings.push(`all logins will fail because of TokenNameFormat: ${problem}`);
  for (const rule of rules) {
    if (warnings.length >= MAX_WARNINGS) break;
    warnings.push(...mappingWarnings(rule, names).map((warning) => `binding rule ${rule.id}: ${warning}`));
  }
  return warnings.slice(0, MAX_WARNINGS);
}

/** Likely mistakes in a valid rule. They are not refused, because the method's mappings may be written later. */
export function ruleWarnings(
  rule: BindingRule,
  method: AuthMethod,
  { before, reader }: { readonly before: BindingRule | undefined; readonly reader: StateReader },
): readonly string[] {
  const warnings: string[] = [];
  if (rule.selector === '' && rule.bindType === 'management') {
    warnings.push('without a selector, everybody who can log in gets a management token');
  } else if (rule.selector === '' && before !== undefined && before.selector !== '') {
    warnings.push('the selector was removed, so the rule now matches everybody who can log in');
  } else if (rule.selector === '' && before === undefined) {
    warnings.push('without a selector, the rule matches everybody who can log in');
  }
  const mistakes = mappingWarnings(rule, mapClaims(method.config, {}));
  return [...warnings, ...mistakes, ...grantWarnings(rule, reader)].slice(0, MAX_WARNINGS);
}

function grantWarnings({ bindType, bindName }: BindingRule, reader: StateReader): readonly string[] {
  if (bindType === 'management') return [];
  if (/^(?:\$\{\s*value\.[^}]*\})+$/.test(bindName)) return [`without a prefix, a claim can name any ${bindType}`];
  if (!OBJECT_NAME.test(bindName)) return [];
  const granted = bindType === 'role' ? roleByName(reader, bindName) : reader.get(ACL_POLICIES, bindName);
  return granted === undefined ? [`the ${bindType} ${goQuote(bindName)} does not exist`] : [];
}

function mappingWarnings({ selector, bindType, bindName }: BindingRule, names: MappedClaims): readonly string[] {
  const warnings = selectorMistakes(selector, names).map(
    (mistake) => `a test in the selector never matches: ${mistake}`,
  );
  if (bindType === 'management') return warnings;
  const isName = OBJECT_NAME.test(fillTemplate(bindName, () => 'x'));
  const problem =
    templateProblem(bindName, claimVariables(names)) ?? (isName ? undefined : `it is no valid ${bindType} name`);
  return problem === undefined
    ? warnings
    : [...warnings, `matching logins will fail because of the bind name: ${problem}`];
}

function isPublicKey(pem: string): boolean {
  try {
    return createPublicKey(pem).type === 'public';
  } catch {
    return false;
  }
}
