// Translates the compiled modules of a package to CommonJS, for programs and test runners that cannot load ES modules.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, join, relative } from 'node:path';
import { build } from 'esbuild';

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
 * @param directory - the package
 * @param {Map<string, string>} modules - their texts, by their paths in the package
 * @param target - directory of the published package, which gets them in `dist/cjs`
 * @returns what esbuild knows about the bundled libraries
 */
export async function writeCommonJs({ directory, modules, target }) {
  // The extension makes esbuild read default imports as Node.js does.
  const located = (module) => join(directory, module.replace(/\.js$/, '.mjs'));
  const texts = new Map(Array.from(modules, ([module, text]) => [located(module), text]));
  const outdir = join(target, 'dist/cjs');
  const vendored = new Map();
  const apart = {
    name: 'modules stay apart',
    setup({ onResolve, onLoad }) {
      onLoad({ filter: /./ }, ({ path }) => ({ contents: texts.get(path) }));
      onResolve({ filter: /.*/ }, ({ path, kind, importer }) => {
        if (kind === 'entry-point') return { path: located(path) };
        if (path.startsWith('./cjs/')) return { path: path.replace('cjs/', ''), external: true };
        if (path.startsWith('.')) return { path: path.replace(/\.m?js$/, '.cjs'), external: true };
        if (!isOnlyEsModule(path, importer)) return { path, external: true };
        if (!vendored.has(path)) vendored.set(path, { importer, names: new Set() });
        for (const name of namesImported(texts.get(importer), path)) vendored.get(path).names.add(name);
        const from = dirname(relative(join(directory, 'dist'), importer));
        const library = relative(from, vendorFile(path)).replaceAll('\\', '/');
        return { path: library.startsWith('.') ? library : `./${library}`, external: true };
      });
    },
  };
  const { outputFiles } = await build({
    ...COMMONJS,
    // The directive counts only as the first statement.
    banner: { js: `'use strict'; ${COMMONJS.banner.js}` },
    absWorkingDir: directory,
    entryPoints: [...modules.keys()],
    outbase: 'dist',
    outdir,
    outExtension: { '.js': '.cjs' },
    plugins: [apart],
    write: false,
  });
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, withClassNames(text, /^var (\w+) = class (\1\d+)\b/gm));
  }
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

/**
 * esbuild renames a class that refers to itself, which its `name` and stack traces would show. The padding keeps the columns.
 * @param {string} text
 * @param {RegExp} declaration - finds the right and the wrong name
 */
export const withClassNames = (text, declaration) =>
  [...text.matchAll(declaration)].reduce(
    (result, [, right, wrong]) => result.replaceAll(new RegExp(`\\b${wrong}\\b`, 'g'), right.padStart(wrong.length)),
    text,
  );

const vendorFile = (library) =>
  join('vendor', `${library.replace(/\.js$/, '').replaceAll(/[@/]+/g, '-').replace(/^-/, '')}.cjs`);

/** The names that a compiled module imports or re-exports from a library. */
function namesImported(text, library) {
  return [...text.matchAll(/\b(?:import|export) \{([^}]*)\} from ["']([^"']+)["']/g)]
    .filter(([, , from]) => from === library)
    .flatMap(([, names]) => names.split(',').map((name) => name.split(' as ')[0].trim()))
    .filter((name) => name !== '');
}

/** Whether CommonJS needs a copy of a library, because it cannot require it. */
export function isOnlyEsModule(library, importer) {
  if (isBuiltin(library) || /^(@steppe\/|#)/.test(library)) return false;
  const file = createRequire(importer).resolve(library);
  if (extname(file) !== '.js') return extname(file) === '.mjs';
  for (let directory = dirname(file); ; directory = dirname(directory)) {
    const manifest = join(directory, 'package.json');
    if (existsSync(manifest)) return JSON.parse(readFileSync(manifest, 'utf8')).type === 'module';
  }
}
