// Selects the system tests that concern a change. `test/areas.json` says which sources and tests belong together.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { suitesOf, tierOf } from '../tooling/jest/tiers.mjs';

const RELATIVE_IMPORT = /(?:from |import\(|import )'(\.\.?\/[^']+)\.js'/g;

/**
 * @returns {{ everything: string[], nothing: string[], areas: Record<string, { sources: string[], tests: string[] }> }} the
 * beginnings of paths
 */
export const readAreas = (root) => JSON.parse(readFileSync(join(root, 'test/areas.json'), 'utf8'));

export const beginsWithAny = (path, prefixes) => prefixes.some((prefix) => path.startsWith(prefix));

/**
 * @param {string} root
 * @param {readonly string[]} changes - paths relative to the root
 * @returns {string[]} the system test files that concern them
 */
export function selectSystemTests(root, changes) {
  const { everything, nothing, areas } = readAreas(root);
  const all = suitesOf(root, 'system').flatMap(({ files }) => files);
  const importers = indexImporters(root);
  const below = (prefixes) => all.filter((file) => beginsWithAny(file, prefixes));

  const concerns = (path) => {
    if (tierOf(path) !== undefined) return [path];
    if (beginsWithAny(path, everything)) return all;
    const named = Object.values(areas).filter(({ sources }) => beginsWithAny(path, sources));
    const ofAreas = below(named.flatMap(({ tests }) => tests));
    if (path.startsWith('test/src/')) {
      // What no file imports is a program or data of the tests beside it.
      const users = [...findUsers(path, importers)].filter((user) => !importers.has(user));
      const programs = users.filter((user) => tierOf(user) === undefined);
      return [...ofAreas, ...users, ...below(programs.map((program) => `${program.split('/', 3).join('/')}/`))];
    }
    if (path.endsWith('.md') && !path.startsWith('docs/')) return below(areas.manual.tests);
    if (named.length === 0) return beginsWithAny(path, nothing) ? [] : all;
    return [...ofAreas, ...(path.startsWith('packages/') ? below([`${path.split('/', 2).join('/')}/`]) : [])];
  };
  const selected = new Set(changes.flatMap(concerns));
  return all.filter((file) => selected.has(file));
}

/** @returns {Map<string, string[]>} the files of `test/src` that import each of its modules */
function indexImporters(root) {
  const importers = new Map();
  const names = existsSync(join(root, 'test/src')) ? readdirSync(join(root, 'test/src'), { recursive: true }) : [];
  for (const name of names.filter((each) => each.endsWith('.ts'))) {
    const file = `test/src/${name.replaceAll(sep, '/')}`;
    for (const [, specifier] of readFileSync(join(root, file), 'utf8').matchAll(RELATIVE_IMPORT)) {
      const imported = posix.join(file, '..', `${specifier}.ts`);
      importers.set(imported, [...(importers.get(imported) ?? []), file]);
    }
  }
  return importers;
}

/** @returns {Set<string>} a file, and all that import it directly or through others */
function findUsers(path, importers) {
  const users = new Set([path]);
  for (const user of users) for (const importer of importers.get(user) ?? []) users.add(importer);
  return users;
}
