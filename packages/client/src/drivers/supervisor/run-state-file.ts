import type { ProcessId } from '@steppe/runtime';
import { replaceFileSync } from '@steppe/runtime/internal';
import { existsSync, linkSync, mkdirSync, openSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { Directory, using } from '../../alloc-fs/directory.js';
import { readRegularSync } from '../../alloc-fs/regular-file.js';
import type { TaskExit } from '../task-driver.js';
import type { RunRecord } from './supervised-command.js';

export const RECORD = 'run.json';
export const EXIT = 'exit.json';
export const SHIM_EXIT_FILE = 'exit';
const MAX_STATE_BYTES = 64 * 1_024;
/** Enough for everything the shim writes. */
const RESERVED_BYTES = 32;
const MAX_SIGNAL = 64;
/** Shells report death by signal as this number plus the signal number. */
const SIGNAL_BASE = 128;

// Without schemas, because the supervisor would have to load them and has to stay small.

type Fields = Readonly<Record<string, unknown>>;

/**
 * The state of a task's latest run, kept among the agent's records for as long as its allocation exists. The exit
 * status comes from the supervisor (`exit.json`), or otherwise from the shim, which has disk space reserved for it and
 * works without a supervisor.
 */
export class RunStateFile {
  readonly folder: string;
  readonly #onUnreadable: ((file: string) => void) | undefined;

  /** @param directory - see `recordsDirectory` */
  constructor(directory: string, onUnreadable?: (file: string) => void) {
    this.folder = directory;
    this.#onUnreadable = onUnreadable;
  }

  /** Whether the state directory still exists. */
  get exists(): boolean {
    return existsSync(this.folder);
  }

  /** `undefined` if there was no run or its record is unreadable. */
  read(): RunRecord | undefined {
    return this.#decode(RECORD, decodeRunRecord);
  }

  write(record: RunRecord): void {
    this.#replace(RECORD, record);
  }

  /** Deletes the exit status of the previous run. @returns the open file in which the next shim records its own */
  reserveExit(): number {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    for (const name of [EXIT, SHIM_EXIT_FILE]) rmSync(join(this.folder, name), { force: true });
    const file = openSync(join(this.folder, SHIM_EXIT_FILE), 'wx', 0o600);
    // The shim overwrites this from the beginning.
    writeSync(file, ' '.repeat(RESERVED_BYTES), 0);
    return file;
  }

  writeExit(exit: TaskExit): void {
    this.#replace(EXIT, exit);
  }

  /** Exit status of the run; `undefined` while it is running or if it is unknown. */
  exit(): TaskExit | undefined {
    const exit = this.#decode(EXIT, decodeTaskExit);
    if (exit !== undefined) return exit;
    const code = /^ended (\d+)$/m.exec(this.#readText(SHIM_EXIT_FILE))?.[1];
    return code === undefined ? undefined : exitOfShell(Number(code));
  }

  /** Replaces a file atomically, so that a full disk leaves the old one intact. */
  #replace(name: string, value: object): void {
    // No process survives a power cut, and a flush would block the output of all tasks.
    replaceFileSync(join(this.folder, name), JSON.stringify(value), { flush: 'none' });
  }

  /** Keeps and reports a file that exists but cannot be decoded. */
  #decode<T>(name: string, decode: (value: unknown) => T | undefined): T | undefined {
    const file = join(this.folder, name);
    if (!existsSync(file)) return undefined;
    const decoded = decode(this.#json(name));
    if (decoded !== undefined) return decoded;
    try {
      linkSync(file, `${file}.unreadable`);
    } catch {
      // There already is a copy, or the file has just been removed.
    }
    this.#onUnreadable?.(file);
    return undefined;
  }

  #json(name: string): unknown {
    try {
      return JSON.parse(this.#readText(name)) as unknown;
    } catch {
      return undefined;
    }
  }

  #readText(name: string): string {
    try {
      // The shim's file may have been migrated from the task's directory, so it need not be a regular file.
      const file = using(Directory.open(this.folder), (directory) => directory.entry(name));
      return using(file, () => readRegularSync(file, MAX_STATE_BYTES)).toString();
    } catch {
      return '';
    }
  }
}

/** Converts the exit code that a shell reports for a command. */
export function exitOfShell(exitCode: number): TaskExit {
  const signal = exitCode - SIGNAL_BASE;
  return { exitCode, signal: signal > 0 && signal <= MAX_SIGNAL ? signal : 0, oomKilled: false, reason: '' };
}

/** Exit status of a process killed by a signal. */
export const exitOfSignal = (signal: number): TaskExit => exitOfShell(SIGNAL_BASE + signal);

const objectOrEmpty = (value: unknown): Fields => Object(value) as Fields;

const hasTypes = (value: unknown, types: Readonly<Record<string, string>>): boolean =>
  Object.entries(types).every(([key, type]) => typeof objectOrEmpty(value)[key] === type);

/** Signals for a pid below 1 would go to other processes. */
const isProcess = (value: unknown): value is ProcessId =>
  hasTypes(value, { pid: 'number', start: 'string' }) && Number(objectOrEmpty(value)['pid']) > 0;

/** Decodes `run.json`; `undefined` if it is invalid. */
function decodeRunRecord(value: unknown): RunRecord | undefined {
  const { run, supervisor, logs, user, cgroup, heartbeatMs = 0 } = objectOrEmpty(value);
  const isValid =
    isProcess(value) &&
    isProcess(supervisor) &&
    typeof run === 'string' &&
    typeof heartbeatMs === 'number' &&
    hasTypes(logs, { folder: 'string', task: 'string', maxFiles: 'number', maxBytes: 'number' }) &&
    (user === undefined || hasTypes(user, { uid: 'number', gid: 'number' })) &&
    (cgroup === undefined || Array.isArray(objectOrEmpty(cgroup)['folders']));
  return isValid ? ({ ...value, heartbeatMs } as RunRecord) : undefined;
}

/** Decodes `exit.json`; `undefined` if it is invalid. */
function decodeTaskExit(value: unknown): TaskExit | undefined {
  const exit = { signal: 0, oomKilled: false, reason: '', ...objectOrEmpty(value) };
  const isValid = hasTypes(exit, { exitCode: 'number', signal: 'number', oomKilled: 'boolean', reason: 'string' });
  return isValid ? (exit as TaskExit) : undefined;
}
