import { PROCESSES, runProgramSync } from '@steppe/runtime/internal';
import { randomUUID } from 'node:crypto';
import { closeSync, constants, fchownSync, fstatSync, openSync, readdirSync, rmSync, unlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { TOOL_PATH } from '../../host/system-tools.js';

/** Both ends of a pipe. */
export interface Pipe {
  readonly read: number;
  /** Passed to a child process, then closed here. */
  readonly write: number;
}

/** Number of pipes created at once, because creating them needs an external program. */
const BATCH = 64;
const PREFIX = 'pipe-';

/**
 * Creates FIFOs for task output. The task's end is open for reading and writing, so the pipe lives as long as the task:
 * without a reader the task blocks, and a new reader continues where the last one stopped.
 */
export class PipeStore {
  readonly #directory: string;
  readonly #names: string[] = [];

  /** @param directory - where pipes briefly have file names */
  constructor(directory: string) {
    this.#directory = resolve(directory);
  }

  /** @param owner - user who may open the pipe by path, such as `/dev/stdout` */
  take(owner?: { readonly uid: number; readonly gid: number }): Pipe {
    const path = this.#names.pop() ?? this.#make();
    const write = openSync(path, 'r+');
    try {
      if (owner !== undefined) fchownSync(write, owner.uid, owner.gid);
      return { read: openForReading(path), write };
    } catch (error) {
      closeSync(write);
      throw error;
    } finally {
      unlinkSync(path);
    }
  }

  /** Removes the pipes of a supervisor that was killed. */
  removeStale(): void {
    for (const name of readdirSync(this.#directory)) {
      if (name.startsWith(PREFIX)) rmSync(join(this.#directory, name), { force: true });
    }
  }

  /** Removes the unused pipes. */
  removeAll(): void {
    for (const name of this.#names.splice(0)) unlinkSync(name);
  }

  #make(): string {
    // Not named after the pid, which repeats after a reboot.
    const batch = randomUUID();
    const names = Array.from({ length: BATCH }, (_, i) => join(this.#directory, `${PREFIX}${batch}-${i}`));
    try {
      runProgramSync('mkfifo', ['-m', '600', ...names], { env: { PATH: TOOL_PATH } });
    } catch (error) {
      throw new Error(`failed to create output pipes: ${(error as Error).message}`, { cause: error });
    }
    const [first = '', ...rest] = names;
    this.#names.push(...rest);
    return first;
  }
}

/** Opens the pipe behind a process's file descriptor, to continue where another reader stopped. */
export function openPipe(pid: number, descriptor: number): number {
  const opened = openForReading(join(PROCESSES, `${pid}`, 'fd', `${descriptor}`));
  if (fstatSync(opened).isFIFO()) return opened;
  closeSync(opened);
  throw new Error(`file descriptor ${descriptor} of process ${pid} is not a pipe`);
}

const openForReading = (path: string): number => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
