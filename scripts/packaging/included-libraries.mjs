// Libraries that a merged package contains instead of depending on them.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { build } from 'esbuild';

/**
 * Most install several times the bytes that are used of them, and none shares a class or state with programs. The value is the file
 * of its types, if published types refer to them.
 */
const INCLUDED = new Map([
  ['@exodus/bytes', undefined],
  ['@noble/hashes', undefined],
  // Node.js scans a CommonJS module that an ES module imports, which takes longer than running it.
  ['ipaddr.js', undefined],
  ['lru-cache', 'dist/commonjs/index.d.ts'],
  ['pprof-format', undefined],
  ['re2js', undefined],
  ['valibot', 'dist/index.d.cts'],
  ['yaml', undefined],
]);

/** @param {string} specifier - a package, or a module of one */
export const isIncluded = (specifier) => INCLUDED.has(/^(@[^/]+\/)?[^/]+/.exec(specifier)?.[0]);

/**
 * Path of the types of an included library, relative to the package that uses it.
 * @param {string} library
 */
export function includedTypes(library) {
  const file = INCLUDED.get(library);
  if (file === undefined) throw new Error(`Published types refer to ${library}, so INCLUDED must name its types.`);
  return `node_modules/${library}/${file}`;
}

/**
 * Copies a CommonJS module that loads libraries on first use, and writes those that are included beside it. Both module formats
 * use this one copy.
 * @param {string} file
 * @param {string} outdir
 * @returns what esbuild knows about the libraries
 */
export function writeLoader(file, outdir) {
  const libraries = [];
  const text = readFileSync(file, 'utf8').replaceAll(/(?<=\brequire\(')[^']+/g, (library) => {
    if (!isIncluded(library)) return library;
    libraries.push(library);
    return `./${library}.cjs`;
  });
  mkdirSync(outdir, { recursive: true });
  writeFileSync(join(outdir, basename(file)), text.replace(/^\/\/# sourceMappingURL=.*/m, ''));
  return Promise.all(
    libraries.map(async (library) => {
      const { metafile } = await build({
        stdin: { contents: `module.exports = require('${library}');`, resolveDir: dirname(file) },
        outfile: join(outdir, `${library}.cjs`),
        bundle: true,
        platform: 'node',
        target: 'node20.19',
        minifyWhitespace: true,
        lineLimit: 120,
        metafile: true,
        logLevel: 'warning',
      });
      return metafile;
    }),
  );
}
