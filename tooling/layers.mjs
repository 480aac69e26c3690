// Decides from layers.json and the manifests whether a file may import a package.
import { existsSync, readdirSync, readFileSync } from 'node:fs';

const ROOT = new URL('../', import.meta.url);
const readJson = (path) => JSON.parse(readFileSync(new URL(path, ROOT), 'utf8'));
const below = (parent) => readdirSync(new URL(parent, ROOT)).map((name) => `${parent}/${name}`);

const TABLE = readJson('tooling/layers.json');
const PACKAGES = [...['packages', 'apps', 'docs'].flatMap(below), 'test', 'bench', 'tooling']
  .filter((directory) => existsSync(new URL(`${directory}/package.json`, ROOT)))
  .map((directory) => Object.assign(readJson(`${directory}/package.json`), { directory }));
/** These are linked into the root, so tests and scripts need not declare them. */
const TOOLS = { ...readJson('package.json').devDependencies, ...readJson('tooling/package.json').devDependencies };

const layerOf = (name) => Object.keys(TABLE.layers).find((layer) => TABLE.layers[layer].members.includes(name));

function layerProblem(from, to) {
  if (from === to || TABLE.exceptions.some((exception) => exception.from === from && exception.to === to))
    return undefined;
  const allowed = TABLE.layers[layerOf(from)]?.mayImport ?? [];
  if (allowed.includes(layerOf(to))) return undefined;
  return `${from} may import ${allowed.join(', ') || 'no other layer'}; ${to} is ${layerOf(to) ?? 'unlisted'} (tooling/layers.json).`;
}

function isDeclared(target, owner, { file, isTest }) {
  if (target in { ...owner.dependencies, ...owner.peerDependencies }) return true;
  // Packages are installed without their development dependencies, whereas apps are bundled.
  if (owner.devDependencies?.[target] && (isTest || !file.startsWith('packages/'))) return true;
  if (target in TOOLS) return isTest || /^(?:test|bench)\/|\.mjs$/.test(file);
  return isTest && target === owner.name;
}

/**
 * Returns the reason why a file may not import a specifier, if there is one.
 * @param importer - the path from the root as `file`, and `isTest`
 */
export function importProblem(specifier, importer) {
  const owner = PACKAGES.find(({ directory }) => importer.file.startsWith(`${directory}/`));
  // `#` begins the private names that a manifest defines.
  if (owner === undefined || /^(?:\.|#|node:)/.test(specifier)) return undefined;
  const target = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
  if (!isDeclared(target, owner, importer)) return `Declare ${target} in ${owner.directory}/package.json.`;
  if (!target.startsWith('@steppe/')) return undefined;

  const entry = `.${specifier.slice(target.length)}`;
  if (!PACKAGES.find(({ name }) => name === target)?.exports?.[entry]) return `${target} has no entry ${entry}.`;
  if (importer.isTest) return undefined;
  const isForTests = TABLE.onlyInTests.includes(target) || TABLE.entriesOnlyInTests.includes(entry);
  if (isForTests && !/^(?:test|bench|docs)\//.test(importer.file)) return `Only tests may import ${specifier}.`;
  return layerProblem(owner.name, target);
}
