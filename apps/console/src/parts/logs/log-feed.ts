import { UnexpectedResponse } from '@steppe/api';
import { LineBuffer, LIVE, type Line } from './line-buffer.js';
import { LogCursor, type Chunk } from './log-cursor.js';

export type LogType = 'stdout' | 'stderr';

export interface LogAddress {
  readonly allocationId: string;
  readonly task: string;
  readonly type: LogType;
}

export interface WantedLog extends LogAddress {
  readonly nodeId: string;
  /** When the task ended; empty while it may write. */
  readonly finishedAt: string;
}

/** The writer of lines. */
export interface FedLog extends LogAddress {
  /** Counts the tasks of a feed in the order of their appearance. */
  readonly taskNumber: number;
}

export interface FeedState {
  readonly lines: readonly Line<FedLog>[];
  /** Logs whose last read has failed. */
  readonly failures: readonly { readonly log: FedLog; readonly error: unknown }[];
  /** Whether some log has not been read yet. */
  readonly isLoading: boolean;
}

interface Reader {
  readonly log: FedLog;
  readonly cursor: LogCursor;
  wanted: WantedLog;
  rank: number;
  dueMs: number;
  pauseMs: number;
  /** Output may reach its file just after the task's end, so a finished log is read twice. */
  finalReads: number;
  error: unknown;
}

interface LogFeedDeps {
  readonly read: (log: LogAddress, bytes: number, signal: AbortSignal) => Promise<readonly Chunk[]>;
  readonly now: () => number;
  readonly onChange: () => void;
}

/** The browser has six connections per server for all its tabs, and blocking queries need some. */
const MAX_REQUESTS = 2;
const MIN_PAUSE_MS = 1_000;
/** The pause of a silent log grows by this for each log of the feed. */
const IDLE_PAUSE_MS = 250;
const RETRY_MS = 10_000;
/** Bytes of earlier output, shared among the logs. */
const BACKLOG = 192 * 1_024;
/** Positions are kept for logs that are no longer wanted, so that their lines are not repeated if they return. */
const MAX_READERS = 200;
const GAP = 'Some output is missing here: it was written or rotated faster than it could be read.';

const keyOf = ({ allocationId, type, task }: LogAddress): string => `${allocationId} ${type} ${task}`;
const statusOf = (error: unknown): number => (error instanceof UnexpectedResponse ? error.status : 0);

/** Merges logs by polling them. Earlier output is grouped by log, and new output follows in the order of its arrival. */
export class LogFeed {
  readonly #deps: LogFeedDeps;
  readonly #buffer = new LineBuffer<FedLog>();
  readonly #readers = new Map<string, Reader>();
  /** One request for each node, so that a silent node leaves a connection for the others. */
  readonly #busyNodes = new Set<string>();
  #current: readonly Reader[] = [];
  #tasks = 0;

  constructor(deps: LogFeedDeps) {
    this.#deps = deps;
  }

  get state(): FeedState {
    return {
      lines: this.#buffer.lines,
      failures: this.#current.filter(({ error }) => error !== undefined).map(({ log, error }) => ({ log, error })),
      isLoading: this.#current.some(({ pauseMs, error }) => pauseMs === 0 && error === undefined),
    };
  }

  /** Sets the logs to read, in the order of their earlier output. The lines of others stay. */
  follow(logs: readonly WantedLog[]): void {
    const isFirst = this.#readers.size === 0;
    this.#current = logs.map((wanted, at) => {
      const reader = this.#readers.get(keyOf(wanted)) ?? this.#add(wanted, isFirst ? at : LIVE, logs.length);
      if (reader.wanted.finishedAt !== wanted.finishedAt) Object.assign(reader, { finalReads: 0, dueMs: 0 });
      reader.wanted = wanted;
      return reader;
    });
    for (const [key, reader] of this.#readers) {
      if (this.#readers.size <= MAX_READERS) break;
      if (this.#current.includes(reader)) continue;
      this.#readers.delete(key);
      this.#buffer.forget(reader.log);
    }
    this.#deps.onChange();
  }

  /** Reads the logs that are due, as far as connections are free. Never rejects. */
  async poll(signal: AbortSignal): Promise<void> {
    for (let reader = this.#next(); reader !== undefined && !signal.aborted; reader = this.#next()) {
      const { nodeId } = reader.wanted;
      this.#busyNodes.add(nodeId);
      await this.#read(reader, signal);
      this.#busyNodes.delete(nodeId);
    }
  }

  #add(wanted: WantedLog, rank: number, among: number): Reader {
    const { allocationId, task, type } = wanted;
    const sibling = this.#readers.get(keyOf({ ...wanted, type: type === 'stdout' ? 'stderr' : 'stdout' }));
    const log = { allocationId, task, type, taskNumber: sibling?.log.taskNumber ?? this.#tasks++ };
    const cursor = new LogCursor(Math.floor(BACKLOG / Math.max(3, among)));
    const reader = { log, cursor, wanted, rank, dueMs: 0, pauseMs: 0, finalReads: 0, error: undefined };
    this.#readers.set(keyOf(wanted), reader);
    return reader;
  }

  #next(): Reader | undefined {
    if (this.#busyNodes.size >= MAX_REQUESTS) return undefined;
    const nowMs = this.#deps.now();
    return this.#current
      .filter(
        ({ dueMs, finalReads, wanted }) => dueMs <= nowMs && finalReads < 2 && !this.#busyNodes.has(wanted.nodeId),
      )
      .toSorted((a, b) => a.dueMs - b.dueMs)[0];
  }

  async #read(reader: Reader, signal: AbortSignal): Promise<void> {
    const { read, now, onChange } = this.#deps;
    const { log, cursor, wanted } = reader;
    try {
      const { text, hasGap } = await cursor.advance((bytes) => read(log, bytes, signal));
      if (hasGap) this.#buffer.addRemark(log, GAP);
      this.#buffer.write(log, text, reader.rank);
      const isNews = text !== '' || reader.pauseMs === 0 || reader.error !== undefined;
      const idleMs = Math.min(2 * reader.pauseMs, IDLE_PAUSE_MS * this.#current.length);
      const pauseMs = Math.max(MIN_PAUSE_MS, text === '' ? idleMs : 0);
      Object.assign(reader, { rank: LIVE, pauseMs, dueMs: now() + pauseMs, error: undefined });
      if (wanted.finishedAt !== '') reader.finalReads += 1;
      if (isNews) onChange();
    } catch (error) {
      if (signal.aborted) return;
      this.#fail(reader, error);
      onChange();
    }
  }

  #fail(failed: Reader, error: unknown): void {
    const status = statusOf(error);
    const isOfNode = status === 0 || status >= 500 || (error as UnexpectedResponse).code === 'NODE_UNREACHABLE';
    const affected = this.#current.filter(
      (reader) =>
        reader === failed ||
        status === 403 ||
        (isOfNode && reader.wanted.nodeId === failed.wanted.nodeId && reader.finalReads < 2),
    );
    // A refusal would be repeated, and the logs of a finished task do not return after garbage collection.
    const isFinal = status === 403 || (!isOfNode && failed.wanted.finishedAt !== '');
    const dueMs = isFinal ? Infinity : this.#deps.now() + RETRY_MS;
    for (const reader of affected) Object.assign(reader, { error, dueMs });
    // The fault may be this log's alone, so the others try first next time.
    failed.dueMs += 1;
  }
}
