// Bundles the packages and apps for the tests of other packages. Jest loads all modules again for every test file, and needs much
// less time for a few large files than for two thousand small ones.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { lmdbBinary } from './packaging/lmdb-binary.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const out = join(root, '.cache/packages');
/** Written last, so that everything is complete if it exists. */
const stamp = join(out, 'complete');
const directories = ['packages', 'apps'].flatMap((parent) =>
  readdirSync(join(root, parent)).map((name) => join(root, parent, name)),
);

/** Bundles everything again if a source file has changed since the last time. */
export async function bundleTestLibraries() {
  const begun = new Date();
  if (existsSync(stamp) && newestSource() <= Number(readFileSync(stamp, 'utf8'))) return;
  const { outputFiles } = await build({
    entryPoints: Object.assign({}, ...directories.map(entriesOf)),
    outdir: out,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    sourcemap: true,
    sourcesContent: false,
    keepNames: true,
    conditions: ['@steppe/source'],
    external: ['inversify'],
    plugins: [lmdbBinary, ownUrls],
    // CommonJS dependencies call `require` for Node's own modules.
    banner: {
      js: "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);",
    },
    logLevel: 'warning',
    write: false,
  });
  // Other tests may be loading the previous version. Shared chunks come first; their names contain their hashes.
  const [shared, entries] = [true, false].map((isShared) =>
    outputFiles.filter(({ path }) => (dirname(path) === out) === isShared),
  );
  for (const file of [...shared, ...entries]) replace(file);
  replace({ path: stamp, contents: String(begun.getTime()) });
}

/** Time of the last change to a source file, in Unix milliseconds. */
function newestSource() {
  const times = directories.flatMap((directory) => {
    const sources = join(directory, 'src');
    const files = readdirSync(sources, { recursive: true }).map((name) => join(sources, name));
    return [join(directory, 'package.json'), ...files].map((file) => statSync(file).mtimeMs);
  });
  return Math.max(...times);
}

/** Entry points of a package by the names of their bundles, such as `state/index` and `state/di`. */
function entriesOf(directory) {
  const { name, exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const entries = Object.entries(exports).filter(([entry]) => !entry.startsWith('./programs/'));
  return Object.fromEntries(
    entries.map(([entry, { '@steppe/source': source }]) => [
      join(name.replace('@steppe/', ''), entry === '.' ? 'index' : entry),
      join(directory, source),
    ]),
  );
}

/** Modules that look for files beside themselves still find them. */
const ownUrls = {
  name: 'own URLs',
  setup: ({ onLoad }) =>
    onLoad({ filter: /[\\/](packages|apps)[\\/][\w-]+[\\/]src[\\/].*\.ts$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      if (!text.includes('import.meta.url')) return undefined;
      return { loader: 'ts', contents: text.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href)) };
    }),
};

function replace({ path, contents }) {
  mkdirSync(dirname(path), { recursive: true });
  const unfinished = `${path}.${process.pid}`;
  writeFileSync(unfinished, contents);
  renameSync(unfinished, path);
}
