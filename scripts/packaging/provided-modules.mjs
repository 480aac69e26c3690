// The modules that a bundled program provides to extensions, so that both use the same classes. Each public entry gets a file in
// `provided/` that re-exports its names from the bundle; `provided/register.mjs` points imports at these files.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { behind } from './direct-imports.mjs';
import { publishedPackages } from './workspace.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const here = (path) => fileURLToPath(new URL(path, import.meta.url));
const AGENT_CORE = join(root, 'packages/agent-core');

const NOT_PROVIDED = /\/(internal|testing|simulation|programs)(\/|$)/;
const NOT_IN_WORKER =
  /^packages\/(agent|api|apps|cli|etcd-members|gossip|operations|region|region-api|scheduler|server-role|state)\//;
/** Names of `@steppe/agent` that the worker has in a form of its own. */
const WORKER_FORMS = new Set([
  'API_ERRORS',
  'apiError',
  'TableErrorMapper',
  'hostModule',
  'nodeHost',
  'runAgentCommand',
]);

/**
 * Entries that scheduler threads and the command line can import without loading the agent. There are only two groups, because
 * each is an entry point, and so splits the chunks that every agent loads at its start.
 */
const BASE = /^(inversify|reflect-metadata|@steppe\/(acl|domain|extension|hcl|runtime(\/di)?|values))$/;

/** @returns entry points and a plugin for the app's build, and `write`, which completes its output directory */
export async function providedModules({ isServer }) {
  const all = await publicEntries();
  const entries = [...(isServer ? all : forWorker(all)), await inversify(), REFLECT_METADATA].map((entry) =>
    // The worker loads extensions only in its agent.
    Object.assign({ group: isServer && BASE.test(entry.specifier) ? 'base' : 'agent' }, entry),
  );
  const sources = new Map([[entries.at(-1).group, "import 'reflect-metadata';\n"]]);
  for (const entry of entries) {
    const { group } = entry;
    for (const { as, name, module } of entry.names.filter(isBundled)) {
      const line = `export { ${name} as ${aliasOf(entry, as)} } from ${JSON.stringify(module)};\n`;
      sources.set(group, (sources.get(group) ?? '') + line);
    }
  }
  return {
    entryPoints: Object.fromEntries([...sources.keys()].map((group) => [`provided-${group}`, `provided:${group}`])),
    plugin: {
      name: 'provided modules',
      setup: ({ onResolve, onLoad }) => {
        onResolve({ filter: /^provided:/ }, ({ path }) => ({ path: path.split(':')[1], namespace: 'provided' }));
        onLoad({ filter: /./, namespace: 'provided' }, ({ path }) => ({
          contents: sources.get(path),
          resolveDir: AGENT_CORE,
        }));
      },
    },
    write: (out) => write(entries, join(out, 'provided')),
  };
}

const REFLECT_METADATA = { specifier: 'reflect-metadata', names: [] };

const isBundled = ({ module }) => module !== undefined;
const slugOf = (specifier) => specifier.replace('@', '').replaceAll('/', '.');
const aliasOf = ({ specifier }, name) => `${slugOf(specifier).replaceAll(/\W/g, '_')}$${name}`;

/** The public entries of all packages, with the module and the name behind each value that they export. */
async function publicEntries() {
  const entries = publishedPackages(root)
    .filter(({ isApp }) => !isApp)
    .flatMap(({ directory, manifest }) =>
      Object.entries(manifest.exports)
        .filter(([path]) => !NOT_PROVIDED.test(path))
        .map(([path, files]) => ({
          specifier: manifest.name + path.slice(1),
          index: join(directory, files['@steppe/source']),
        })),
    );
  const { metafile } = await build({
    entryPoints: Object.fromEntries(entries.map(({ index }, number) => [number, index])),
    outdir: 'names',
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    metafile: true,
    write: false,
    logLevel: 'error',
  });
  return entries.map(({ specifier, index }, number) => ({
    specifier,
    names: metafile.outputs[`names/${number}.js`].exports.map((as) =>
      Object.assign({ as, module: index, name: as }, behind(index, as)),
    ),
  }));
}

async function inversify() {
  const file = createRequire(join(AGENT_CORE, 'package.json')).resolve('inversify');
  const names = Object.keys(await import(pathToFileURL(file).href));
  return { specifier: 'inversify', names: names.map((name) => ({ as: name, name, module: 'inversify' })) };
}

/** Replaces the code of the server role: tokens are global symbols, and all other names throw when they are used. */
function forWorker(entries) {
  const { names: ofContracts } = entries.find(({ specifier }) => specifier === '@steppe/region-api/contracts');
  const contracts = new Set(ofContracts.map(({ module }) => module));
  const inWorker = ({ as, name, module }) => {
    const file = relative(root, module).replaceAll('\\', '/');
    if (!NOT_IN_WORKER.test(file) || contracts.has(module)) return { as, name, module };
    if (file.startsWith('packages/agent/') && WORKER_FORMS.has(name)) {
      return { as, name, module: here('worker-forms.mjs') };
    }
    if (name === 'defineTable') return { as, name, module: here('worker-forms.mjs') };
    const definition = new RegExp(`^export const ${name}\\b[^=]*=\\s*token\\b[^;]*?\\(\\s*'([^']+)'`, 'm');
    return { as, token: definition.exec(readFileSync(module, 'utf8'))?.[1] };
  };
  return entries.map(({ specifier, names }) => ({
    specifier,
    names: names.map(inWorker),
    // An extension may bring a package that the worker lacks, such as the gossip protocol, to use it alone.
    isFallback:
      NOT_IN_WORKER.test(`packages/${specifier.split('/')[1]}/`) && !/^@steppe\/agent\b|\/contracts$/.test(specifier),
  }));
}

function sourceOf(entry) {
  const { specifier, names } = entry;
  const group = `'../provided-${entry.group}.mjs'`;
  if (names.length === 0) return `import ${group};\n`;
  const bundled = names.filter(isBundled).map(({ as }) => `${aliasOf(entry, as)} as ${as}`);
  const absent = names
    .filter((name) => !isBundled(name))
    .map(({ as, token }) =>
      token === undefined
        ? `export const ${as} = serverOnly('${specifier}', '${as}');`
        : `export const ${as} = Symbol.for('${token}');`,
    );
  return [
    ...(bundled.length === 0 ? [] : [`export { ${bundled.join(', ')} } from ${group};`]),
    ...(absent.length === 0 ? [] : ["import { serverOnly } from './server-only.mjs';", ...absent]),
    '',
  ].join('\n');
}

/** @returns what esbuild knows about the libraries that it has bundled for this */
async function write(entries, directory) {
  cpSync(here('provided'), directory, { recursive: true });
  const table = { valibot: { file: 'valibot.mjs', isFallback: true } };
  for (const entry of entries) {
    const file = `${slugOf(entry.specifier)}.mjs`;
    table[entry.specifier] = { file, isFallback: entry.isFallback === true };
    writeFileSync(join(directory, file), sourceOf(entry));
  }
  table['reflect-metadata/lite'] = table['reflect-metadata'];
  writeFileSync(join(directory, 'modules.json'), `${JSON.stringify(table, null, 2)}\n`);
  // A copy of its own, because the agent needs a tenth of it, and Valibot has no classes to share.
  const { metafile } = await build({
    stdin: { contents: "export * from 'valibot';", resolveDir: AGENT_CORE },
    outfile: join(directory, 'valibot.mjs'),
    bundle: true,
    format: 'esm',
    target: 'node20.19',
    minifyWhitespace: true,
    lineLimit: 120,
    metafile: true,
    logLevel: 'warning',
  });
  return metafile;
}
