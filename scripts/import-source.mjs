import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { lmdbBinary } from './packaging/lmdb-binary.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * Loads a TypeScript module, with the sources of the packages that it imports.
 * @param {string} path
 */
export async function importSource(path) {
  const outfile = join(root, '.cache/generate', `${basename(path, '.ts')}.mjs`);
  await build({
    entryPoints: [join(root, path)],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    conditions: ['@steppe/source'],
    external: ['@swc/core'],
    plugins: [lmdbBinary],
    // CommonJS dependencies call `require` for Node's own modules.
    banner: {
      js: "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);",
    },
    logLevel: 'error',
  }).catch(() => process.exit(1));
  return import(pathToFileURL(outfile).href);
}
