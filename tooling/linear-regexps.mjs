// Fails if a regular expression can take more than linear time. Checks the given files, or all product source.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check } from 'recheck';
import { analyse } from 'scslre';
import { regexpsIn } from './regexps-in-source.mjs';

/** The search is seeded and counts steps instead of time, so the verdict does not depend on the machine's load. */
const RECHECK = {
  checker: 'fuzz',
  randomSeed: 0,
  timeout: null,
  seedingTimeout: null,
  incubationTimeout: null,
  attackTimeout: null,
  attackLimit: 2_000_000,
  maxAttackStringSize: 20_000,
  maxDegree: 2,
  maxIteration: 1,
  maxInitialGenerationSize: 50,
  maxGenerationSize: 10,
  crossoverSize: 2,
  mutationSize: 5,
};

const EXCEPTION = /^\s*\/\/ super-linear: \S/;
const SKIPPED_DIRECTORIES = new Set(['node_modules', 'dist', 'testing', 'test-agent']);

function productFiles(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.name.startsWith('.') || SKIPPED_DIRECTORIES.has(entry.name)) return [];
    if (entry.isDirectory()) return productFiles(path);
    return /[\\/]src[\\/].*(?<!\.test|\.prop|\.sim)\.[cm]?[jt]sx?$/.test(path) ? [path] : [];
  });
}

/** Each checker finds faults that the other misses. @returns `undefined` if both pass the expression */
async function problemOf({ source, flags }) {
  if (!/[*+{]/.test(source)) return undefined;
  // A sticky expression is tried at one position only.
  const pattern = flags.includes('y') ? `^(?:${source})` : source;
  const result = await check(pattern, flags.replace('y', ''), RECHECK);
  if (result.status === 'vulnerable') return `is slow on ${result.attack.pattern}`;
  if (result.status === 'unknown') return `cannot be checked (${result.error.message ?? result.error.kind})`;
  const [report] = analyse({ source: pattern, flags }, { maxReports: 1 }).reports;
  return report && `is slow on a long run of ${JSON.stringify(report.character.pick)}`;
}

async function problemsIn(file) {
  const text = readFileSync(file, 'utf8');
  // An exception covers the line below it.
  const excepted = text.split('\n').flatMap((line, index) => (EXCEPTION.test(line) ? [index + 2] : []));
  const unused = new Set(excepted);
  const problems = [];
  for (const { line, source, flags } of regexpsIn(file, text)) {
    const problem = await problemOf({ source, flags });
    if (problem === undefined) continue;
    if (excepted.includes(line)) unused.delete(line);
    else problems.push(`${file}:${line}: /${source}/${flags} ${problem}`);
  }
  return [...problems, ...[...unused].map((line) => `${file}:${line - 1}: this exception is not needed`)];
}

const given = process.argv.slice(2);
const problems = [];
for (const file of given.length > 0 ? given : ['packages', 'apps'].flatMap(productFiles)) {
  problems.push(...(await problemsIn(file)));
}
if (problems.length > 0) {
  process.stdout.write(`${problems.join('\n')}\nSee "Regular expressions" in tooling/README.md for linear forms.\n`);
  process.exitCode = 1;
}
