import { readlinkSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { findChild } from '../supervisor/process-group.js';
import { runProgram } from '../../host/run-program.js';

/** Number of attempts to find a terminal, and the delay between them in milliseconds. */
const ATTEMPTS = 50;
const PAUSE_MS = 20;

/** Resizes the pseudo-terminal of a command, which is notified by SIGWINCH. */
export async function resizeTerminal(
  pid: number,
  { height, width }: { readonly height: number; readonly width: number },
): Promise<void> {
  const terminal = await waitForTerminal(pid);
  if (terminal === undefined) return;
  // The terminal has just been closed.
  await runProgram('stty', ['-F', terminal, 'rows', `${height}`, 'cols', `${width}`]).catch(() => undefined);
}

/** Waits until the command has its terminal. */
async function waitForTerminal(pid: number): Promise<string | undefined> {
  for (let n = 0; n < ATTEMPTS; n += 1) {
    const child = findChild(pid);
    const path = child === undefined ? undefined : findTerminal(child);
    if (path !== undefined) return path;
    await setTimeout(PAUSE_MS);
  }
  return undefined;
}

function findTerminal(pid: number): string | undefined {
  try {
    const path = readlinkSync(`/proc/${pid}/fd/0`);
    return path.startsWith('/dev/') ? path : undefined;
  } catch {
    return undefined;
  }
}
