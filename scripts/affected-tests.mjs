// Selects the unit and integration tests that a change can affect, with the most relevant ones first.
import { posix } from 'node:path';
import { packageOf } from '../tooling/jest/projects.mjs';
import { partOf, tierOf } from '../tooling/jest/tiers.mjs';

/** The files that every test depends on without importing them. */
const HARNESS = /^(?:jest\.config\.mjs|pnpm-|tooling\/jest\/|tsconfig\.base\.json)/;
const MODULE = /\.[cm]?[jt]sx?$/;
/** A test of another package ranks as if it were this many imports further away. */
const OTHER_PACKAGE_PENALTY = 3;
/** A test about the same topic ranks as if it were at most this many imports away. */
const SAME_TOPIC_DISTANCE = 2;

const isFastTest = (file) => file.includes('/src/') && ['unit', 'integration'].includes(tierOf(file));
const topicOf = (file) => /\/src\/([\w-]+)\//.exec(file)?.[1];

/**
 * @param {import('../tooling/import-graph.mjs').ImportGraph} graph
 * @param {readonly string[]} changes - paths relative to the root
 * @param {(path: string) => string | undefined} readOld - returns the text of a module before the change
 * @returns {string[]}
 */
export function selectAffectedTests(graph, changes, readOld) {
  const nodes = changes.flatMap((path) =>
    MODULE.test(path) ? graph.listChangedNodes(path, readOld(path) ?? '') : findReaders(graph, path),
  );
  const affected = rankTests(graph.findDependents(nodes, { throughPrograms: true }), changes);
  const rest = changes.some((path) => HARNESS.test(path)) ? graph.files.filter(isFastTest) : [];
  return [...new Set([...affected, ...rest])];
}

/** Finds the modules that may read a file that is not a module, such as a page, a script or a fixture. */
function findReaders(graph, path) {
  if (path.endsWith('.md')) return graph.files.filter((file) => partOf(file) === 'docs');
  const directory = posix.dirname(path);
  if (directory === '.') return graph.findMentions(`root, '${path}'`);
  const below = (parent) => graph.files.filter((file) => file.startsWith(`${parent}/`));
  if (posix.basename(path) === 'package.json') return below(directory);
  // Code names either the file or one of its directories. Without such a mention, any module beside it may read it.
  const home = path.includes('/src/') ? packageOf(path) : path.split('/', 1)[0];
  for (let named = path; named.length > home.length; named = posix.dirname(named)) {
    const siblings = below(posix.dirname(named));
    const local = graph.findMentions(posix.basename(named)).filter((file) => siblings.includes(file));
    const readers = [...local, ...graph.findMentions(named)];
    if (readers.length > 0) return readers;
  }
  return below(directory);
}

/**
 * Sorts the fast tests among the dependents of some files. Tests of commands and of whole agents are all equally far from the code,
 * so the name of the directory below `src` tells which of them are about it.
 * @param {ReadonlyMap<string, number>} distances
 * @param {readonly string[]} sources
 */
export function rankTests(distances, sources) {
  const topics = new Set(sources.map(topicOf).filter(Boolean));
  const packages = new Set(sources.map(packageOf));
  const rank = (file) =>
    Math.min(distances.get(file), topics.has(topicOf(file)) ? SAME_TOPIC_DISTANCE : Number.POSITIVE_INFINITY) +
    (packages.has(packageOf(file)) ? 0 : OTHER_PACKAGE_PENALTY);
  return [...distances.keys()].filter(isFastTest).toSorted((a, b) => rank(a) - rank(b) || a.localeCompare(b));
}
