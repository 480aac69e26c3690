// `steppe app run` starts its command with `alloc exec`, which provides a terminal. This module keeps the allocation's
// task alive exactly as long as that command runs.
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { copiesDirectory, makeCopies } from './backup-copies.js';
import { runProgram, runShell } from './run-command.js';

const WAIT_MS = 120_000;
const RETRY_MS = 50;
const LINGER_MS = 5_000;

/** The path is relative, because the path of a socket is limited to about 100 bytes. */
const socketPath = (): string => relative('.', join(process.env['NOMAD_SECRETS_DIR'] ?? '.', 'run.sock'));

const exitAfter = (ms: number, code: number): NodeJS.Timeout => setTimeout(() => process.exit(code), ms);

/** Runs as the task. It exits with the command's exit code, or with 1 if the command is killed or never starts. */
export function holdAllocation(): void {
  // The copies are deleted on exit. The allocation's directory outlives the task, so each backup would leave one
  // behind.
  const copies = copiesDirectory();
  process.on('exit', () => rmSync(copies, { recursive: true, force: true })).on('SIGTERM', () => process.exit(0));
  const deadline = exitAfter(WAIT_MS, 1);
  createServer((socket) => {
    clearTimeout(deadline);
    // The task lingers, because its end would cut off the last output of the command.
    void text(socket).then((code) => exitAfter(LINGER_MS, Number(code || 1)));
  }).listen(socketPath());
}

/** @param words - a program with its arguments, or one line for the shell */
export async function runHeld(helper: string, [program = '', ...args]: readonly string[]): Promise<number> {
  const socket = await connectToTask();
  const code = await (args.length === 0 ? runShell(helper, program) : runProgram(helper, program, args));
  await new Promise((resolve) => socket.write(`${code}`, resolve));
  return code;
}

/** Runs a `backup` command, prints its outcome, and keeps the task with the copies until the input ends. */
export async function runBackup(helper: string, line: string, volumes: readonly string[]): Promise<number> {
  const socket = await connectToTask();
  // A backup reports success in advance. Its result has a record of its own, so it must not also leave a failed job.
  await new Promise((resolve) => socket.write('0', resolve));
  process.stdout.write(await makeCopies(helper, line, volumes));
  await text(process.stdin);
  return 0;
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
