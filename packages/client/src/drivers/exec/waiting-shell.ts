import { PROCESSES, sleep, type Clock } from '@steppe/runtime';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { findChild } from '../supervisor/process-group.js';
import { SCAFFOLDING } from './root-dir.js';

const POLL_MS = 20;
const ATTEMPTS = 1_500;

/**
 * The host pid of a task's PID 1, which is a child of the waiting shell.
 * @param shim - pid of the task's shim
 */
export function firstIsolatedPid(shim: number): number | undefined {
  const waiting = findChild(shim);
  return waiting === undefined ? undefined : findChild(waiting);
}

/**
 * Finds the waiting shell of a task, once the task's root is complete. Until then, a command that entered its
 * namespaces would see the node's files.
 * @returns `undefined` if the task has ended
 */
export async function waitForIsolatedShell(shim: number, clock: Clock): Promise<number | undefined> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const waiting = findChild(shim);
    if (waiting === undefined) return undefined;
    if (isIsolated(waiting)) return waiting;
    await sleep(clock, POLL_MS);
  }
  return undefined;
}

function isIsolated(pid: number): boolean {
  const root = join(PROCESSES, `${pid}`, 'root');
  try {
    // In the order of the steps that build the root.
    return statSync(root).dev !== statSync('/').dev && !SCAFFOLDING.some((path) => existsSync(join(root, path)));
  } catch {
    return false;
  }
}
