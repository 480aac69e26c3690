// Turns the output of turbo and Jest into a few lines of progress. The summary has the failures, and a log has everything.
import { mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';

const INTERVAL_MS = 30_000;
/** Turbo puts the name of a task before each of its lines. */
const FINISHED_FILE = /^\S+ +(?:PASS|FAIL) /;
const NOTABLE = /^(?:\S+)? +(?:FAIL|LEAK) /;

/**
 * @param {import('node:child_process').ChildProcess} turbo - with piped output
 * @param {{ name: string, fileCount: number, logFile: string }} part
 */
export function showProgress(turbo, { name, fileCount, logFile }) {
  mkdirSync(dirname(logFile), { recursive: true });
  const log = openSync(logFile, 'w');
  const startedMs = Date.now();
  const print = (text) => process.stdout.write(`${name}: ${text}\n`);
  const elapsed = () => `after ${Math.round((Date.now() - startedMs) / 1_000)} s`;
  const finished = new Set();
  for (const input of [turbo.stdout, turbo.stderr]) {
    createInterface({ input }).on('line', (colored) => {
      const line = stripVTControlCharacters(colored);
      writeSync(log, `${line}\n`);
      // Jest repeats its failures at the end.
      if (finished.has(line)) return;
      if (FINISHED_FILE.test(line)) finished.add(line);
      if (NOTABLE.test(line)) print(line.slice(line.indexOf(' ')).trim());
    });
  }
  print('started');
  const timer = setInterval(
    () => print(`${fileCount === 0 ? 'running' : `${finished.size} of ${fileCount} files`} ${elapsed()}`),
    INTERVAL_MS,
  );
  turbo.on('close', (code) => {
    clearInterval(timer);
    print(code === 0 ? `passed ${elapsed()}` : `failed ${elapsed()}; the whole output is in ${logFile}`);
  });
}
