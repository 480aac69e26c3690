// `prebundle.mjs [DIRECTORY...]` bundles packages for the tests of other packages. The root of the repository stands for inversify.
// Jest needs much less time to load a few large files than thousands of small ones.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { build } from 'esbuild';
import { lmdbBinary } from '../../scripts/packaging/lmdb-binary.mjs';
import { BUNDLES, digestInputs, ROOT, STAMP } from './bundle-stamps.mjs';

/** A test must have one copy of these, because their classes or their state cross packages. esbuild cannot be bundled. */
const SHARED = ['@steppe/*', '@jest/globals', 'esbuild', 'fast-check', 'inversify', 'reflect-metadata', 'valibot'];

/** Modules that look for files beside themselves still find them. */
const sourceUrls = (outdir) => ({
  name: 'source URLs',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const url = `new URL('${relative(outdir, path).replaceAll(sep, '/')}', import.meta.url).href`;
      return { loader: 'ts', contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url) };
    }),
});

/** A `.cts` module loads a library on first use. Most tests never use it, so they should not compile it. Express is the exception. */
const lazyLibraries = {
  name: 'lazy libraries',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\w/ }, ({ path, importer }) =>
      importer.endsWith('.cts') && path !== 'express' ? { external: true } : undefined,
    ),
};

/** The entries of the package by the names of their bundles, such as `index`, `di` and `http.internal`. */
function readEntries(directory) {
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  return Object.entries(exports)
    .filter(([entry]) => !entry.startsWith('./programs/'))
    .map(([entry, files]) => ({ in: files['@steppe/source'], out: entry.slice(2).replaceAll('/', '.') || 'index' }));
}

async function prebundle(directory) {
  const outdir = join(directory, BUNDLES);
  const digest = digestInputs(directory);
  rmSync(outdir, { recursive: true, force: true });
  await build({
    ...(directory === ROOT
      ? { entryPoints: { inversify: 'inversify' } }
      : { entryPoints: readEntries(directory), external: SHARED }),
    absWorkingDir: directory,
    outdir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    sourcemap: true,
    sourcesContent: false,
    conditions: ['@steppe/source'],
    plugins: [lmdbBinary, sourceUrls(outdir), lazyLibraries],
    // CommonJS dependencies call `require` for Node's own modules.
    banner: {
      js: "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);",
    },
    logLevel: 'warning',
  });
  writeFileSync(join(directory, STAMP), digest);
}

const directories = process.argv.length > 2 ? process.argv.slice(2) : ['.'];
const outcomes = await Promise.allSettled(directories.map((directory) => prebundle(resolve(directory))));
for (const { status, reason } of outcomes) {
  if (status === 'fulfilled') continue;
  // esbuild has already printed its own errors.
  if (reason.errors === undefined) process.stderr.write(`${reason.stack}\n`);
  process.exitCode = 1;
}
