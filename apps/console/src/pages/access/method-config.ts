import { namesIn } from './names-in.js';

export type Config = Readonly<Record<string, unknown>>;

/** How a value of the `Config` of an auth method is written in a field. */
interface Notation {
  readonly show: (value: unknown) => string;
  /** @throws an `Error` for the user */
  readonly read: (text: string) => unknown;
}

export interface ConfigField {
  readonly key: string;
  readonly label: string;
  readonly notation: Notation;
  readonly hint?: string;
  readonly placeholder?: string;
  readonly rows?: number;
}

const linesIn = (text: string): readonly string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

const TEXT: Notation = { show: (value) => (typeof value === 'string' ? value : ''), read: (text) => text.trim() };
const NAMES: Notation = { show: (value) => listOf(value).join(', '), read: namesIn };
const LINES: Notation = { show: (value) => listOf(value).join('\n'), read: linesIn };
const PEMS: Notation = {
  show: LINES.show,
  read: (text) => text.split(/(?=-----BEGIN )/).flatMap((block) => (block.trim() === '' ? [] : [`${block.trim()}\n`])),
};
const MAPPINGS: Notation = {
  show: (value) =>
    Object.entries(Object(value) as Config)
      .map((pair) => pair.join(' = '))
      .join('\n'),
  read: (text) =>
    Object.fromEntries(
      linesIn(text).map((line) => {
        const [, claim, name] = /^(.*\S)\s*=\s*([^\s=]+)$/.exec(line) ?? [];
        if (claim === undefined) throw new Error(`Write the mapping "${line}" as claim = name.`);
        return [claim, name];
      }),
    ),
};

const DISCOVERY: ConfigField = { key: 'OIDCDiscoveryURL', label: 'Discovery URL', notation: TEXT };
const perLine = (key: string, label: string, hint: string): ConfigField => ({
  key,
  label,
  hint,
  notation: LINES,
  rows: 3,
});
const mappings = (key: string, label: string, hint: string): ConfigField => ({
  key,
  label,
  hint,
  notation: MAPPINGS,
  rows: 3,
});
const MAPPED = [
  mappings('ClaimMappings', 'Claim mappings', 'One per line. With "email = mail", rules can use value.mail'),
  mappings('ListClaimMappings', 'List claim mappings', 'One per line. With "groups = teams", rules can use list.teams'),
];

/** The rows of fields for each type. */
export const CONFIG_FIELDS: Readonly<Record<'OIDC' | 'JWT', readonly (readonly ConfigField[])[]>> = {
  OIDC: [
    [
      { ...DISCOVERY, hint: 'The issuer, without /.well-known' },
      { key: 'OIDCClientID', label: 'Client ID', notation: TEXT },
      { key: 'OIDCScopes', label: 'Scopes', notation: NAMES, hint: 'Besides openid; separated by commas' },
    ],
    [perLine('AllowedRedirectURIs', 'Allowed redirect URIs', 'One per line. The provider must allow them too')],
    MAPPED,
  ],
  JWT: [
    [
      { ...DISCOVERY, hint: 'The issuer, without /.well-known' },
      { key: 'JWKSURL', label: 'Or JWKS URL', notation: TEXT },
    ],
    [{ key: 'JWTValidationPubKeys', label: 'Or public keys', notation: PEMS, rows: 3, hint: 'In PEM format' }],
    [
      perLine('BoundAudiences', 'Bound audiences', 'One per line. Without any, JWTs for other services pass'),
      perLine('BoundIssuer', 'Bound issuers', 'One per line'),
    ],
    MAPPED,
  ],
};

/** The user's edits. Untouched values are sent back exactly as they were read. */
interface ConfigEdits {
  readonly texts: Readonly<Record<string, string>>;
  /** The settings without a field, as JSON. */
  readonly others?: string;
}

/** Keys with controls of their own. */
const OWN_CONTROLS = new Set(['OIDCClientSecret', 'OIDCEnablePKCE']);

const isUnset = (value: unknown): boolean => !value || (typeof value === 'object' && Object.keys(value).length === 0);
const hasControl = (key: string, fields: readonly ConfigField[]): boolean =>
  OWN_CONTROLS.has(key) || fields.some((field) => field.key === key);

/** The settings that have no field, as JSON; empty if there are none. */
export function otherSettings(config: Config, fields: readonly ConfigField[]): string {
  const others = Object.entries(config).filter(([key, value]) => !hasControl(key, fields) && !isUnset(value));
  return others.length === 0 ? '' : JSON.stringify(Object.fromEntries(others), undefined, 2);
}

/** @throws an `Error` for the user */
export function editedConfig(config: Config, fields: readonly ConfigField[], { texts, others }: ConfigEdits): Config {
  const kept = Object.entries(config).filter(([key]) => others === undefined || hasControl(key, fields));
  const typed = fields.flatMap(({ key, notation }) => {
    const text = texts[key];
    return text === undefined ? [] : [[key, notation.read(text)] as const];
  });
  return Object.fromEntries([...kept, ...Object.entries(readOthers(others ?? '', fields)), ...typed]);
}

function readOthers(text: string, fields: readonly ConfigField[]): Config {
  let value: unknown;
  try {
    value = JSON.parse(text.trim() || '{}');
  } catch (error) {
    throw new Error(`The other settings are not valid JSON: ${(error as Error).message}`, { cause: error });
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Error('The other settings must be a JSON object.');
  const double = Object.keys(value).find((key) => hasControl(key, fields));
  if (double !== undefined) throw new Error(`${double} has a field of its own. Remove it from the other settings.`);
  return value as Config;
}
