// Fails if modules of packages and apps import each other in a cycle, or import a file that does not exist.
// Unlike `import/no-cycle` of oxlint, it follows `import()` and `require()`, and it needs no build to cross packages.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';
import { listSourceFiles } from './source-files.mjs';

const PACKAGES = ['packages', 'apps']
  .flatMap((parent) => readdirSync(parent).map((name) => join(parent, name)))
  .filter((directory) => existsSync(join(directory, 'package.json')))
  .map((directory) => ({ directory, manifest: JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) }));

/** The source file of each entry, by a specifier such as `@steppe/acl/di`. */
const ENTRIES = new Map(
  PACKAGES.flatMap(({ directory, manifest: { name, exports = {} } }) =>
    Object.entries(exports).map(([entry, files]) => [name + entry.slice(1), join(directory, files['@steppe/source'])]),
  ),
);

/**
 * Finds what a file imports, types included.
 * @param {string} file
 * @returns {string[]}
 */
function readSpecifiers(file) {
  const text = readFileSync(file, 'utf8');
  const parsed = parseSync(file, text);
  const { staticImports, staticExports } = parsed.module;
  const found = [...staticImports, ...staticExports.flatMap(({ entries }) => entries)].map(
    ({ moduleRequest }) => moduleRequest,
  );
  // Building the syntax tree costs several times as much as parsing.
  if (/\b(?:import|require)\(/.test(text)) {
    new Visitor({
      ImportExpression: ({ source }) => found.push(source),
      TSImportType: ({ source }) => found.push(source),
      TSExternalModuleReference: ({ expression }) => found.push(expression),
      CallExpression: ({ callee, arguments: [first] }) => callee.name === 'require' && found.push(first),
    }).visit(parsed.program);
  }
  return found.map((literal) => literal?.value).filter((value) => typeof value === 'string');
}

/** @type {Map<string, Set<string>>} */
const imported = new Map();
const problems = [];
for (const { directory, manifest } of PACKAGES) {
  for (const file of listSourceFiles(directory)) {
    const targets = new Set();
    for (const specifier of readSpecifiers(file)) {
      const entry = ENTRIES.get(manifest.imports?.[specifier] ?? specifier);
      if (entry !== undefined) targets.add(entry);
      // Scripts import what the build writes.
      if (!specifier.startsWith('.') || specifier.includes('/dist/')) continue;
      const path = join(dirname(file), specifier);
      const target = [path.replace(/\.(c?)js$/, '.$1ts'), path.replace(/\.js$/, '.tsx'), path].find(existsSync);
      if (target === undefined) problems.push(`${file} imports ${specifier}, which does not exist`);
      else targets.add(target);
    }
    imported.set(file, targets);
  }
}

const finished = new Set();

/**
 * @param {string} file
 * @param {string[]} importers - the chain of imports that has led to the file
 */
function findCycles(file, importers) {
  if (finished.has(file)) return;
  const chain = [...importers, file];
  if (importers.includes(file)) {
    problems.push(`Import cycle: ${chain.slice(chain.indexOf(file)).join(' → ')}`);
    return;
  }
  for (const target of imported.get(file) ?? []) findCycles(target, chain);
  finished.add(file);
}

for (const file of imported.keys()) findCycles(file, []);
if (problems.length > 0) {
  process.stdout.write(`${problems.join('\n')}\n`);
  process.exitCode = 1;
}
