// Imports from the packages' index files, pointed at the modules behind them. Otherwise esbuild puts everything that an index file
// lists into one chunk, which each command would load.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
/** `import { a, b as c } from '@steppe/x'` and the same with `export`, over any number of lines. */
export const STATEMENT = /^(import|export) \{([^}]*)\} from '([^']+)';/gm;
const EVERYTHING = /^export \* from '(\.[^']+)';/gm;

/** The directories of the index files behind the names under which packages import private ones. */
const BUNDLED = new Map([
  ['#ingress', '@steppe/ingress/internal'],
  ['#ingress-job', '@steppe/ingress/job'],
  ['#workstation', '@steppe/workstation/internal'],
]);

/** Exports of index files: the module and the name behind each. */
const indexes = new Map();

/** An esbuild plugin for the sources of packages and apps. */
export const directImports = {
  name: 'direct imports',
  setup: ({ onLoad }) =>
    onLoad({ filter: /[\\/](packages|apps)[\\/][\w-]+[\\/]src[\\/].*\.ts$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      return /from '(@steppe\/|#)/.test(text) ? { loader: 'ts', contents: withDirectImports(text) } : undefined;
    }),
};

/** Keeps the number of lines, so that source maps stay correct. */
function withDirectImports(text) {
  return text.replace(STATEMENT, (statement, keyword, names, from) => {
    const index = indexOf(from);
    if (index === undefined) return statement;
    const direct = namesIn(names).map(({ name, as }) => {
      const { module, name: original } = behind(index, name) ?? { module: from, name };
      return `${keyword} { ${original} as ${as} } from ${JSON.stringify(module)};`;
    });
    return direct.join(' ') + '\n'.repeat(statement.split('\n').length - 1);
  });
}

/** Where a name that an index file exports is defined; `undefined` if the index does not list it. */
export function behind(index, name) {
  if (!indexes.has(index)) indexes.set(index, exportsOf(index));
  const found = indexes.get(index).get(name);
  if (found === undefined) return undefined;
  const next = indexOf(found.module);
  return next === undefined ? found : (behind(next, found.name) ?? { module: next, name: found.name });
}

function exportsOf(index) {
  const text = readFileSync(index, 'utf8');
  const located = (module) => (module.startsWith('.') ? join(dirname(index), module.replace(/\.js$/, '.ts')) : module);
  return new Map([
    ...[...text.matchAll(EVERYTHING)].flatMap(([, module]) => Array.from(exportsOf(located(module)))),
    ...[...text.matchAll(STATEMENT)]
      .filter(([, keyword]) => keyword === 'export')
      .flatMap(([, , names, module]) => namesIn(names).map(({ name, as }) => [as, { module: located(module), name }])),
  ]);
}

/** Values in a list of names. Types leave no trace in a bundle. */
export function namesIn(list) {
  return list
    .replaceAll(/\/\*[^]*?\*\//g, '')
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '' && !part.startsWith('type '))
    .map((part) => part.split(' as '))
    .map(([name, as = name]) => ({ name, as }));
}

/** Path of a package's index file, from `@steppe/state`, `@steppe/state/di`, `@steppe/operations/alerts/internal` or `#workstation`. */
export function indexOf(specifier) {
  if (BUNDLED.has(specifier)) return indexOf(BUNDLED.get(specifier));
  const short = specifier.replace(/^(@steppe\/operations\/\w+)\/internal$/, '$1');
  const [, name, entry = ''] = /^@steppe\/([\w-]+)(?:\/(\w+))?$/.exec(short) ?? [];
  if (name === undefined) return undefined;
  const file = join(root, 'packages', name, 'src', entry, 'index.ts');
  return existsSync(file) ? file : undefined;
}
