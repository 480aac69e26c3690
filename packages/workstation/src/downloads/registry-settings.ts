// npm does the downloads, so the settings of the other package managers are put into its terms.
import type { Environment } from '@steppe/runtime/internal';
import { isObject } from '@steppe/values/internal';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parse as parseToml } from 'smol-toml';
import { parse as parseYaml } from 'yaml';
import { ancestorsOf, findPackageManager, isWorkspaceRoot, type Package } from '../manifest.js';

type Settings = readonly (readonly [key: string, value: unknown])[];
type Table = Readonly<Record<string, unknown>>;

const NETWORK_KEY =
  /^(?:\/\/.|fetch-|(?:@[^:]+:)?registry$|(?:https-|no)?proxy$|(?:ca|ca\[\]|cafile|cert|key|strict-ssl|offline)$)/;
/** The keys of Yarn and pnpm, with those of npm. */
const RENAMED = {
  httpProxy: 'proxy',
  httpsProxy: 'https-proxy',
  noProxy: 'noproxy',
  caFilePath: 'cafile',
  httpsCaFilePath: 'cafile',
  enableStrictSsl: 'strict-ssl',
  strictSsl: 'strict-ssl',
};

const tableOf = (value: unknown): Table => (isObject(value) ? value : {});
const textOf = (value: unknown): string => (typeof value === 'string' || typeof value === 'boolean' ? `${value}` : '');

/** The settings of a project that npm would not find from another directory. Later ones override earlier ones. */
export function readRegistrySettings(
  project: Package,
  environment: Environment,
): readonly (readonly [string, string])[] {
  const home = environment['HOME'] ?? environment['USERPROFILE'] ?? project.directory;
  const config = environment['XDG_CONFIG_HOME'] ?? join(home, '.config');
  // A directory above the project may be somebody else's.
  const own = ancestorsOf(project.directory)
    .filter((each) => each === project.directory || isWorkspaceRoot(each))
    .toReversed();
  const read = (directories: readonly string[], name: string, parse: (text: string) => Table): readonly Table[] =>
    directories.map((each) => readTable(join(each, name), parse, environment));
  const npmrc = read(own, '.npmrc', parseLines).flatMap(Object.entries<unknown>);
  const pnpm = [join(config, 'pnpm'), join(home, 'Library/Preferences/pnpm'), join(home, 'AppData/Local/pnpm/config')];
  const byManager: Readonly<Record<string, () => Settings>> = {
    pnpm: () => [
      ...['rc', 'auth.ini'].flatMap((name) => read(pnpm, name, parseLines)).flatMap(Object.entries<unknown>),
      ...read(pnpm, 'config.yaml', parseYaml).flatMap(ofPnpm),
      ...npmrc,
      ...read(own, 'pnpm-workspace.yaml', parseYaml).flatMap(ofPnpm),
      ['registry', environment['pnpm_config_registry'] ?? environment['PNPM_CONFIG_REGISTRY']],
    ],
    yarn: () => [
      ...read([home, ...own], '.yarnrc', parseLines).flatMap(Object.entries<unknown>),
      ...npmrc,
      ['registry', environment['YARN_REGISTRY']],
      ...ofYarn([...read([home, ...own], '.yarnrc.yml', parseYaml), yarnVariables(environment)].reduce(merge)),
    ],
    bun: () => [
      ...npmrc,
      ...[...read([home, config], '.bunfig.toml', parseToml), ...read(own, 'bunfig.toml', parseToml)].flatMap(ofBun),
      ...registry('', { url: environment['BUN_CONFIG_REGISTRY'], token: environment['BUN_CONFIG_TOKEN'] }),
    ],
  };
  return (byManager[findPackageManager(project)]?.() ?? npmrc)
    .flatMap(([key, value]) => [value].flat().map((each) => [key, textOf(each)] as const))
    .filter(([key, value]) => value !== '' && NETWORK_KEY.test(key));
}

/** Replaces variables, and makes paths absolute. */
function readTable(file: string, parse: (text: string) => Table, environment: Environment): Table {
  const expand = (key: string, value: unknown): unknown => {
    if (typeof value !== 'string') return value;
    const text = (file.endsWith('.toml') ? value.replace(/^\$(\w+)$/, '$${$1}') : value).replaceAll(
      /\$\{(\w{1,200})(?:\?|:?-([^${}]{0,500}))?\}/g,
      (_, name: string, fallback?: string) => environment[name] || (fallback ?? ''),
    );
    return /(?:file|FilePath)$/.test(key) && /^[^~]/.test(text) ? resolve(dirname(file), text) : text;
  };
  try {
    return existsSync(file) ? tableOf(JSON.parse(JSON.stringify(parse(readFileSync(file, 'utf8')), expand))) : {};
  } catch {
    // The message of a parser quotes the file, with its tokens.
    throw new Error(`${file} cannot be read, or has a syntax error`);
  }
}

/** `.npmrc` has `key=value`, and the `.yarnrc` of Yarn 1 has `key "value"`. */
function parseLines(text: string): Table {
  const table = new Map<string, unknown>();
  for (const line of text.split('\n').map((each) => each.trim())) {
    const [head = '', key = ''] = /^"?([^\s"=]+)"?[\s=]+/.exec(line) ?? [];
    const rest = line.slice(head.length);
    const value = /^["']/.test(rest) ? rest.split(rest.charAt(0))[1] : rest.split(/[;#]/)[0]?.trim();
    const plain = /^(?:ca|ca\[\]|cert|key)$/.test(key) ? value?.replaceAll('\\n', '\n') : value;
    table.set(key, key.endsWith('[]') ? [table.get(key), plain].flat() : plain);
  }
  return Object.fromEntries(table);
}

const merge = (outer: Table, inner: Table): Table => ({
  ...outer,
  ...Object.fromEntries(
    Object.entries(inner).map(([key, value]) => [key, isObject(value) ? merge(tableOf(outer[key]), value) : value]),
  ),
});

const renamed = (table: Table): Settings => Object.entries(RENAMED).map(([from, to]) => [to, table[from]]);

const ofPnpm = (table: Table): Settings => [
  ...Object.entries(table),
  ...renamed(table),
  ...Object.entries(tableOf(table['registries'])).flatMap(([scope, url]) =>
    registry(scope === 'default' ? '' : scope, { url }),
  ),
];

const yarnVariables = (environment: Environment): Table =>
  Object.fromEntries(
    ['npmRegistryServer', 'npmAuthToken', 'npmAuthIdent', ...Object.keys(RENAMED)]
      .map((key) => [key, environment[`YARN_${key.replaceAll(/[A-Z]/g, '_$&').toUpperCase()}`]] as const)
      .filter(([, value]) => value !== undefined),
  );

function ofYarn(table: Table): Settings {
  const server = (scope: string, given: unknown): Settings => {
    const { npmRegistryServer = table['npmRegistryServer'], npmAuthToken, npmAuthIdent } = tableOf(given);
    const url = npmRegistryServer ?? (npmAuthToken === undefined ? undefined : 'https://registry.npmjs.org/');
    return registry(scope, { url, token: npmAuthToken, ident: npmAuthIdent });
  };
  const scopes = Object.entries(tableOf(table['npmScopes']));
  const login = (url: unknown, { npmAuthToken: token, npmAuthIdent: ident }: Table): Settings =>
    credentials({ url, token, ident });
  return [
    ...renamed(table),
    ...server('', table),
    // A scope without credentials of its own has those of its registry, or else the general ones.
    ...scopes.flatMap(([, scope]) => login(tableOf(scope)['npmRegistryServer'], table)),
    ...Object.entries(tableOf(table['npmRegistries'])).flatMap(([url, each]) => login(url, tableOf(each))),
    ...scopes.flatMap(([name, scope]) => server(name, scope)),
  ];
}

function ofBun({ install }: Table): Settings {
  const { registry: main, scopes, ca, cafile } = tableOf(install);
  const servers = Object.entries({ '': main, ...tableOf(scopes) }).flatMap(([scope, given]) => {
    const { url = given, token, username, password } = tableOf(given);
    return registry(scope, { url, token, ident: username && `${textOf(username)}:${textOf(password)}` });
  });
  return [...servers, ['ca[]', ca], ['cafile', cafile]];
}

const registry = (scope: string, server: Table): Settings => [
  [scope === '' ? 'registry' : `@${scope.replace('@', '')}:registry`, server['url']],
  ...credentials(server),
];

function credentials({ url, token, ident }: Table): Settings {
  const prefix = `${textOf(url)
    .replace(/^https?:/, '')
    .replace(/\/$/, '')}/`;
  return [
    [`${prefix}:_authToken`, token],
    [`${prefix}:_auth`, textOf(ident).includes(':') ? Buffer.from(textOf(ident)).toString('base64') : ident],
  ];
}
