// Bundles the app in the current directory from its sources: one start-up file, and one chunk per command that is loaded on demand.
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { build } from 'esbuild';
import { writeCommandPack } from './packaging/command-pack.mjs';
import { COMMONJS } from './packaging/commonjs.mjs';
import { bundleConsole } from './packaging/console.mjs';
import { directImports } from './packaging/direct-imports.mjs';
import { writeLicenses } from './packaging/licenses.mjs';
import { lmdbBinary } from './packaging/lmdb-binary.mjs';
import { providedModules } from './packaging/provided-modules.mjs';

const OUT = 'dist/bundle';
rmSync(OUT, { recursive: true, force: true });
const isServer = basename(process.cwd()) === 'server';
const SERVER_PROGRAMS = {
  'scheduler-thread': '@steppe/region/programs/scheduler-thread',
  'parser-thread': '@steppe/region/programs/parser-thread',
  'etcd-keeper': '@steppe/etcd-members/programs/etcd-keeper',
};
/** Programs that agents run in separate threads and processes. */
const PROGRAMS = {
  ...(isServer ? SERVER_PROGRAMS : {}),
  'task-supervisor': '@steppe/client/programs/task-supervisor',
  'artifact-download': '@steppe/artifacts/programs/artifact-download',
  'template-renderer': '@steppe/task-files/programs/template-renderer',
};
/** Libraries that CommonJS modules load on first use, with the modules that require them. Not loaded at startup. */
const later = new Map();
/**
 * Requires them through `libraries.cjs`. A bundler that takes this bundle as its input follows a `require` in a CommonJS file,
 * but not the one that `createRequire` gives an ES module.
 */
const loadedLater = {
  name: 'loaded later',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^[^.]/ }, ({ path, importer, resolveDir }) => {
      if (!/[\\/]packages[\\/]\w[\w-]*[\\/]src[\\/].*\.cts$/.test(importer)) return undefined;
      later.set(path, resolveDir);
      return { path, namespace: 'library' };
    });
    onLoad({ filter: /./, namespace: 'library' }, ({ path }) => ({
      contents: `module.exports = require('loaders').default['${path}']();`,
    }));
    onResolve({ filter: /./, namespace: 'library' }, ({ path }) => ({ path, namespace: 'loaders' }));
    onLoad({ filter: /./, namespace: 'loaders' }, () => ({ contents: "export { default } from './libraries.cjs';" }));
    onResolve({ filter: /./, namespace: 'loaders' }, () => ({ external: true }));
  },
};
/** Express imports these tables of encodings and media types, which take half of its load time, and the API never reads. */
const tablesOnFirstUse = {
  name: 'tables on first use',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^(iconv-lite|mime-types)$/ }, ({ path, resolveDir }) => {
      if (!later.has(path)) later.set(path, resolveDir);
      return { path, namespace: 'lazy' };
    });
    onResolve({ filter: /\.cjs$/, namespace: 'lazy' }, () => ({ external: true }));
    onLoad({ filter: /./, namespace: 'lazy' }, ({ path }) => ({
      contents: `module.exports = new Proxy({}, { get: (_, name) => require('./${path}.cjs')[name] });`,
    }));
  },
};
/**
 * Entry points that only split the worker's largest chunk. V8 parses a chunk in nine times its size, which the allocator
 * rarely gives back.
 */
const WORKER_PARTS = [
  'inversify',
  '@steppe/client/di',
  '@steppe/containers/di',
  '@steppe/region-api/contracts',
  '@steppe/rpc/di',
  '@steppe/task-files/di',
];
const parts = Object.fromEntries(isServer ? [] : WORKER_PARTS.map((entry, number) => [`part-${number}`, entry]));
/** An `import` of `node:http` reads all of its getters, which loads undici from Node.js 22 on. A `require` does not. */
const httpWithoutUndici = {
  name: 'http without undici',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^(node:)?http$/ }, ({ kind }) =>
      kind === 'import-statement' ? { path: 'http', namespace: 'required', sideEffects: false } : undefined,
    );
    onLoad({ filter: /./, namespace: 'required' }, () => ({ contents: "module.exports = require('node:http');" }));
  },
};
/** V8 keeps the source of all loaded modules in memory. Line numbers in stack traces still lead to the place. */
const compact = { minifySyntax: true, minifyWhitespace: true, lineLimit: 120 };
// CommonJS dependencies call `require` for Node's own modules.
const banner = {
  js: "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);",
};
// See `packaging/revision.mjs`.
const define = { STEPPE_REVISION: JSON.stringify(process.env.STEPPE_REVISION ?? '') };
const inputs = { conditions: ['@steppe/source'], plugins: [loadedLater, lmdbBinary], define };
// The apps do not import all packages with programs themselves.
const nodePaths = ['../../packages/server-role/node_modules'];
const provided = await providedModules({ isServer });
// The server's `main.mjs` is a launcher that chooses between these two.
const mains = isServer ? { program: 'src/main.ts', commands: 'src/commands.ts' } : { main: 'src/main.ts' };
const { metafile } = await build({
  entryPoints: { ...mains, index: 'src/index.ts', ...PROGRAMS, ...provided.entryPoints, ...parts },
  nodePaths,
  outdir: OUT,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20.19',
  sourcemap: true,
  // Profiles need only the positions.
  sourcesContent: false,
  metafile: true,
  ...compact,
  ...inputs,
  plugins: [provided.plugin, ...inputs.plugins, directImports, ...(isServer ? [] : [httpWithoutUndici])],
  logLevel: 'warning',
  banner,
});
const chunks = Object.keys(metafile.outputs).filter((name) => name.endsWith('.mjs'));
for (const file of chunks) {
  if (/[\u0100-\uffff]/.test(readFileSync(file, 'utf8'))) {
    throw new Error(`${file} has characters outside Latin-1. V8 would keep its whole source with two bytes for each.`);
  }
}
if (isServer) await writeCommandPack({ outputs: metafile.outputs, entry: `${OUT}/commands.mjs`, banner: banner.js });
// An agent loads hundreds of chunks, and few need a `require`. The empty line keeps their source maps valid.
for (const file of chunks) {
  const code = readFileSync(file, 'utf8').replace(banner.js, '');
  if (!/\brequire\b/.test(code)) writeFileSync(file, code);
}
for (const name of Object.keys(parts)) for (const type of ['mjs', 'mjs.map']) rmSync(`${OUT}/${name}.${type}`);
const alone = {
  nodePaths,
  outdir: OUT,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node20.19',
  conditions: inputs.conditions,
  logLevel: 'warning',
};
// The preloads of the `node` driver share no chunks, so that a task loads only one file of the agent.
await build({
  entryPoints: {
    'node-task': '@steppe/client/programs/node-task',
    'thread-task': '@steppe/client/programs/thread-task',
  },
  ...alone,
});
// Sharing chunks with these would split those that an agent loads at its start.
const rare = ['profile-converter', 'log-writer', 'stall-reporter'].map((name) => [
  name,
  `@steppe/agent-core/programs/${name}`,
]);
await build({ entryPoints: Object.fromEntries(rare), ...alone, ...compact, banner });
// The name server is smaller without shared chunks too, and programs that embed an agent copy this one file.
await build({ entryPoints: { 'name-server': '@steppe/dns/programs/name-server' }, ...alone, ...compact, banner });
// For programs that cannot load ES modules. The other programs and libraries are those of the ES module beside it.
const commonJs = await build({
  ...COMMONJS,
  entryPoints: ['src/index.ts'],
  outfile: `${OUT}/index.cjs`,
  minifySyntax: true,
  minifyWhitespace: true,
  banner: { js: "const urlOfThisFile = require('node:url').pathToFileURL(__dirname + '/index.mjs').href;" },
  metafile: true,
  ...inputs,
  define: { ...COMMONJS.define, ...define },
});
const metafiles = [metafile, commonJs.metafile, await provided.write(OUT)];
for (const [name, directory] of later) {
  const library = await build({
    stdin: { contents: `module.exports = require('${name}');`, resolveDir: directory },
    outfile: `${OUT}/${name}.cjs`,
    plugins: name === 'express' ? [tablesOnFirstUse] : [],
    ...compact,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'node20.19',
    metafile: true,
    logLevel: 'warning',
  });
  metafiles.push(library.metafile);
}
const loaders = Array.from(later.keys(), (name) => `exports['${name}'] = () => require('./${name}.cjs');\n`);
writeFileSync(`${OUT}/libraries.cjs`, loaders.toSorted().join(''));
if (isServer) {
  // Built alone, so that it splits no chunk that agents load. It gets `@steppe/domain` as a provided module.
  const evaluator = await build({
    entryPoints: { 'job-evaluator': '@steppe/cli/programs/job-evaluator' },
    ...alone,
    ...compact,
    external: ['@steppe/domain'],
    plugins: [directImports],
    metafile: true,
    banner,
  });
  // `steppe deploy` uploads this one file.
  const helper = await build({
    entryPoints: { 'app-helper': '@steppe/cli/programs/app-helper' },
    ...alone,
    metafile: true,
  });
  // The commands `enable` of `ingress`, `notifications` and `backups` each upload one of these.
  const builtIn = await build({
    entryPoints: {
      'ingress-controller': '@steppe/apps/programs/ingress-controller',
      'doctor-watch': '@steppe/cli/programs/doctor-watch',
      'backup-run': '@steppe/cli/programs/backup-run',
    },
    ...alone,
    nodePaths: ['../../packages/cli/node_modules'],
    ...compact,
    plugins: [directImports],
    metafile: true,
    banner,
  });
  metafiles.push(evaluator.metafile, helper.metafile, builtIn.metafile, await bundleConsole(`${OUT}/console`));
}
// A running agent reads this to notice that it has been replaced.
const { version } = JSON.parse(readFileSync('../../package.json', 'utf8'));
writeFileSync(`${OUT}/installed-version.mjs`, `export default "${version}";\n`);
// `init` and `join` install these.
cpSync('../../packaging/systemd', `${OUT}/systemd`, { recursive: true });
// `steppe machine` runs these on other machines.
if (isServer) cpSync('../../packages/cli/src/machine/scripts', `${OUT}/machine-scripts`, { recursive: true });
writeLicenses(metafiles, `${OUT}/LICENSES.txt`);
