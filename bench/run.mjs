// `npm run bench [-- name …]`: runs all benchmarks or those named, saves their results, and updates the tables of the manual.
import { readdirSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { saveResult, updatePages } from './results-page.mjs';

const here = fileURLToPath(new URL('.', import.meta.url));
const root = fileURLToPath(new URL('..', import.meta.url));
const { status } = spawnSync('tsc', ['-b'], { cwd: here, stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);

/** Names the peer below results that have a column for it. */
function withNomadVersion(result) {
  const version = /^Nomad v(\S+)/.exec(spawnSync('nomad', ['version'], { encoding: 'utf8' }).stdout ?? '')?.[1];
  return version !== undefined && result.includes('| Nomad') ? `${result}\n\nNomad's version is ${version}.` : result;
}

const names = readdirSync(`${here}src`)
  .filter((name) => name.endsWith('.bench.ts'))
  .map((name) => name.replace('.bench.ts', ''));
const wanted = process.argv.slice(2);
const unknown = wanted.find((name) => !names.includes(name));
if (unknown !== undefined) {
  process.stderr.write(`unknown benchmark "${unknown}"; available: ${names.join(', ')}\n`);
  process.exit(1);
}
const { describeNode } = await import(new URL('dist/node-build.js', import.meta.url).href);
const machine = `${cpus().length} × ${cpus()[0]?.model.trim()}, ${Math.round(totalmem() / 2 ** 30)} GiB, Node ${describeNode(process.execPath)}`;
// Agents are killed by handlers of the exit, which a signal would skip.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));
// The soak takes two hours, so it runs only when named.
const isWanted = (name) => (wanted.length === 0 ? name !== 'soak' : wanted.includes(name));
for (const name of names.filter(isWanted)) {
  const { run, isPartial = false } = await import(`./dist/${name}.bench.js`);
  const result = withNomadVersion(await run());
  process.stdout.write(`## ${name}\n\n${result}\n\n`);
  if (isPartial) {
    process.stderr.write(`${name} ran only in part, so its result is not saved\n`);
    continue;
  }
  saveResult(root, name, result, machine);
  updatePages(root, names);
}
