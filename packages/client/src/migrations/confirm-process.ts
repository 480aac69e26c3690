import { PROCESSES } from '@steppe/runtime/internal';
import { readFileSync, readlinkSync, statSync, type Stats } from 'node:fs';
import { join } from 'node:path';

const PROGRAM = /task-supervisor\.m?js$/;

/**
 * The directory that a supervisor of 0.1.0 was started for; `undefined` for other processes. A task can
 * spoof its command line, so only processes that an agent may have started count.
 */
export function findSupervisorDir(pid: number): string | undefined {
  if (!isBesideAgent(pid) || statProcessFile(pid, '.')?.uid !== process.getuid?.()) return undefined;
  const [, ...args] = attempt(() => readFileSync(join(PROCESSES, `${pid}`, 'cmdline'), 'utf8').split('\0')) ?? [];
  const program = args.findIndex((argument) => PROGRAM.test(argument));
  return program < 0 ? undefined : args[program + 1];
}

/** Whether a process outside of any container has a file open under this descriptor. */
export function holdsFile(pid: number, descriptor: number, file: Stats): boolean {
  const held = isBesideAgent(pid) ? statProcessFile(pid, `fd/${descriptor}`) : undefined;
  return held?.dev === file.dev && held.ino === file.ino;
}

/** Whether a process is in the agent's PID namespace. */
function isBesideAgent(pid: number): boolean {
  const [own, other] = ['self', `${pid}`].map((name) => attempt(() => readlinkSync(join(PROCESSES, name, 'ns/pid'))));
  return own !== undefined && own === other;
}

const statProcessFile = (pid: number, path: string): Stats | undefined =>
  attempt(() => statSync(join(PROCESSES, `${pid}`, path)));

/** `undefined` if the process has ended or belongs to another user. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
