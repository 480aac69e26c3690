import type { TaskStart } from '@steppe/client';
import { RotatingFile } from '@steppe/client';
import { errorMessage, nanosecondsToMs, parseRfc3339 } from '@steppe/domain';
import type { Clock, Logger } from '@steppe/runtime';
import { Backoff, sleep } from '@steppe/runtime';
import type { Engine } from '../engine/engine.js';
import type { LogEntry } from './log-decoder.js';
import { FrameDecoder, logEntry } from './log-decoder.js';
import type { LogPosition } from './task-log.js';
import { TaskLog } from './task-log.js';

/** Positions of stdout and stderr, to resume from after a restart of the agent. */
export interface LogPositions {
  readonly stdout: LogPosition;
  readonly stderr: LogPosition;
}

export interface ContainerLogsOptions {
  readonly containerId: string;
  readonly task: Pick<TaskStart, 'taskName' | 'logFolder' | 'logs'>;
  /** A container with a terminal has one output without frames. */
  readonly hasTerminal: boolean;
  /** Positions from before the agent restarted; `undefined` for a new container. */
  readonly positions?: LogPositions | undefined;
}

export interface ContainerLogsDeps {
  readonly engine: Engine;
  /** Stores the positions. */
  readonly save: (positions: LogPositions) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const MIB = 1_048_576;
/** How often positions are saved while output arrives. */
const SAVE_INTERVAL_MS = 1_000;
/** How long the last output may take to arrive after the container has exited. */
const LAST_OUTPUT_MS = 1_000;
/** Errors of engines whose log driver does not support reading. */
const UNREADABLE = /does not support reading|not implemented|cannot read logs/;

/** Copies the output of a container to the log files of its task. */
export class ContainerLogs {
  readonly #options: ContainerLogsOptions;
  readonly #deps: ContainerLogsDeps;
  readonly #stdout: TaskLog;
  readonly #stderr: TaskLog;
  readonly #stopped = new AbortController();
  #reading: AbortController | undefined;
  /** The same, while new output can follow. */
  #following: AbortController | undefined;
  #waiting: AbortController | undefined;
  #hasEnded = false;
  /** Whether the latest attempt to read failed, so that the same problem is logged once. */
  #isInterrupted = false;
  #savedAtMs = 0;
  /** Where to start reading, in Unix seconds. */
  #since: string;
  #copying: Promise<void> = Promise.resolve();

  constructor(options: ContainerLogsOptions, deps: ContainerLogsDeps) {
    this.#options = options;
    this.#deps = deps;
    const { task, positions } = options;
    const open = (stream: LogEntry['stream']): TaskLog => {
      const file = new RotatingFile({
        folder: task.logFolder,
        name: `${task.taskName}.${stream}`,
        maxFiles: task.logs.maxFiles,
        maxBytes: task.logs.maxFileSizeMb * MIB,
      });
      return new TaskLog(file, positions?.[stream]);
    };
    this.#stdout = open('stdout');
    this.#stderr = open('stderr');
    this.#since = secondOf(this.positions);
  }

  get positions(): LogPositions {
    return { stdout: this.#stdout.position, stderr: this.#stderr.position };
  }

  /** Copies the output in the background until the container ends. */
  start(): void {
    this.#copying = this.#copy();
  }

  /** Copies what is left of the output of a container that has ended. */
  async finish(): Promise<void> {
    this.#hasEnded = true;
    this.#waiting?.abort();
    const patience = this.#deps.clock.setTimer(LAST_OUTPUT_MS, () => this.#following?.abort(new Error('ended')));
    await this.#copying;
    patience.cancel();
    this.#close();
  }

  /** Stops copying. After a restart, the agent resumes from the saved positions. */
  async stop(): Promise<void> {
    this.#stopped.abort(new Error('detached'));
    this.#reading?.abort(this.#stopped.signal.reason);
    this.#waiting?.abort();
    await this.#copying;
    this.#close();
  }

  get #isBehind(): boolean {
    return this.#stdout.isBehind || this.#stderr.isBehind;
  }

  /** Output that was written after the saved positions is recognised by its length. */
  #save(): void {
    // The positions must belong to the same moment.
    if (this.#isBehind) return;
    try {
      this.#deps.save(this.positions);
    } catch (error) {
      this.#deps.logger.warn('failed to save container log position', { error: errorMessage(error) });
    }
  }

  #close(): void {
    this.#save();
    for (const log of [this.#stdout, this.#stderr]) log.close();
  }

  async #copy(): Promise<void> {
    const delays = new Backoff({ baseMs: 500, maxMs: 120_000 });
    while (!this.#stopped.signal.aborted) {
      const isLast = this.#hasEnded;
      const isWhole = await this.#tryToRead({ follow: !isLast });
      if (isLast || isWhole === undefined) return;
      // Also after the end of the container: engines may end the stream before its last lines.
      await this.#pause(delays.next());
      if (!this.#isBehind) this.#since = secondOf(this.positions);
      for (const log of [this.#stdout, this.#stderr]) log.rewind();
    }
  }

  /** @returns whether the stream ended without an error; `undefined` if the output cannot be read at all */
  async #tryToRead(options: { readonly follow: boolean }): Promise<boolean | undefined> {
    try {
      await this.#read(options);
      return true;
    } catch (error) {
      if (UNREADABLE.test(errorMessage(error))) return undefined;
      const isExpected = this.#stopped.signal.aborted || this.#hasEnded;
      if (!options.follow || (!isExpected && !this.#isInterrupted)) {
        this.#deps.logger.warn('failed to read container logs', { error: errorMessage(error) });
      }
      this.#isInterrupted = true;
      return false;
    }
  }

  /** Waits, but only until the container exits or the agent detaches. */
  async #pause(delayMs: number): Promise<void> {
    if (this.#hasEnded || this.#stopped.signal.aborted) return;
    this.#waiting = new AbortController();
    await sleep(this.#deps.clock, delayMs, { signal: this.#waiting.signal }).catch(() => undefined);
    this.#waiting = undefined;
  }

  async #read({ follow }: { readonly follow: boolean }): Promise<void> {
    const { engine } = this.#deps;
    const { containerId, hasTerminal } = this.#options;
    const reading = new AbortController();
    this.#reading = reading;
    this.#following = follow ? reading : undefined;
    const answer = await engine.logs(containerId, { since: this.#since, follow, signal: reading.signal });
    this.#isInterrupted = false;
    const decoder = new FrameDecoder();
    for await (const chunk of answer) {
      const bytes = Buffer.from(chunk);
      const entries = hasTerminal
        ? [{ stream: 'stdout', time: '', data: bytes } as const]
        : decoder.add(bytes).map(logEntry);
      for (const entry of entries) (entry.stream === 'stderr' ? this.#stderr : this.#stdout).add(entry);
      this.#saveThrottled();
    }
  }

  #saveThrottled(): void {
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - this.#savedAtMs < SAVE_INTERVAL_MS) return;
    this.#savedAtMs = nowMs;
    this.#save();
  }
}

/**
 * The second before the latest entry, because some engines only have second resolution. Both streams arrive in a single
 * order, so nothing older is missing.
 */
function secondOf({ stdout, stderr }: LogPositions): string {
  const times = [stdout.time, stderr.time].filter((time) => time !== '');
  const latestMs = Math.max(0, ...times.map((time) => nanosecondsToMs(parseRfc3339(time))));
  return `${Math.max(0, Math.floor(latestMs / 1_000) - 1)}`;
}
