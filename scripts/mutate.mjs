// `npm run mutate`: plants small faults in files or in a diff, and reports those that the unit and integration tests do not notice.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { ImportGraph } from '../tooling/import-graph.mjs';
import { tierOf } from '../tooling/jest/tiers.mjs';
import { TIER_FLAGS } from '../tooling/jest/vm-modules.mjs';
import { instrument } from '../tooling/mutation/instrument.mjs';
import { rankTests } from './affected-tests.mjs';
import { listChangedLines, listChanges } from './git-changes.mjs';

const USAGE = `Usage: npm run mutate -- [options] [PATH[:LINE[-LINE],...]]...

Without a path, it mutates the lines that differ from a commit.

  --since COMMIT   the commit to compare with; the default is HEAD. With paths, it mutates only their changed lines
  --tests N        how many of the nearest test files each source file gets; the default is 10
  --unit           uses only unit tests, which need no build
  --workers N      the number of processes; the default is one for each core`;
const OPTIONS = {
  since: { type: 'string' },
  tests: { type: 'string', default: '10' },
  unit: { type: 'boolean' },
  workers: { type: 'string', default: String(availableParallelism()) },
};
const EXCERPT_LENGTH = 100;
const root = join(import.meta.dirname, '..');

try {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const [testCount, workers] = ['tests', 'workers'].map((name) => parseCount(name, values[name]));
  const graph = new ImportGraph(root);
  const { instrumented, mutants } = await instrument(selectSources(graph, positionals, values.since));
  if (mutants.length === 0 && positionals.length > 0 && values.since === undefined)
    throw new Error('The named lines have no code to mutate.');
  const findTests = (file) =>
    rankTests(graph.findDependents([file], { throughPrograms: false }), [file])
      .filter((test) => !values.unit || tierOf(test) === 'unit')
      .slice(0, testCount);
  const tests = Object.fromEntries(
    [...new Set(mutants.map(({ file }) => file))].map((file) => [file, findTests(file)]),
  );
  process.exitCode = report(mutants, runTrials({ instrumented, mutants, tests, workers })) ? 0 : 1;
} catch (error) {
  console.error(error.code?.startsWith('ERR_PARSE_ARGS') ? `${error.message}\n\n${USAGE}` : error.message);
  process.exitCode = 2;
}

function parseCount(name, text) {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${name} takes a positive number, not "${text}".`);
  return Number(text);
}

function isMutable(file) {
  return /\/src\/.*(?<!\.d)\.c?ts$/.test(file) && !file.includes('/src/testing/') && tierOf(file) === undefined;
}

/** @returns {{ name: string, content: string, lines?: [number, number][] }[]} */
function selectSources(graph, paths, since) {
  const products = graph.files.filter((file) => /^(?:packages|apps)\//.test(file));
  let targets =
    paths.length > 0
      ? paths.flatMap((path) => parseTarget(graph, path))
      : products.filter(isMutable).map((name) => ({ name }));
  if (paths.length === 0 || since !== undefined) {
    const commit = since ?? 'HEAD';
    const changes = new Set(listChanges(root, commit));
    targets = targets
      .filter(({ name }) => changes.has(name))
      .map(({ name, lines }) => ({ name, lines: lines ?? listChangedLines(root, commit, name) }));
  }
  const repeated = targets.find(({ name }, index) => targets.findIndex((other) => other.name === name) < index);
  if (repeated !== undefined) throw new Error(`${repeated.name} is named twice. Separate its ranges with commas.`);
  return targets.map((target) => ({ ...target, content: readFileSync(join(root, target.name), 'utf8') }));
}

function parseTarget(graph, text) {
  const [, given, ranges] = /^(.*):([\d,-]+)$/.exec(text) ?? [text, text];
  if (!existsSync(given)) throw new Error(`${given} does not exist.`);
  const path = relative(root, resolve(given)).replaceAll(sep, '/');
  const isNamed = (file) => (statSync(given).isDirectory() ? file.startsWith(`${path}/`) : file === path);
  const names = graph.files.filter(isMutable).filter(isNamed);
  if (names.length === 0) throw new Error(`${given} has no TypeScript source of a package. Tests are not mutated.`);
  const lines = ranges?.split(',').map((range) => {
    const [first, last = first] = range.split('-').map(Number);
    if (first < 1 || last < first) throw new Error(`"${range}" is not a range of lines.`);
    return [first, last];
  });
  return names.map((name) => ({ name, lines }));
}

/** @returns {Map<string, string>} the status of each mutant that was tried */
function runTrials(plan) {
  const files = [...new Set(Object.values(plan.tests).flat())];
  if (files.length === 0) return new Map(plan.mutants.map(({ id }) => [id, 'uncovered']));
  console.error(`Trying ${plan.mutants.length} mutants against ${files.length} test files …`);
  mkdirSync(join(root, '.cache'), { recursive: true });
  const directory = mkdtempSync(join(root, '.cache/mutation-'));
  const [planFile, resultsFile] = ['plan.json', 'results.jsonl'].map((name) => join(directory, name));
  // An interrupt ends only Jest, so that the mutants that were tried are still reported.
  process.on('SIGINT', () => undefined);
  try {
    writeFileSync(planFile, JSON.stringify({ ...plan, resultsFile }));
    writeFileSync(resultsFile, '');
    const jest = [
      'node_modules/jest/bin/jest.js',
      '--config=tooling/mutation/config.mjs',
      '--runTestsByPath',
      ...files,
    ];
    const env = { ...process.env, STEPPE_TEST_MUTATIONS: planFile };
    spawnSync(process.execPath, [...TIER_FLAGS, ...jest], { cwd: root, env, stdio: ['ignore', 2, 2] });
    const lines = readFileSync(resultsFile, 'utf8').split('\n').filter(Boolean);
    return new Map(lines.map((line) => JSON.parse(line)).map(({ id, status }) => [id, status]));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** @returns {boolean} whether the tests have noticed every mutant */
function report(mutants, statuses) {
  const withStatus = (wanted) => mutants.filter(({ id }) => statuses.get(id) === wanted);
  const [killed, timedOut, survived, uncovered, untried] = [
    'killed',
    'timeout',
    'survived',
    'uncovered',
    undefined,
  ].map(withStatus);
  const excerpt = (code) => code.replaceAll(/\s+/g, ' ').slice(0, EXCERPT_LENGTH);
  if (survived.length > 0) console.log('\nNo test fails with these mutants:');
  for (const { file, line, original, replacement } of survived)
    console.log(`${file}:${line}  ${excerpt(original)}  →  ${excerpt(replacement)}`);
  if (uncovered.length > 0) console.log('\nNone of the selected tests runs these lines:');
  for (const file of new Set(uncovered.map((mutant) => mutant.file))) {
    const lines = new Set(uncovered.filter((mutant) => mutant.file === file).map(({ line }) => line));
    console.log(`${file}:${[...lines].join(',')}`);
  }
  const rest = untried.length > 0 ? `, ${untried.length} not tried` : '';
  console.log(
    `\n${mutants.length} mutants: ${killed.length} killed, ${timedOut.length} timed out, ${survived.length} survived, ${uncovered.length} not covered${rest}`,
  );
  return killed.length + timedOut.length === mutants.length;
}
