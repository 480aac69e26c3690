import { sleep, type Clock } from '@steppe/runtime';
import { randomInt } from 'node:crypto';
import { existsSync, readdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { refusal } from '../errors.js';
import { ensureDirectory, isWritable } from './files.js';
import { startOf } from './processes.js';

const CLAIM = /^\.setup-(\d+)-(\d+)\.lock$/;
const ATTEMPTS = 5;

/**
 * Runs an action while no other process sets up an agent in a directory. Each process writes a claim of its own and then
 * looks for others, so that the claim of a killed one can be removed without a race.
 * @throws SETUP_REFUSED
 */
export async function withLock<T>(directory: string, clock: Clock, action: () => Promise<T>): Promise<T> {
  // The action's checks report this, along with all other problems.
  if (!isWritable(directory)) return action();
  const created = findMissingDirectories(directory);
  const own = `.setup-${process.pid}-${startOf(process.pid)}.lock`;
  const release = (): void => rmSync(join(directory, own), { force: true });
  try {
    for (let attempt = 1; ; attempt += 1) {
      ensureDirectory(directory, 0o755);
      release();
      writeFileSync(join(directory, own), '', { flag: 'wx' });
      const other = findOtherClaimant(directory, own);
      if (other === undefined) return await action();
      release();
      if (attempt === ATTEMPTS) {
        throw refusal({
          cause: `Process ${other} is setting up an agent in ${directory}.`,
          remedy: 'Wait until it has finished.',
        });
      }
      // Two that have started together both step back.
      await sleep(clock, randomInt(20, 200));
    }
  } finally {
    release();
    removeIfEmpty(created);
  }
}

function findOtherClaimant(directory: string, own: string): string | undefined {
  for (const name of readdirSync(directory)) {
    const [, pid, start] = CLAIM.exec(name) ?? [];
    if (pid === undefined || name === own) continue;
    if (startOf(Number(pid)) === start) return pid;
    rmSync(join(directory, name), { force: true });
  }
  return undefined;
}

/** Innermost first. */
const findMissingDirectories = (path: string): readonly string[] =>
  existsSync(path) ? [] : [path, ...findMissingDirectories(dirname(path))];

function removeIfEmpty(directories: readonly string[]): void {
  try {
    for (const directory of directories) rmdirSync(directory);
  } catch {
    // It has files now.
  }
}
