import { token } from '@steppe/runtime/di';
import type { ServiceIdentifier } from 'inversify';

/** One output stream of a task. */
export interface TaskLogSource {
  readonly namespace: string;
  readonly jobId: string;
  readonly group: string;
  readonly allocId: string;
  readonly task: string;
  readonly stream: 'stdout' | 'stderr';
}

/** A line that a task has written. */
export interface TaskLogLine extends TaskLogSource {
  /** Unique, and the same when the line is delivered again. */
  readonly id: string;
  /** Without its line ending, and with U+FFFD in place of invalid UTF-8. The task chooses it, so do not trust it. */
  readonly text: string;
  /** Whether the next line of the stream may continue it: it is longer than 64 KiB, or has been unfinished for 5 seconds. */
  readonly isPartial: boolean;
  /** When the agent read it, in Unix milliseconds. Log files have no timestamps. */
  readonly readAtMs: number;
}

/** Output that was deleted before the sink got it. */
export interface TaskLogGap extends TaskLogSource {
  /** `rotation`: newer output has replaced the files; `collection`: the allocation was removed. */
  readonly reason: 'rotation' | 'collection';
  /** 0 after a truncation, which leaves no trace of how much was unread. */
  readonly bytes: number;
}

/**
 * Contribution point: receives the output of the tasks on a node, at least once, and each stream in order. A call that
 * throws or times out is repeated until it succeeds. Its signal aborts on timeout, and when the agent stops.
 */
export interface TaskLogSink {
  /** Unique, and the key of the stored cursors: under another name, the sink starts anew. */
  readonly name: string;
  /** Time limit of one call in milliseconds. Default: 30,000. */
  readonly timeoutMs?: number;
  /** @param lines - 1 to 4,096 lines, from any number of streams */
  write(lines: readonly TaskLogLine[], options: { readonly signal: AbortSignal }): void | Promise<void>;
  /** Called in place of output that is lost. The gap is also logged. */
  handleGap?(gap: TaskLogGap, options: { readonly signal: AbortSignal }): void | Promise<void>;
}
export const TaskLogSink: ServiceIdentifier<TaskLogSink> = token('@steppe/extension/TaskLogSink');
