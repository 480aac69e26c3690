import { AllocFiles, type FilePosition } from '@steppe/client';
import { Directory, openBelow, using } from '@steppe/client/files';
import { findLogNumbers, ifPresent, isCrowded, SHARED_DIR } from '@steppe/client/internal';
import type { TaskLogSource } from '@steppe/extension';
import type { Clock } from '@steppe/runtime';
import { join } from 'node:path';
import { readChunk, type LogChunk } from './log-chunk.js';

const LOGS = [SHARED_DIR, 'logs'];

/** The files of one output stream. The task can change them at any time, so they are only reached through handles. */
export class LogFiles {
  readonly #root: string;
  readonly #source: Pick<TaskLogSource, 'task' | 'stream'>;
  readonly #prefix: string;

  /** @param root - the directory of the allocation, or one with the same layout */
  constructor(root: string, source: Pick<TaskLogSource, 'task' | 'stream'>) {
    this.#root = root;
    this.#source = source;
    this.#prefix = `${source.task}.${source.stream}.`;
  }

  read(from: FilePosition, clock: Clock): Promise<LogChunk> {
    const { task, stream: type } = this.#source;
    return readChunk(new AllocFiles(this.#root, { tasks: [task] }, { clock }).logs({ task, type, from }));
  }

  /** A text that changes when there is more to read in or after a file. Much cheaper than a read. */
  version(number: number): string {
    const describe = (logs: Directory): string => {
      // In a crowded directory, a change by one task must not make every stream due.
      const files = isCrowded(logs) ? findLogNumbers(logs, this.#prefix).at(-1) : logs.stats.mtimeMs;
      return [number, files, ...[number, number + 1].map((n) => logs.lstat(this.#prefix + n)?.size)].join();
    };
    return this.#withDirectory(describe) ?? '';
  }

  has(number: number): boolean {
    return this.#withDirectory((logs) => logs.lstat(this.#prefix + number)) !== undefined;
  }

  /** The end of each file from a number onwards, oldest first. */
  list(firstNumber = 0): readonly FilePosition[] {
    const list = (logs: Directory): readonly FilePosition[] =>
      findLogNumbers(logs, this.#prefix).flatMap((number) => {
        const stats = number < firstNumber ? undefined : logs.lstat(this.#prefix + number);
        return stats?.isFile() === true ? [{ number, size: stats.size }] : [];
      });
    return this.#withDirectory(list) ?? [];
  }

  /** Moves the files from a number onwards to the same place below another root. */
  moveTo(root: string, firstNumber: number): void {
    const files = this.list(firstNumber);
    if (files.length === 0) return;
    using(Directory.open(join(root, ...LOGS), { createWithMode: 0o700 }), (target) =>
      this.#withDirectory((logs) => {
        for (const { number } of files) logs.rename(this.#prefix + number, target, this.#prefix + number);
      }),
    );
  }

  #withDirectory<T>(action: (logs: Directory) => T): T | undefined {
    return ifPresent(() => using(openBelow(this.#root, LOGS), action));
  }
}
