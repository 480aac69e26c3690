import { startProgram } from '@steppe/runtime/internal';
import { once } from 'node:events';
import { delimiter } from 'node:path';
import { PROBE_VARIABLE } from '../dispatch/command-table.js';
import { extendTable } from './extended-table.js';

/** Exit codes. Output would be mixed with that of the extensions. */
const ANSWERS = { collides: 86, harmless: 87, broken: 88 };
const TIMEOUT_MS = 15_000;

/**
 * Finds the paths in `STEPPE_EXTENSIONS` that define a command with the name of a built-in one. Each path is loaded in
 * a child process, so that an extension that exits, crashes or hangs cannot stop the built-in command.
 */
export async function probeExtensions(
  paths: string,
): Promise<{ readonly usable: string; readonly problems: readonly string[] }> {
  const all = [...new Set(paths.split(delimiter).filter((path) => path !== ''))];
  const answers = await Promise.all(all.map(probe));
  const broken = all.filter((_, at) => answers[at] !== ANSWERS.collides && answers[at] !== ANSWERS.harmless);
  return {
    usable: all.filter((_, at) => answers[at] === ANSWERS.collides).join(delimiter),
    problems: broken.map(
      (path) =>
        `Ignoring ${path} of STEPPE_EXTENSIONS, which does not load properly; \`steppe help\` loads it too, and shows why`,
    ),
  };
}

async function probe(path: string): Promise<unknown> {
  const env = { ...process.env, STEPPE_EXTENSIONS: path, [PROBE_VARIABLE]: '1' };
  const args = [...process.execArgv, ...process.argv.slice(1)];
  // No pipes, because a process that the extension has started would keep them open.
  const child = startProgram(process.execPath, args, { env, stdio: ['ignore', 'ignore', 'ignore'] });
  const timer = setTimeout(() => child.kill('SIGKILL'), TIMEOUT_MS);
  const [code]: unknown[] = await once(child, 'exit').catch(() => []);
  clearTimeout(timer);
  return code;
}

/** @returns the exit code of the other process */
export async function answerProbe(paths: string): Promise<number> {
  const loaded = await extendTable([], paths);
  if (loaded.collisions.length > 0) return ANSWERS.collides;
  return loaded.problems.length > 0 ? ANSWERS.broken : ANSWERS.harmless;
}
