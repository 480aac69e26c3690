import type {
  ACLAuthMethod,
  ACLAuthMethodConfig,
  ACLAuthMethodListStub,
  ACLBindingRule,
  ACLBindingRuleListStub,
} from '@steppe/api';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { formatPrecise } from '../format/time.js';

type Field = readonly [key: string, value: string];

export function methodTable(methods: readonly ACLAuthMethodListStub[]): string {
  if (methods.length === 0) return 'No ACL auth methods found\n';
  const rows = methods.map(({ Name, Type, Default }) => [Name, Type, `${Default}`]);
  return `${formatColumns([['Name', 'Type', 'Default'], ...rows])}\n`;
}

export function methodDetails(method: ACLAuthMethod): string {
  const summary = formatKeyValues([
    ['Name', method.Name],
    ['Type', method.Type],
    ['Locality', method.TokenLocality],
    ['Max Token TTL', method.MaxTokenTTL],
    ['Token Name Format', method.TokenNameFormat],
    ['Default', `${method.Default}`],
    ['Create Index', `${method.CreateIndex}`],
    ['Modify Index', `${method.ModifyIndex}`],
  ]);
  return `${summary}\n\nAuth Method Config\n\n${fields(configFields(method.Config))}\n`;
}

const configFields = (config: ACLAuthMethodConfig): readonly Field[] => [
  ['JWT Validation Public Keys', list(config.JWTValidationPubKeys)],
  ['JWKS URL', config.JWKSURL],
  ['OIDC Discovery URL', config.OIDCDiscoveryURL],
  ['OIDC Client ID', config.OIDCClientID],
  ['OIDC Client Secret', config.OIDCClientSecret],
  ...assertionFields(config.OIDCClientAssertion),
  ['OIDC Enable PKCE', `${config.OIDCEnablePKCE}`],
  ['OIDC Disable UserInfo', `${config.OIDCDisableUserInfo}`],
  ['OIDC Scopes', list(config.OIDCScopes)],
  ['Bound audiences', list(config.BoundAudiences)],
  ['Bound issuer', list(config.BoundIssuer)],
  ['Allowed redirects URIs', list(config.AllowedRedirectURIs)],
  ['Discovery CA pem', list(config.DiscoveryCaPem)],
  ['JWKS CA cert', config.JWKSCACert],
  ['Signing algorithms', list(config.SigningAlgs)],
  ['Expiration Leeway', config.ExpirationLeeway || '0s'],
  ['NotBefore Leeway', config.NotBeforeLeeway || '0s'],
  ['ClockSkew Leeway', config.ClockSkewLeeway || '0s'],
  ['Claim mappings', pairs(config.ClaimMappings)],
  ['List claim mappings', pairs(config.ListClaimMappings)],
];

function assertionFields(assertion: ACLAuthMethodConfig['OIDCClientAssertion']): readonly Field[] {
  if (assertion === null) return [];
  const { KeySource, KeyAlgorithm, Audience, ExtraHeaders } = assertion;
  return [
    ['OIDC Client Assertion KeySource', KeySource],
    ['OIDC Client Assertion Algorithm', KeyAlgorithm],
    ['OIDC Client Assertion Audience', list(Audience)],
    ...(ExtraHeaders === null ? [] : [['OIDC Client Assertion Headers', pairs(ExtraHeaders)] as const]),
  ];
}

export function ruleTable(rules: readonly ACLBindingRuleListStub[]): string {
  if (rules.length === 0) return 'No ACL binding rules found\n';
  const rows = rules.map(({ ID, Description, AuthMethod }) => [ID, orNone(Description), AuthMethod]);
  return `${formatColumns([['ID', 'Description', 'Auth Method'], ...rows])}\n`;
}

export function ruleDetails(rule: ACLBindingRule): string {
  return `${fields([
    ['ID', rule.ID],
    ['Description', rule.Description],
    ['Auth Method', rule.AuthMethod],
    ['Selector', goQuote(rule.Selector)],
    ['Bind Type', rule.BindType],
    ['Bind Name', rule.BindName],
    ['Create Time', formatPrecise(rule.CreateTime)],
    ['Modify Time', formatPrecise(rule.ModifyTime)],
    ['Create Index', `${rule.CreateIndex}`],
    ['Modify Index', `${rule.ModifyIndex}`],
  ])}\n`;
}

export const warningLines = ({ Warnings = [] }: ACLAuthMethod | ACLBindingRule): string =>
  Warnings.map((warning) => `Warning: ${oneLine(warning)}\n`).join('');

const fields = (all: readonly Field[]): string => formatKeyValues(all.map(([key, value]) => [key, orNone(value)]));

const list = (items: readonly string[] | null): string => (items ?? []).join(',');

const pairs = (map: Readonly<Record<string, string>> | null): string =>
  Object.entries(map ?? {})
    .map(([key, value]) => `{${key}: ${value}}`)
    .join('; ');
