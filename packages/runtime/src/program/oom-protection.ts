import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROCESSES } from './process-id.js';

const OWN_SCORE = join(PROCESSES, 'self/oom_score_adj');

/**
 * Starts a process that does not inherit this one's protection from the OOM killer. The score is raised before the
 * fork, because the child may have children of its own before its score could be changed.
 * @param spawn - must start the process synchronously
 */
export function withoutOomProtection<T>(spawn: () => T, scoreFile = OWN_SCORE): T {
  const score = readScore(scoreFile);
  if (score >= 0) return spawn();
  writeScore(scoreFile, 0);
  try {
    return spawn();
  } finally {
    // Needs no privilege: Linux lets a process return to the score that it was started with.
    writeScore(scoreFile, score);
  }
}

function readScore(file: string): number {
  try {
    return Number(readFileSync(file, 'utf8'));
  } catch {
    // Only Linux has the file.
    return 0;
  }
}

function writeScore(file: string, score: number): void {
  try {
    writeFileSync(file, `${score}`);
  } catch {
    // A read-only /proc is no reason not to start a process.
  }
}
