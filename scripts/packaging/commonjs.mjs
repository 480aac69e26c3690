// Translates the compiled modules of a package to CommonJS, for programs and test runners that cannot load ES modules.
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { readPublishedModule } from './service-classes.mjs';

/** Options for esbuild. */
export const COMMONJS = {
  format: 'cjs',
  platform: 'node',
  target: 'node20.19',
  bundle: true,
  // Jest cannot run `import()` with its default settings.
  supported: { 'dynamic-import': false },
  define: { 'import.meta.url': 'urlOfThisFile' },
  banner: { js: "const urlOfThisFile = require('node:url').pathToFileURL(__filename).href;" },
  logLevel: 'warning',
};

/** Path of the CommonJS form of a compiled module or of its types. */
export const commonJsPath = (path) =>
  path
    .replace(/^(\.\/)?dist\//, '$1dist/cjs/')
    .replace(/\.(d\.)?c?(js|ts)$/, (_all, types = '', kind) => `.${types}c${kind}`);

/**
 * Translates modules one by one, so that the entries of the package share them. Libraries that exist only as ES modules
 * are bundled into `vendor`.
 * @param directory - the package, which `modules` are relative to
 * @param target - directory of the published package, which gets them in `dist/cjs`
 * @param inlined - the text of some modules, by path, in place of that of their files
 * @returns what esbuild knows about the bundled libraries
 */
export async function writeCommonJs({ directory, modules, target, inlined = new Map() }) {
  const outdir = join(target, 'dist/cjs');
  const vendored = new Map();
  const apart = {
    name: 'modules stay apart',
    setup({ onResolve, onLoad }) {
      onLoad({ filter: /\.js$/ }, ({ path }) => ({ contents: inlined.get(path) ?? readPublishedModule(path) }));
      onResolve({ filter: /.*/ }, ({ path, kind, importer }) => {
        if (kind === 'entry-point') return undefined;
        if (path.startsWith('.')) return { path: path.replace(/\.m?js$/, '.cjs'), external: true };
        if (isBuiltin(path) || /^(@steppe\/|#)/.test(path) || !isOnlyEsModule(path, importer)) {
          return { path, external: true };
        }
        if (!vendored.has(path)) vendored.set(path, { importer, names: new Set() });
        const text = inlined.get(importer) ?? readFileSync(importer, 'utf8');
        for (const name of namesImported(text, path)) vendored.get(path).names.add(name);
        const from = dirname(relative(join(directory, 'dist'), importer));
        const library = relative(from, vendorFile(path)).replaceAll('\\', '/');
        return { path: library.startsWith('.') ? library : `./${library}`, external: true };
      });
    },
  };
  await build({
    ...COMMONJS,
    absWorkingDir: directory,
    entryPoints: modules,
    outbase: 'dist',
    outdir,
    outExtension: { '.js': '.cjs' },
    plugins: [apart],
  });
  const metafiles = [];
  for (const [library, { importer, names }] of vendored) {
    const { metafile } = await build({
      ...COMMONJS,
      metafile: true,
      stdin: { contents: `export { ${[...names].join(', ')} } from '${library}';`, resolveDir: dirname(importer) },
      outfile: join(outdir, vendorFile(library)),
      minifySyntax: true,
      minifyWhitespace: true,
    });
    metafiles.push(metafile);
  }
  return metafiles;
}

const vendorFile = (library) =>
  join('vendor', `${library.replace(/\.js$/, '').replaceAll(/[@/]+/g, '-').replace(/^-/, '')}.cjs`);

/** The names that a compiled module imports or re-exports from a library. */
function namesImported(text, library) {
  return [...text.matchAll(/\b(?:import|export) \{([^}]*)\} from ["']([^"']+)["']/g)]
    .filter(([, , from]) => from === library)
    .flatMap(([, names]) => names.split(',').map((name) => name.split(' as ')[0].trim()))
    .filter((name) => name !== '');
}

function isOnlyEsModule(library, importer) {
  const file = createRequire(importer).resolve(library);
  if (extname(file) !== '.js') return extname(file) === '.mjs';
  for (let directory = dirname(file); ; directory = dirname(directory)) {
    const manifest = join(directory, 'package.json');
    if (existsSync(manifest)) return JSON.parse(readFileSync(manifest, 'utf8')).type === 'module';
  }
}
