import { startProgram, killGroup } from '@steppe/runtime/internal';
import type { ChildProcess } from 'node:child_process';
import {
  guardScript,
  type CommandExit,
  type GuardedProgram,
  type GuardMessage,
  type GuardReport,
  type LockDeadlines,
} from './lock-guard-program.js';

/**
 * A command that is terminated at a deadline. A guard process in another session enforces this even while the
 * CLI is suspended, or after it was killed.
 */
export class GuardedCommand {
  /** Resolves when the command's whole process group has ended. */
  readonly exit: Promise<CommandExit>;
  readonly #guard: ChildProcess;
  #pid: number | undefined;

  constructor(command: GuardedProgram, deadlines: LockDeadlines) {
    const guard = startProgram(process.execPath, ['--input-type=commonjs', '-e', guardScript()], {
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      // NODE_OPTIONS is meant for the command.
      env: { ...process.env, NODE_OPTIONS: '' },
      detached: process.platform !== 'win32',
    });
    this.#guard = guard;
    this.exit = new Promise((resolve, reject) => {
      let exit: CommandExit | undefined;
      guard.on('message', (message) => {
        const report = message as GuardReport;
        if ('pid' in report) this.#pid = report.pid;
        else ({ exit } = report);
      });
      guard.once('error', reject);
      // Unlike `exit`, this follows the last message.
      guard.once('close', () => {
        if (exit === undefined && this.#pid !== undefined) killGroup(this.#pid);
        resolve(exit ?? { error: 'the guard process of the command exited', isExpired: false });
      });
    });
    this.send({ kind: 'start', command, deadlines });
  }

  /** The command's process ID, once the guard has reported it. From then on, the command cannot outlive the guard. */
  get pid(): number | undefined {
    return this.#pid;
  }

  send(request: GuardMessage): void {
    // If the guard is gone, `exit` says so.
    if (this.#guard.connected) this.#guard.send(request, () => undefined);
  }
}
