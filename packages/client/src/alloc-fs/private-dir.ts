import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { recordsDirectory } from './records.js';

const MARKER = 'private-reserved';

/** Records that a task's `private` belongs to the agent. Other tasks may use the name for files of their own. */
export function reservePrivateDir(taskDir: string): void {
  const records = recordsDirectory(taskDir);
  mkdirSync(records, { recursive: true, mode: 0o700 });
  writeFileSync(join(records, MARKER), '');
}

/** Whether a task's `private` belongs to the agent, so that no job may reach it. */
export const isPrivateDirReserved = (taskDir: string): boolean => existsSync(join(recordsDirectory(taskDir), MARKER));
