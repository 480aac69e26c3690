// An entry loads all that it exports. So that `@steppe/acl` does not load the job language for one function, merged packages
// import from each other through smaller entries, which exist only in the tarballs.
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { behind, indexOf, namesIn, STATEMENT } from './direct-imports.mjs';
import { MERGED, readSources } from './workspace.mjs';

const PACKAGES = fileURLToPath(new URL('../../packages', import.meta.url));

/** A name belongs to the first part that matches its source file. Without one, it is imported as the source says. */
const PARTS = {
  domain: { ids: /^(values\/(secret-digest|uuid)|apps\/own-namespaces)/, model: /./ },
  hcl: { hcl1: /^hcl1\// },
  runtime: {
    core: /^(clock|contribution|logger|metrics|waiting|http\/http-handler|lifecycle\/(background-work|call-stack))/,
    random: /^random/,
    system: /./,
  },
  values: {
    core: /^(errors|json|loading|options|secret|text|time|types|addresses\/host-port)/,
    patterns: /^(cache|pattern)/,
  },
};

/**
 * Points the imports of a compiled module at the parts. Each stays one line, so that source maps stay correct.
 * @param {string} text
 */
export const withImportsFromParts = (text) =>
  text.replace(STATEMENT, (statement, keyword, names, from) => {
    const groups = new Map();
    for (const { name, as } of namesIn(names)) {
      const specifier = locate(from, name)?.specifier ?? from;
      groups.set(specifier, [...(groups.get(specifier) ?? []), `${name} as ${as}`]);
    }
    return (
      Array.from(groups, ([specifier, list]) => `${keyword} { ${list} } from '${specifier}';`).join(' ') || statement
    );
  });

/**
 * The additional `exports` of a package, each with the text of its module, which is also that of its types.
 * @param {string} directory
 */
export function partsOf(directory) {
  const owner = basename(directory);
  return Object.keys(PARTS[owner] ?? {}).map((part) => {
    const lines = readUses().flatMap(({ specifier, line }) => (specifier === specifierOf(owner, part) ? line : []));
    const text = [...new Set(lines)].join('');
    return [`./${part}/internal`, { types: `./dist/${part}.d.ts`, default: `./dist/${part}.js`, text }];
  });
}

let uses;

const readUses = () =>
  (uses ??= MERGED.flatMap((name) => readSources(join(PACKAGES, name)))
    .flatMap((text) => [...text.matchAll(STATEMENT)])
    .flatMap(([, , names, from]) => namesIn(names).flatMap(({ name }) => locate(from, name) ?? [])));

const specifierOf = (owner, part) => `@steppe/${owner}/${part}/internal`;

/** The part that has an imported name, and the line with which it exports it. */
function locate(from, as) {
  const [, owner] = /^@steppe\/([\w-]+)(?:\/internal)?$/.exec(from) ?? [];
  const found = owner in PARTS ? behind(indexOf(from), as) : undefined;
  if (found === undefined) return undefined;
  const file = relative(join(PACKAGES, owner, 'src'), found.module).replaceAll('\\', '/');
  const part = Object.keys(PARTS[owner]).find((name) => PARTS[owner][name].test(file));
  if (part === undefined || file.startsWith('..')) return undefined;
  const line = `export { ${found.name} as ${as} } from './${file.replace(/\.ts$/, '.js')}';\n`;
  return { specifier: specifierOf(owner, part), line };
}
