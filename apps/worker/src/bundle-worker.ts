/**
 * Builds a worker program of your own. Needs `esbuild`.
 * @packageDocumentation
 */
import { build, type Plugin } from 'esbuild';
import { cp, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * The directory with the files of `steppe-worker`. The relative path is the same from this source file and from its
 * compiled forms.
 */
const STOCK_DIRECTORY = fileURLToPath(new URL('../dist/bundle', import.meta.url));
/** The files that are not copied: the stock entry point, and the library's CommonJS build, which no program loads. */
const NOT_COPIED = new Set(['main.mjs', 'main.mjs.map', 'index.cjs']);
/** Defines `require` in the bundle, because dependencies that are CommonJS modules call it. */
const BANNER =
  "import { createRequire as createRequireOfMain } from 'node:module'; const require = createRequireOfMain(import.meta.url);";

/**
 * The modules that the worker provides to extensions, by name. A fallback is used only if the importer has no own copy.
 */
type ProvidedModules = Readonly<Record<string, { readonly file: string; readonly isFallback: boolean }>>;

/**
 * Writes the files of `steppe-worker` into a directory, with your program as their `main.mjs`. The directory needs no
 * `node_modules`. Other files in it are kept.
 * @param main - path of the module that calls `runWorker`, in TypeScript or JavaScript
 * @throws esbuild's error if the module cannot be bundled, or imports `@steppe/server`
 */
export async function bundleWorker(main: string, directory: string): Promise<void> {
  if (![main, directory].every((path) => typeof path === 'string' && path !== ''))
    throw new TypeError('bundleWorker needs two paths: that of the main module, and that of the output directory');
  const list = await readFile(join(STOCK_DIRECTORY, 'provided/modules.json'), 'utf8');
  // oxlint-disable-next-line steppe/json-cast -- the build of this package has written the file
  const provided = JSON.parse(list) as ProvidedModules;
  await build({
    entryPoints: [main],
    outfile: join(directory, 'main.mjs'),
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    // The source map omits the sources, because profiles need only the positions to name source lines.
    sourcemap: true,
    sourcesContent: false,
    banner: { js: BANNER },
    plugins: [useStockModules(provided)],
  });
  await cp(STOCK_DIRECTORY, directory, {
    recursive: true,
    filter: (source) => !NOT_COPIED.has(relative(STOCK_DIRECTORY, source)),
  });
}

/** Points imports of Steppe's packages at the worker's own modules, which have no code of the server. */
function useStockModules(provided: ProvidedModules): Plugin {
  const paths = new Map([['@steppe/worker', './index.mjs']]);
  for (const [name, { file, isFallback }] of Object.entries(provided))
    if (!isFallback) paths.set(name, `./provided/${file}`);
  return {
    name: 'steppe-worker',
    setup: (build) => {
      build.onResolve({ filter: /^@steppe\/server$/ }, () => ({
        errors: [{ text: 'a worker has no server: import from @steppe/worker, @steppe/agent or @steppe/config' }],
      }));
      build.onResolve({ filter: /^[^.]/ }, ({ path }) => {
        const stockPath = paths.get(path);
        return stockPath === undefined ? undefined : { path: stockPath, external: true };
      });
    },
  };
}
