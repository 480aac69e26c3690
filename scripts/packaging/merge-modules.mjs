// Merges the modules of a package into a few files, because finding and linking hundreds of files is most of what an import costs.
import { basename, join, relative } from 'node:path';
import { build } from 'esbuild';
import { withClassNames } from './commonjs.mjs';
import { isIncluded, writeLoader } from './included-libraries.mjs';
import { withImportsFromParts } from './package-parts.mjs';
import { readPublishedModule } from './service-classes.mjs';

/** @param {string} script - the compiled entry, such as `./dist/di/index.js` */
export const mergedPath = (script) => script.replace(/(?<!dist)\/index\.js$/, '.js');

/**
 * Each module ends up in exactly one file, and other packages stay imports, so that classes and tokens exist once.
 * @param {string} directory
 * @param {readonly { default: string, text?: string }[]} entries - `text` stands for a file that the package does not have
 * @param {string} target - directory of the published package
 * @returns the texts of the modules and source maps by their paths in the package, and what esbuild knows about them
 */
export async function mergeModules(directory, entries, target) {
  const texts = new Map(entries.map((entry) => [join(directory, entry.default), entry.text]));
  const core = entries.find(({ text }) => text !== undefined)?.default;
  const read = (path) => {
    const text = texts.get(path) ?? withImportsFromParts(readPublishedModule(path));
    // esbuild writes a file for each set of entries that share a module. If all of them reach the first part, it stays in one piece.
    const takesCore = core !== undefined && texts.has(path) && !/browser.index\.js$/.test(path);
    return takesCore ? `${text}\nimport '${core}';` : text;
  };
  const loaders = new Set();
  const published = {
    name: 'published modules',
    setup({ onLoad, onResolve }) {
      onLoad({ filter: /\.js$/ }, ({ path }) => (path.startsWith(directory) ? { contents: read(path) } : undefined));
      onResolve({ filter: /./ }, ({ path, kind, resolveDir }) => {
        if (kind === 'entry-point' || path === core) return { path: join(directory, path) };
        if (path.endsWith('.cjs')) {
          loaders.add(join(resolveDir, path));
          return { path: `./cjs/vendor/${basename(path)}`, external: true };
        }
        if (path.startsWith('.') || isIncluded(path)) return undefined;
        return { path, external: true };
      });
    },
  };
  const { outputFiles, metafile } = await build({
    absWorkingDir: directory,
    entryPoints: entries.map((entry) => ({ in: entry.default, out: basename(mergedPath(entry.default), '.js') })),
    outdir: 'dist',
    chunkNames: 'shared-[hash]',
    allowOverwrite: true,
    write: false,
    bundle: true,
    splitting: true,
    format: 'esm',
    // `@steppe/acl/browser` reaches included libraries.
    platform: 'neutral',
    mainFields: ['main'],
    conditions: ['browser'],
    target: 'node20.19',
    sourcemap: true,
    // Stack traces and profiles need only the positions.
    sourcesContent: false,
    metafile: true,
    plugins: [published],
    logLevel: 'warning',
  });
  const inputs = Object.fromEntries(Object.keys(metafile.inputs).map((input) => [join(directory, input), {}]));
  const ofLoaders = await Promise.all([...loaders].map((file) => writeLoader(file, join(target, 'dist/cjs/vendor'))));
  return {
    files: new Map(
      outputFiles.map(({ path, text }) => [
        relative(directory, path),
        withPureConstants(withClassNames(text, /^var (\w+) = class (_\1)\b/gm)),
      ]),
    ),
    metafiles: [{ inputs }, ...ofLoaders.flat()],
  };
}

/** A constant as esbuild prints it, whose value is a call, an object or an array. Only its last line has no indentation. */
const CONSTANT = /^(var [\w$]+ = )((?:\/\* @__PURE__ \*\/ )?(?:(?:new )?[\w.]+\(|[[{]).*(?:(?:\n .*)+\n[\]})].*)*);$/gm;

/** A program's bundler leaves out a module that it does not use, but an unused constant only if that is marked. */
const withPureConstants = (text) => text.replaceAll(CONSTANT, '$1/* @__PURE__ */ (() => ($2))();');
