import { RotatingLogFile, type LogFileDeps, type LogFileOptions } from '@steppe/log-stream';
import { logFilePath } from '@steppe/log-stream/internal';
import { programFile, type Timer } from '@steppe/runtime';
import { findRemoteMount, raceDeadline, startProgram } from '@steppe/runtime/internal';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';

export type LogFile = Pick<RotatingLogFile, 'currentPath' | 'write' | 'close'>;

export interface WriterOptions extends LogFileOptions {
  /** Whether the writer process flushes the lines before it confirms them. */
  readonly flushes?: boolean;
}

/** From the program `log-writer`. `written` counts the characters that it has got. */
export type WriterReport = { readonly written: number } | { readonly isWorking: boolean } | { readonly error: string };

const MAX_PENDING_LENGTH = 16 * 1_024 * 1_024;
const STALL_MS = 10_000;
const CLOSE_MS = 3_000;
const RESTART_MS = 1_000;

/**
 * Opens a log file. One on a remote mount is written by a process of its own: if the mount hangs, it would hold a
 * thread of the agent, and its descriptor would block the start of every program.
 * @throws LOG_FILE_UNWRITABLE
 */
export function openLogFile(options: WriterOptions, deps: LogFileDeps): LogFile {
  const program = findRemoteMount(logFilePath(options.path)) && findWriter();
  if (program === undefined) return new RotatingLogFile(options, deps);
  void new RotatingLogFile(options, { clock: deps.clock }).close();
  return new RemoteLogFile(program, options, deps);
}

function findWriter(): string | undefined {
  try {
    return programFile({ packageName: '@steppe/agent-core', name: 'log-writer', from: import.meta.url });
  } catch {
    // A program that bundles the agent need not have it.
    return undefined;
  }
}

class RemoteLogFile implements LogFile {
  readonly currentPath: string;
  readonly #args: readonly string[];
  readonly #deps: LogFileDeps;
  #writer: ChildProcess | undefined;
  #notBeforeMs = 0;
  #sent = 0;
  #written = 0;
  #stall: Timer | undefined;

  constructor(program: string, options: WriterOptions, deps: LogFileDeps) {
    this.currentPath = logFilePath(options.path);
    this.#args = [program, JSON.stringify(options)];
    this.#deps = deps;
  }

  write(line: string): void {
    if (this.#deps.clock.monotonic() >= this.#notBeforeMs) this.#writer ??= this.#start();
    if (this.#writer?.connected !== true || this.#sent - this.#written > MAX_PENDING_LENGTH)
      return this.#deps.onStatus?.(false);
    this.#sent += line.length;
    this.#writer.send(line, () => undefined);
    this.#expectReport();
  }

  async close(): Promise<void> {
    this.#notBeforeMs = Number.POSITIVE_INFINITY;
    const writer = this.#writer;
    if (writer?.connected !== true) return;
    writer.send(0, () => undefined);
    await raceDeadline({ clock: this.#deps.clock, timeoutMs: CLOSE_MS }, () => once(writer, 'exit')).catch(() => {
      writer.kill('SIGKILL');
      writer.unref();
    });
    this.#forget(writer);
  }

  #start(): ChildProcess {
    const writer = startProgram(process.execPath, this.#args, {
      argv0: 'steppe-log-writer',
      env: {},
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      keepsOomProtection: true,
    });
    const end = (): void => {
      if (this.#sent > this.#written) this.#fail('the process that writes it has ended');
      this.#forget(writer);
    };
    return writer
      .on('message', (report) => this.#receive(report as WriterReport))
      .on('error', end)
      .on('close', end);
  }

  #receive(report: WriterReport): void {
    if ('error' in report) return this.#fail(report.error);
    if ('isWorking' in report) return this.#deps.onStatus?.(report.isWorking);
    this.#written = report.written;
    this.#stall?.cancel();
    this.#stall = undefined;
    if (this.#written === this.#sent) this.#deps.onDrained?.();
    else this.#expectReport();
  }

  #expectReport(): void {
    this.#stall ??= this.#deps.clock.setTimer(STALL_MS, () => {
      this.#stall = undefined;
      this.#fail('its file system does not answer');
    });
  }

  #fail(problem: string): void {
    this.#deps.onError?.(new Error(problem));
    this.#deps.onStatus?.(false);
  }

  #forget(writer: ChildProcess): void {
    if (this.#writer !== writer) return;
    this.#stall?.cancel();
    [this.#writer, this.#stall, this.#sent, this.#written] = [undefined, undefined, 0, 0];
    this.#notBeforeMs = Math.max(this.#notBeforeMs, this.#deps.clock.monotonic() + RESTART_MS);
  }
}
