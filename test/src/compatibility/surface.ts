import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** All names that programs, files and people outside the repository use. */
export interface Surface {
  /** Exported names by public entry, such as `@steppe/acl/di`. */
  readonly exports: Readonly<Record<string, readonly string[]>>;
  /** `METHOD /path` */
  readonly routes: readonly string[];
  /** `command -flag` */
  readonly flags: readonly string[];
  /** Configuration keys, such as `server.enabled`. */
  readonly settings: readonly string[];
}

interface SettingField {
  readonly kind: string;
  readonly block?: Readonly<Record<string, SettingField>>;
}
interface Command {
  readonly name: string;
  readonly load: () => Promise<{ readonly flags: object }>;
}

/** @param root - directory of a built checkout */
export async function collectSurface(root: string): Promise<Surface> {
  const built = async <T>(path: string): Promise<T> => (await import(pathToFileURL(join(root, path)).href)) as T;
  const { AGENT_SCHEMA } = await built<{ AGENT_SCHEMA: Readonly<Record<string, SettingField>> }>(
    'packages/config/dist/schema/agent-schema.js',
  );
  const { COMMANDS } = await built<{ COMMANDS: readonly Command[] }>('packages/cli/dist/commands.js');
  const commands = await Promise.all(COMMANDS.map(async ({ name, load }) => ({ name, flags: (await load()).flags })));
  return {
    exports: exportsOf(root),
    routes: await listRoutes(built),
    flags: commands.flatMap(({ name, flags }) => [name, ...Object.keys(flags).map((flag) => `${name} -${flag}`)]),
    settings: settingsIn(AGENT_SCHEMA, ''),
  };
}

const settingsIn = (block: Readonly<Record<string, SettingField>>, path: string): readonly string[] =>
  Object.entries(block).flatMap(([key, field]) => [
    `${path}${key}`,
    ...(field.block === undefined ? [] : settingsIn(field.block, `${path}${key}.`)),
  ]);

interface ServerModule {
  readonly createServerAgent: (options: object) => {
    readonly routes: readonly { path: string; methods: 'any' | readonly string[] }[];
  };
}
interface ConfigModule {
  readonly defaultAgentConfig: () => object;
  readonly withSettings: (config: object, settings: object) => object;
  readonly resolveAddresses: (config: object, interfaces: () => readonly object[]) => object;
}

async function listRoutes(built: <T>(path: string) => Promise<T>): Promise<readonly string[]> {
  const { createServerAgent } = await built<ServerModule>('apps/server/dist/index.js');
  const { defaultAgentConfig, resolveAddresses, withSettings } = await built<ConfigModule>(
    'packages/config/dist/index.js',
  );
  const settings = { bindAddr: '127.0.0.1', server: { enabled: true }, client: { enabled: true } };
  const config = resolveAddresses({ ...withSettings(defaultAgentConfig(), settings), devMode: true }, () => []);
  const { routes } = createServerAgent({ config });
  return routes.flatMap(({ path, methods }) =>
    (methods === 'any' ? ['any'] : methods).map((method) => `${method} ${path}`),
  );
}

interface PackageJson {
  readonly name: string;
  readonly private?: boolean;
  readonly exports?: Readonly<Record<string, { readonly types: string }>>;
}

function readPackages(root: string): readonly { readonly directory: string; readonly manifest: PackageJson }[] {
  const directories = ['packages', 'apps'].flatMap((group) =>
    readdirSync(join(root, group))
      .toSorted()
      .map((name) => join(root, group, name)),
  );
  return directories.map((directory) => ({
    directory,
    manifest: JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as PackageJson,
  }));
}

/** The path of the declarations of each package entry. */
export const readEntries = (root: string): ReadonlyMap<string, string> =>
  new Map(
    readPackages(root).flatMap(({ directory, manifest: { name, exports = {} } }) =>
      Object.entries(exports).map(([entry, { types }]) => [join(name, entry), join(directory, types)] as const),
    ),
  );

export const listPublished = (root: string): readonly string[] =>
  readPackages(root).flatMap(({ manifest }) => (manifest.private === true ? [] : manifest.name));

/** Reads the exports of the public entries from the declarations written by the compiler. */
export function exportsOf(root: string): Surface['exports'] {
  const published = listPublished(root);
  const entries = [...readEntries(root)].filter(
    ([entry]) => !entry.endsWith('/internal') && published.includes(entry.split('/', 2).join('/')),
  );
  return Object.fromEntries(entries.map(([entry, path]) => [entry, readNames(path).toSorted()]));
}

function readNames(path: string): readonly string[] {
  const text = readFileSync(path, 'utf8');
  const included = Array.from(text.matchAll(/^export (?:type )?\* from '(\.[^']*)\.js'/gm), ([, file]) =>
    readNames(join(dirname(path), `${file}.d.ts`)),
  );
  return [...exportedNames(text), ...included.flat()];
}

const exportedNames = (text: string): readonly string[] => [
  ...Array.from(text.matchAll(/^export (?:type )?\{([^}]*)\}/gm), ([, names = '']) =>
    names
      .replace(/\/\*.*?\*\//gs, '')
      .split(',')
      .map((name) => name.replace(/^\s*(?:type\s+)?(?:.* as )?/, '').trim())
      .filter((name) => name !== ''),
  ).flat(),
  ...Array.from(text.matchAll(/^export \* as (\w+)/gm), ([, name = '']) => name),
  ...Array.from(
    text.matchAll(/^export (?:declare )?(?:abstract )?(?:const|class|function|interface|type|enum) (\w+)/gm),
    ([, name = '']) => name,
  ),
];
