// Copies the types of a package into its tarball.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { commonJsPath } from './commonjs.mjs';
import { includedTypes, isIncluded } from './included-libraries.mjs';
import { readJson } from './workspace.mjs';

/** Module names in declarations: `from './x.js'`, `import("./x.js")`. */
const IMPORT = /(?<=\bfrom\s+|\bimport\()(['"])([^'"]+)\1/g;
const OF_PACKAGE = /^node_modules\/(@steppe\/[^/]+)\/dist\//;
const OF_LIBRARY = /^node_modules\/([^/@]+)\/(?:.*\/)?([^/]+)\.d\.c?ts$/;

/**
 * Copies declaration files together with all files that they import, for ES modules and for CommonJS.
 * @param {object} options
 * @param {string} options.directory - the package
 * @param {readonly { types: string, text?: string }[]} options.entries - `text` stands for a file that the package does not have
 * @param {string} options.target
 * @param {boolean} [options.includesLibraries] - whether the package contains its included libraries
 */
export function copyDeclarations({ directory, entries, target, includesLibraries = false }) {
  const locate = (name, importer) => {
    if (name.startsWith('.')) return posix.join(posix.dirname(importer), name.replace(/\.(c?)[jt]s$/, '.d.$1ts'));
    if (name.startsWith('#')) return findBundledTypes(directory, name);
    return includesLibraries && isIncluded(name) ? includedTypes(name) : undefined;
  };
  for (const rename of [(path) => path, commonJsPath]) {
    const published = (file) =>
      OF_LIBRARY.test(file)
        ? file.replace(OF_LIBRARY, 'dist/cjs/vendor/$1/$2.d.cts')
        : rename(file.replace(OF_PACKAGE, 'dist/vendor/$1/'));
    const files = new Map(entries.map(({ types, text }) => [posix.normalize(types), text]));
    for (const [file, text = readDeclarations(directory, file)] of files) {
      const copy = text.replace(IMPORT, (match, quote, name) => {
        const imported = locate(name, file);
        if (imported === undefined) return match;
        if (!files.has(imported)) files.set(imported, undefined);
        const path = posix.relative(posix.dirname(published(file)), published(imported));
        return `${quote}${path.startsWith('.') ? '' : './'}${path.replace(/\.d\.(c?)ts$/, '.$1js')}${quote}`;
      });
      const path = join(target, published(file));
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, copy);
    }
  }
}

/** The types of an entry of another package, which this one bundles under a name such as `#workstation`. */
function findBundledTypes(directory, name) {
  const [, owner, entry] = /^(@steppe\/[^/]+)(.*)/.exec(readJson(join(directory, 'package.json')).imports[name]) ?? [];
  if (owner === undefined) throw new Error(`Published types refer to ${name}, whose types are not published.`);
  const { exports } = readJson(join(directory, 'node_modules', owner, 'package.json'));
  return posix.join('node_modules', owner, exports[`.${entry}`].types);
}

function readDeclarations(directory, file) {
  const text = readFileSync(join(directory, file), 'utf8')
    .replace(/^\/\/# sourceMappingURL=.*\n?/m, '')
    // Polyfills without types.
    .replace(/^import ['"][^'".]+['"];\n/gm, '');
  // Programs do not call these libraries, and their comments are most of their size.
  return OF_LIBRARY.test(file) ? text.replaceAll(/^[ \t]*\/\*\*[^]*?\*\/\n?/gm, '') : text;
}
