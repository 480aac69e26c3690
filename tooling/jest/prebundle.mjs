// Bundles the package in the current directory for the tests of other packages, or the library that the argument names. Jest loads
// all modules again for every test file, and needs much less time for a few large files than for thousands of small ones.
import { readFileSync, rmSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { build } from 'esbuild';
import { lmdbBinary } from '../../scripts/packaging/lmdb-binary.mjs';

const OUT = resolve('.cache/prebundled');
/** A test must have one copy of these, because their classes or their state cross packages. esbuild cannot be bundled. */
const SHARED = ['@steppe/*', '@jest/globals', 'esbuild', 'fast-check', 'inversify', 'reflect-metadata', 'valibot'];

/** Modules that look for files beside themselves still find them. */
const sourceUrls = {
  name: 'source URLs',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const url = `new URL('${relative(OUT, path).replaceAll(sep, '/')}', import.meta.url).href`;
      return { loader: 'ts', contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url) };
    }),
};

/** A `.cts` module loads a library on first use. Most tests never use it, so they should not compile it. Express is the exception. */
const lazyLibraries = {
  name: 'lazy libraries',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\w/ }, ({ path, importer }) =>
      importer.endsWith('.cts') && path !== 'express' ? { external: true } : undefined,
    ),
};

/** The entries of the package by the names of their bundles, such as `index`, `di` and `http.internal`. */
function readEntries() {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));
  return Object.entries(exports)
    .filter(([entry]) => !entry.startsWith('./programs/'))
    .map(([entry, files]) => ({ in: files['@steppe/source'], out: entry.slice(2).replaceAll('/', '.') || 'index' }));
}

const [library] = process.argv.slice(2);
rmSync(OUT, { recursive: true, force: true });
await build({
  ...(library === undefined
    ? { entryPoints: readEntries(), external: SHARED }
    : { entryPoints: { [library]: library } }),
  outdir: OUT,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20.19',
  sourcemap: true,
  sourcesContent: false,
  conditions: ['@steppe/source'],
  plugins: [lmdbBinary, sourceUrls, lazyLibraries],
  // CommonJS dependencies call `require` for Node's own modules.
  banner: {
    js: "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);",
  },
  logLevel: 'warning',
});
