// Rewrites everything that is generated. It runs on the sources, so it needs no build, and works while the types are stale.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { updatePages } from '../bench/results-page.mjs';
import { importSource } from './import-source.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const API_REPORT = 'test/api-report';

process.stderr.write('Generating sources and pages …\n');
// The later steps read the sources that the earlier ones write.
run(process.execPath, ['scripts/version.mjs']);
const { CONTRACT_LIST, contractList } = await importSource('test/src/docs/contract-list.ts');
write(CONTRACT_LIST, contractList(root));
const { generatedFiles } = await importSource('test/src/docs/generated-files.ts');
for (const [path, generate] of Object.entries(generatedFiles(root))) write(path, await generate(path));

const benchmarks = list('bench/src').filter((file) => file.endsWith('.bench.ts'));
updatePages(
  root,
  benchmarks.map((file) => basename(file, '.bench.ts')),
);
run(process.execPath, ['tooling/linear-regexps.mjs', '--record']);
process.stderr.write('Writing the declarations for the API report, which can take a minute …\n');
await writeApiReport();

/** The report is made from the compiler's declarations, which it also writes for code with type errors. */
async function writeApiReport() {
  const projects = ['packages', 'apps'].flatMap(list).filter((path) => existsSync(join(root, path, 'tsconfig.json')));
  run(join(root, 'node_modules/.bin/tsc'), ['--build', '--noCheck', ...projects]);
  const { entryReports } = await importSource('test/src/compatibility/entry-reports.ts');
  const reports = entryReports(root);
  for (const path of list(API_REPORT)) if (!reports.has(basename(path))) rmSync(join(root, path));
  for (const [file, text] of reports) write(`${API_REPORT}/${file}`, text);
}

/**
 * @param {string} directory
 * @returns {string[]} the paths of its entries from the root
 */
function list(directory) {
  return readdirSync(join(root, directory)).map((name) => `${directory}/${name}`);
}

/**
 * Leaves an unchanged file alone, so that the compiler and watchers have no work.
 * @param {string} path
 * @param {string} text
 */
function write(path, text) {
  const file = join(root, path);
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
}

/**
 * @param {string} program
 * @param {string[]} args
 */
function run(program, args) {
  const { status, error } = spawnSync(program, args, { cwd: root, stdio: 'inherit' });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}
