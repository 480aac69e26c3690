import type { TaskStart } from '@steppe/client';
import { RotatingFile } from '@steppe/client/internal';
import { recordsDirectory } from '@steppe/client/files';
import { Backoff, sleep, type Clock, type Logger } from '@steppe/runtime';
import { errorMessage, nanosecondsToMs, parseRfc3339 } from '@steppe/values';
import type { Engine } from '../engine/engine.js';
import { Backlog, MIN_FOLLOWED_BYTES } from './backlog.js';
import { EmptiedLog } from './emptied-log.js';
import type { LogEntry } from './log-decoder.js';
import { readLog } from './log-reader.js';
import { stampedOutput } from './stamped-output.js';
import { TaskLog, type LogPosition } from './task-log.js';

/** Positions of stdout and stderr, to resume from after a restart of the agent. */
export interface LogPositions {
  readonly stdout: LogPosition;
  readonly stderr: LogPosition;
}

export interface ContainerLogsOptions {
  readonly containerId: string;
  readonly task: Pick<TaskStart, 'taskName' | 'taskFolder' | 'logFolder' | 'logs' | 'report'>;
  readonly hasTerminal: boolean;
  /** Size at which the engine rotates its log. */
  readonly fileBytes: number;
  /** Whether that size is configured, and not assumed. */
  readonly hasLimit: boolean;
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

/** How a read has ended; `behind` if the next one must catch up without following. */
type Outcome = 'ended' | 'behind' | 'failed' | 'unreadable';

const MIB = 1_048_576;
/** How long the last output may take to arrive after the container has exited. */
const LAST_OUTPUT_MS = 1_000;
/** A pause after catching up. Logs with very small files are never followed, and would be read without a break. */
const CAUGHT_UP_MS = 100;
/** A container that keeps outrunning its log is reported at this interval. */
const GAP_WARNING_MS = 60_000;
/** Errors of engines whose log driver does not support reading. */
const UNREADABLE = /does not support reading|not implemented|cannot read logs/;

/** Copies the output of a container to the log files of its task. */
export class ContainerLogs {
  readonly #options: ContainerLogsOptions;
  readonly #deps: ContainerLogsDeps;
  readonly #stdout: TaskLog;
  readonly #stderr: TaskLog;
  readonly #emptied: EmptiedLog;
  readonly #stopped = new AbortController();
  #reading: AbortController | undefined;
  /** The same, while new output can follow. */
  #following: AbortController | undefined;
  #waiting: AbortController | undefined;
  #hasEnded = false;
  /** Whether the latest attempt to read failed, so that the same problem is logged once. */
  #isInterrupted = false;
  #gapWarnedAtMs = Number.NEGATIVE_INFINITY;
  #isSaveDue = false;
  #hasSaveFailed = false;
  #copying: Promise<void> = Promise.resolve();

  constructor(options: ContainerLogsOptions, deps: ContainerLogsDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#stdout = openLog(options, 'stdout');
    this.#stderr = openLog(options, 'stderr');
    const { containerId, fileBytes, hasTerminal } = options;
    this.#emptied = new EmptiedLog(fileBytes, {
      open: (request) => deps.engine.logs(containerId, { ...request, follow: false, hasTerminal }),
      onEmptied: (after) => this.#reportGap({ after }),
      signal: this.#stopped.signal,
      clock: deps.clock,
    });
  }

  get positions(): LogPositions {
    return { stdout: this.#stdout.position, stderr: this.#stderr.position };
  }

  /** Copies the output in the background until the container ends. */
  start(): void {
    this.#copying = this.#copy().then(() => this.#emptied.flush());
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
    this.#isSaveDue = false;
    // The positions must belong to the same moment.
    if (this.#isBehind) return;
    try {
      this.#deps.save(this.positions);
      this.#hasSaveFailed = false;
    } catch (error) {
      if (this.#hasSaveFailed) return;
      this.#hasSaveFailed = true;
      this.#deps.logger.warn('failed to save container log position', { error: errorMessage(error) });
    }
  }

  /** Saves after each read from the socket: an older position may be rotated away while the agent is down. */
  #saveSoon(): void {
    if (this.#isSaveDue) return;
    this.#isSaveDue = true;
    queueMicrotask(() => this.#save());
  }

  #close(): void {
    this.#save();
    for (const log of [this.#stdout, this.#stderr]) log.close();
  }

  async #copy(): Promise<void> {
    const delays = new Backoff({ baseMs: 500, maxMs: 120_000 });
    let outcome: Outcome = 'ended';
    while (!this.#stopped.signal.aborted) {
      const isLast = this.#hasEnded;
      const follow: boolean = !isLast && outcome !== 'behind';
      outcome = await this.#tryToRead({ follow, isLast });
      if (isLast || outcome === 'unreadable') return;
      // Also after the end of the container: engines may end the stream before its last lines.
      if (outcome === 'failed' || (follow && outcome === 'ended')) await this.#pause(delays.next());
      else if (outcome === 'ended' && this.#options.fileBytes < MIN_FOLLOWED_BYTES) await this.#pause(CAUGHT_UP_MS);
      for (const log of [this.#stdout, this.#stderr]) log.rewind();
    }
  }

  async #tryToRead({ follow, isLast }: { readonly follow: boolean; readonly isLast: boolean }): Promise<Outcome> {
    try {
      return await this.#read({ follow });
    } catch (error) {
      if (UNREADABLE.test(errorMessage(error))) return 'unreadable';
      if (!this.#stopped.signal.aborted && (isLast || (!this.#hasEnded && !this.#isInterrupted))) {
        this.#deps.logger.warn('failed to read container logs', { error: errorMessage(error) });
      }
      this.#isInterrupted = true;
      return 'failed';
    }
  }

  /** Waits, but only until the container exits or the agent detaches. */
  async #pause(delayMs: number): Promise<void> {
    if (this.#hasEnded || this.#stopped.signal.aborted) return;
    this.#waiting = new AbortController();
    await sleep(this.#deps.clock, delayMs, { signal: this.#waiting.signal }).catch(() => undefined);
    this.#waiting = undefined;
  }

  async #read({ follow }: { readonly follow: boolean }): Promise<Outcome> {
    const { clock, engine } = this.#deps;
    const { containerId, fileBytes, hasLimit, hasTerminal } = this.#options;
    const reading = new AbortController();
    this.#reading = reading;
    this.#following = follow ? reading : undefined;
    const { since, latest } = replayOf(this.positions);
    const answer = await engine.logs(containerId, { since, follow, hasTerminal, signal: reading.signal });
    this.#isInterrupted = false;
    const backlog = new Backlog(fileBytes, clock);
    let isFirst = true;
    const isWhole = await readLog(answer, (entry) => {
      const log = entry.stream === 'stderr' ? this.#stderr : this.#stdout;
      if (!answer.isOfPodman) {
        // Docker's timestamps are in UTC and of one length, so they compare as text.
        const isSafe = entry.time <= latest || backlog.add(entry);
        if (follow && !isSafe) return false;
        if (follow && log.isRepeated(entry, clock)) log.rewind();
      } else if (hasLimit && answer.hasFrames) this.#emptied.add(entry);
      if (isFirst && latest !== '' && parseRfc3339(entry.time) > parseRfc3339(latest)) this.#skipGap(entry.time);
      isFirst = false;
      log.add(entry);
      this.#saveSoon();
      return true;
    });
    if (follow) return isWhole ? 'ended' : 'behind';
    for (const log of [this.#stdout, this.#stderr]) log.endReplay();
    return backlog.isLarge ? 'behind' : 'ended';
  }

  #skipGap(time: string): void {
    for (const log of [this.#stdout, this.#stderr]) log.skipGap();
    this.#reportGap({ before: time });
  }

  #reportGap(when: { readonly before: string } | { readonly after: string }): void {
    const { clock, logger } = this.#deps;
    // A task keeps few events, which further gaps would displace.
    if (this.#gapWarnedAtMs === Number.NEGATIVE_INFINITY)
      this.#options.task.report?.(
        "Output may be missing, because the engine's log was full. A larger max-size in the logging block keeps more",
      );
    if (clock.monotonic() - this.#gapWarnedAtMs < GAP_WARNING_MS) return;
    this.#gapWarnedAtMs = clock.monotonic();
    logger.warn('container output may be missing, because the engine has rotated its log', when);
  }
}

function openLog({ task, positions, hasTerminal }: ContainerLogsOptions, stream: LogEntry['stream']): TaskLog {
  const { maxFiles, maxFileSizeMb } = task.logs;
  const files = { folder: task.logFolder, name: `${task.taskName}.${stream}`, maxBytes: maxFileSizeMb * MIB };
  const file = new RotatingFile({ ...files, maxFiles, timesFolder: recordsDirectory(task.taskFolder) });
  const position = positions?.[stream];
  if (position === undefined || !hasTerminal || position.checksum !== undefined) return new TaskLog(file, position);
  const bytes = position.count + file.writtenSince(position.file);
  return new TaskLog(file, position, stampedOutput({ ...files, end: file.position }, bytes));
}

/**
 * Where to resume, in Unix seconds: the second before the latest entry, because some engines only have second
 * resolution. Both streams arrive in a single order, so nothing older is missing, except for the rest of a long line,
 * which has the time of its beginning.
 */
function replayOf({ stdout, stderr }: LogPositions): { readonly since: string; readonly latest: string } {
  const timeOf = ({ time }: LogPosition): bigint => (time === '' ? 0n : parseRfc3339(time));
  const [earlier, latest] = timeOf(stdout) > timeOf(stderr) ? [stderr, stdout] : [stdout, stderr];
  const fromMs = nanosecondsToMs(timeOf(earlier.isPartial === true ? earlier : latest));
  return { since: `${Math.max(0, Math.floor(fromMs / 1_000) - 1)}`, latest: latest.time };
}
