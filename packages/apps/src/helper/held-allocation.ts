// `steppe app run` starts its command with `alloc exec`, which provides a terminal. This module keeps the allocation's
// task alive exactly as long as that command runs.
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { COPIES_DIRECTORY } from './backup-copies.js';
import { runProgram, runShell } from './run-command.js';

const WAIT_MS = 120_000;
const RETRY_MS = 50;
const LINGER_MS = 5_000;
/** A command ends its message with this word if another command will follow. */
const MORE = 'more';

/** The path is relative, because the path of a socket is limited to about 100 bytes. */
const socketPath = (): string => relative('.', join(process.env['NOMAD_SECRETS_DIR'] ?? '.', 'run.sock'));

const exitAfter = (ms: number, code: number): NodeJS.Timeout => setTimeout(() => process.exit(code), ms);

/** Runs as the task. It exits with the command's exit code, or with 1 if the command is killed or never starts. */
export function holdAllocation(): void {
  // The copies are deleted on exit. The allocation's directory outlives the task, so each backup would leave one
  // behind.
  const copies = join(process.env['NOMAD_ALLOC_DIR'] ?? '.', COPIES_DIRECTORY);
  process.on('exit', () => rmSync(copies, { recursive: true, force: true })).on('SIGTERM', () => process.exit(0));
  let deadline = exitAfter(WAIT_MS, 1);
  createServer((socket) => {
    clearTimeout(deadline);
    // The task lingers, because its end would cut off the last output of the command.
    void text(socket).then((code) =>
      code.endsWith(MORE) ? (deadline = exitAfter(WAIT_MS, 0)) : exitAfter(LINGER_MS, Number(code || 1)),
    );
  }).listen(socketPath());
}

/** @param words - a program with its arguments, or one line for the shell */
export const runHeld = (helper: string, [program = '', ...args]: readonly string[]): Promise<number> =>
  whileHeld(() => (args.length === 0 ? runShell(helper, program) : runProgram(helper, program, args)));

/**
 * Keeps the allocation's task alive while `work` runs. A backup has several commands, so the task then waits for the
 * next one.
 * @param work - returns an exit code
 */
export async function whileHeld(work: () => number | Promise<number>): Promise<number> {
  const socket = await connectToTask();
  const isBackup = 'STEPPE_BACKUP_DIR' in process.env;
  // A backup reports success in advance. Its result has a record of its own, so an interrupted one must not also leave
  // a failed job.
  if (isBackup) await new Promise((resolve) => socket.write('0', resolve));
  const code = await work();
  await new Promise((resolve) => socket.write(isBackup ? MORE : `${code}`, resolve));
  return code;
}

async function connectToTask(): Promise<Socket> {
  for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
    const socket = connect(socketPath());
    try {
      await once(socket, 'connect');
      return socket;
    } catch (error) {
      if (waitedMs >= WAIT_MS) throw error;
      await pause(RETRY_MS);
    }
  }
}
