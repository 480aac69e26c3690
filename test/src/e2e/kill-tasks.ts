import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join, sep } from 'node:path';

const PROC = '/proc';

/**
 * Kills the tasks of killed agents, which would otherwise continue, and their supervisors. Supervisors are killed first, so
 * that none restarts a task. Does nothing without `/proc`.
 * @param directory - data directory of the agents
 */
export function killTasksIn(directory: string): void {
  const inside = directory + sep;
  killWhere((pid) => {
    const line = readFileSync(join(PROC, pid, 'cmdline'), 'utf8');
    // The title of a supervisor is a single argument.
    return line.includes(`${line.startsWith('steppe-') ? ' ' : '\0'}${inside}`);
  });
  killWhere((pid) => readlinkSync(join(PROC, pid, 'cwd')).startsWith(inside));
}

function killWhere(matches: (pid: string) => boolean): void {
  for (const pid of processes()) {
    try {
      if (matches(pid)) process.kill(Number(pid), 'SIGKILL');
    } catch {
      // The process has ended or belongs to another user.
    }
  }
}

function processes(): readonly string[] {
  try {
    return readdirSync(PROC).filter((name) => /^\d+$/.test(name));
  } catch {
    return [];
  }
}
