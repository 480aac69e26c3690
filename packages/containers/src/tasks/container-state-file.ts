import { recordsDirectory } from '@steppe/client/files';
import { lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { makeDirectoryDurablySync, replaceFileSync } from '@steppe/runtime/internal';
import { existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import type { LogPositions } from '../logs/container-logs.js';

const { flag, number, object, optional, text } = lenient;

export const CONTAINER_RECORD = v.object({
  /** Empty while the engine creates it. */
  containerId: v.string(),
  name: text,
  imageId: text,
  /** Absent until the container has ended. */
  exit: v.optional(object({ exitCode: number, signal: number, oomKilled: flag, reason: text })),
});
/** The latest container of a task. */
export type ContainerRecord = Readonly<v.InferOutput<typeof CONTAINER_RECORD>>;

const LOG_POSITION = object({
  time: text,
  count: number,
  checksum: optional(v.number()),
  isPartial: flag,
  file: object({ number, size: number }),
});
export const LOGS_RECORD = v.object({ containerId: v.string(), stdout: LOG_POSITION, stderr: LOG_POSITION });

/** More than any record of log positions, and not more than a disk writes at once. */
const LOGS_RECORD_BYTES = 512;

/**
 * The state of a task's latest container, among the agent's records. It is written ahead of every step that the agent
 * must know about after a crash.
 */
export class ContainerStateFile {
  readonly #taskDir: string;
  readonly #directory: string;
  readonly #driver: string;
  readonly #onUnreadable: ((file: string) => void) | undefined;

  constructor(taskDir: string, driver: string, onUnreadable?: (file: string) => void) {
    this.#onUnreadable = onUnreadable;
    this.#taskDir = taskDir;
    this.#directory = recordsDirectory(taskDir);
    this.#driver = driver;
  }

  /** `undefined` if this driver never started the task. */
  read(): ContainerRecord | undefined {
    return this.#read('container', CONTAINER_RECORD);
  }

  /** Writes files that the container mounts, such as its `/etc/hosts`. @param files - content by name */
  writeFiles(files: Readonly<Record<string, string>>): void {
    for (const [name, content] of Object.entries(files)) {
      const path = join(this.#create(), name);
      rmSync(path, { force: true });
      writeFileSync(path, content, { mode: 0o644 });
    }
  }

  write(record: ContainerRecord): void {
    this.#write('container', record);
  }

  /** Positions in the output of a container; `undefined` if they belong to another one. */
  readLogs(containerId: string): LogPositions | undefined {
    const record = this.#read('logs', LOGS_RECORD);
    return record?.containerId === containerId ? { stdout: record.stdout, stderr: record.stderr } : undefined;
  }

  writeLogs(containerId: string, positions: LogPositions): void {
    this.#write('logs', { containerId, ...positions });
  }

  /** Overwrites the positions with a single write, which unlike a rename is cheap enough to follow all output. */
  updateLogs(containerId: string, positions: LogPositions): void {
    const record = JSON.stringify({ containerId, ...positions }).padEnd(LOGS_RECORD_BYTES);
    try {
      writeFileSync(this.#path('logs'), record, { flag: 'r+' });
    } catch {
      this.writeLogs(containerId, positions);
    }
  }

  /** Preserves and reports a file that exists but cannot be decoded. */
  #read<T>(name: string, schema: v.GenericSchema<unknown, T>): T | undefined {
    const path = this.#path(name);
    try {
      const record = tryDecodeJson(schema, readFileSync(path, 'utf8'));
      if (record !== undefined) return record;
      linkSync(path, `${path}.unreadable`);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    }
    this.#onUnreadable?.(path);
    return undefined;
  }

  #write(name: string, value: object): void {
    const path = this.#path(name);
    this.#create();
    // Log positions change with all output, and losing them only repeats some of it.
    replaceFileSync(path, JSON.stringify(value), { flush: name === 'logs' ? 'none' : 'directory' });
  }

  #create(): string {
    // The records of an allocation that has been removed must not come back.
    if (existsSync(this.#taskDir)) makeDirectoryDurablySync(this.#directory, 0o700);
    return this.#directory;
  }

  #path(name: string): string {
    return join(this.#directory, `${this.#driver}-${name}.json`);
  }
}
