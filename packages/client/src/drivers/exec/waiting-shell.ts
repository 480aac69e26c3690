import { sleep, type Clock } from '@steppe/runtime';
import { PROCESSES } from '@steppe/runtime/internal';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { findChild } from '../supervisor/process-group.js';
import { SCAFFOLDING } from './root-dir.js';

const POLL_MS = 20;
const ATTEMPTS = 1_500;

/**
 * The host pid of a task's main process: the first child of its init, as orphans are listed after it. Tasks of earlier
 * releases and those in the node's PID namespace have no init, and are children of the waiting shell.
 * @param shim - pid of the task's shim
 */
export function findMainProcess(shim: number): number | undefined {
  const waiting = findChild(shim);
  const child = waiting === undefined ? undefined : findChild(waiting);
  return child !== undefined && isInit(child) ? (findChild(child) ?? child) : child;
}

function isInit(pid: number): boolean {
  try {
    const title = readFileSync(join(PROCESSES, `${pid}`, 'cmdline'), 'utf8').split('\0')[3];
    return title?.startsWith('steppe-init ') === true;
  } catch {
    return false;
  }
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

/** Whether a waiting shell has a complete root. */
export function isIsolated(pid: number): boolean {
  const root = join(PROCESSES, `${pid}`, 'root');
  try {
    // In the order of the steps that build the root.
    return statSync(root).dev !== statSync('/').dev && !SCAFFOLDING.some((path) => existsSync(join(root, path)));
  } catch {
    return false;
  }
}
