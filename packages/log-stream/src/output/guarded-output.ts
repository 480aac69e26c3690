import { errorMonitor, EventEmitter } from 'node:events';
import { WriteStream } from 'node:fs';
import type { Writable } from 'node:stream';
import { isMainThread } from 'node:worker_threads';
import { jsonFormat } from '../format/json-line.js';
import { LocalTime } from '../format/local-time.js';
import { textFormat } from '../format/text-line.js';
import { BlockingWriter, flushAtExit, isExiting } from './exit-flush.js';
import { SharedStream } from './shared-stream.js';
import { sendWorkerBacklog, watchFileBacklog, watchStdioBacklog } from './stream-backlog.js';

interface Output {
  write(line: string): unknown;
}

type Stream = Writable & { flushSync?(): void };

/** A stream may hold more than this for {@link GRACE_MS}, because no reader can keep up with a synchronous burst. */
const MAX_BACKLOG = 16 * 1024 * 1024;
const GRACE_MS = 5_000;
/** The newest lines, which wait for a stalled stream. */
const MAX_HELD = 1_000;
/** Shared by all copies of this package, because two guards would both write the backlog. */
const GUARD = Symbol.for('@steppe/log-stream/OutputGuard');

/**
 * Makes a stream safe to log to: a lost line does not end the program, its backlog is bounded, and the backlog is written at
 * the exit. Other outputs are returned as they are. `write` throws for a line that is known to be lost.
 */
export function guardOutput(output: Output): Output {
  if (!isStream(output)) return output;
  if (Object.hasOwn(output, GUARD)) return Reflect.get(output, GUARD) as Output;
  const guard = new StreamGuard(output);
  Reflect.defineProperty(output, GUARD, { value: guard });
  return guard;
}

/** Writes past standard output or error, to its descriptor. @returns `undefined` for any other output */
export function directOutput(output: Output): Output | undefined {
  const fd = isStream(output) ? standardDescriptorOf(output) : undefined;
  if (fd === undefined) return undefined;
  const writer = new BlockingWriter(fd);
  return { write: (line) => writer.write(Buffer.from(line)) };
}

const isStream = (output: Output): output is Stream => 'on' in output && typeof output.on === 'function';

const isWritable = (stream: Stream): boolean =>
  stream instanceof EventEmitter &&
  typeof stream._write === 'function' &&
  typeof stream._destroy === 'function' &&
  typeof stream.writableLength === 'number';

class StreamGuard implements Output {
  readonly #stream: Stream;
  /** `undefined` for an imitation of a stream, whose errors all count as the log's. */
  readonly #shared: SharedStream | undefined;
  readonly #flush: (() => void) | undefined;
  #grace: NodeJS.Timeout | undefined;
  #held: string[] | undefined;
  #dropped = 0;
  #failure: Error | undefined;
  #leftError: Error | undefined;
  #isReported: boolean;

  constructor(stream: Stream) {
    this.#stream = stream;
    const fd = standardDescriptorOf(stream);
    const shared = (this.#shared = isWritable(stream) ? new SharedStream(stream) : undefined);
    this.#isReported = fd !== undefined;
    // Not a listener for `error`, which would hide the program's own failures, also from `pipe` and `console`.
    if (shared !== undefined) stream.on(errorMonitor, (error: Error) => this.#monitor(error, shared));
    else stream.on('error', (error) => this.#fail(error, stream.listenerCount('error') > 1));
    stream.on('drain', () => this.#release());
    if (fd === undefined || shared === undefined)
      this.#flush = stream instanceof WriteStream ? watchFileBacklog(stream) : stream.flushSync?.bind(stream);
    else if (isMainThread) this.#flush = watchStdioBacklog(stream, fd, shared);
    else this.#flush = () => sendWorkerBacklog(stream);
    if (this.#flush === undefined) return;
    const cancel = flushAtExit(() => {
      this.#release();
      this.#flush?.();
    });
    // The standard streams report a close after each error, and stay open.
    stream.on('close', fd === undefined ? cancel : () => this.#release());
  }

  write(line: string): unknown {
    const stream = this.#stream;
    if (this.#held !== undefined) return this.#hold(this.#held, line);
    const result = this.#send(line);
    if (this.#flush !== undefined && isExiting()) this.#flush();
    if (stream.writableLength > MAX_BACKLOG) this.#grace ??= setTimeout(() => this.#endGrace(), GRACE_MS).unref();
    const failure = this.#failure;
    if (failure === undefined) return result;
    if (!stream.destroyed) this.#failure = undefined;
    throw failure;
  }

  #send(line: string): unknown {
    return this.#shared === undefined ? this.#stream.write(line) : this.#shared.writeLine(line);
  }

  /** Runs just before the listeners for `error`. Without any, the error ends the program. */
  #monitor(error: Error, shared: SharedStream): void {
    const stream = this.#stream;
    // The listener of `pipe` removes itself, and emits the error again.
    const isLeftToProgram = shared.takeLoss() || stream.listenerCount('error') > 0 || error === this.#leftError;
    if (isLeftToProgram) this.#leftError = error;
    this.#fail(error, isLeftToProgram);
    if (isLeftToProgram) return;
    stream.once('error', () => undefined);
    if (stream.destroyed) shared.failNextWrite(error);
    // A standard stream goes on, but `console` ignores only the first error that it has had.
    else if (standardDescriptorOf(stream) !== undefined)
      Reflect.set(Object(Reflect.get(stream, '_writableState')) as object, 'errorEmitted', false);
  }

  #fail(error: Error, isLeftToProgram: boolean): void {
    this.#failure = error;
    if (!this.#isReported && !isLeftToProgram)
      process.emitWarning(`the output of a log failed: ${String(error)}`, 'LogStreamWarning');
    this.#isReported = true;
  }

  #endGrace(): void {
    this.#grace = undefined;
    if (this.#stream.writableNeedDrain && this.#stream.writableLength > MAX_BACKLOG) this.#held = [];
  }

  #hold(held: string[], line: string): void {
    if (held.push(line) <= MAX_HELD) return;
    held.shift();
    this.#dropped += 1;
  }

  #release(): void {
    const [held = [], dropped] = [this.#held, this.#dropped];
    clearTimeout(this.#grace);
    [this.#grace, this.#held, this.#dropped] = [undefined, undefined, 0];
    try {
      if (dropped > 0) this.#send(lossReport(dropped, held[0]?.startsWith('{') === true));
      for (const line of held) this.#send(line);
    } catch (error) {
      this.#failure = error as Error;
    }
  }
}

function standardDescriptorOf(stream: Writable): number | undefined {
  // Test runners may put any object there.
  if (typeof stream._write !== 'function') return undefined;
  // Reading `process.stdout` opens it, and makes its pipe non-blocking.
  const mayBe = (fd: number): boolean => !isMainThread || Reflect.get(stream, 'fd') === fd;
  if (mayBe(2) && stream === process.stderr) return 2;
  return mayBe(1) && stream === process.stdout ? 1 : undefined;
}

function lossReport(lines: number, isJson: boolean): string {
  const message = 'the output was too slow, and has lost lines';
  const record = { level: 'warn', time: Date.now(), name: '', message, implied: [], fields: { lines } } as const;
  return (isJson ? jsonFormat : textFormat)(new LocalTime())(record, { location: false });
}
