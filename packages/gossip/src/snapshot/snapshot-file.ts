import { errorMessage } from '@steppe/values';
import type { Clock, Logger, Metrics, Timer } from '@steppe/runtime';
import { onBeat } from '@steppe/runtime/internal';
import { GOSSIP_METRICS } from '../metrics.js';
import type { GossipAddress } from '../transport/transport.js';
import type { LamportTime } from '../wire/serf-message.js';
import {
  aliveLine,
  clockLine,
  formatSnapshot,
  LEAVE_LINE,
  notAliveLine,
  parseSnapshot,
  type SnapshotState,
} from './snapshot-text.js';
import type { SnapshotStore } from './snapshot-store.js';

const FLUSH_INTERVAL_MS = 500;
/** Compaction starts above this size, or above twice this many bytes per member if that is more. */
const COMPACT_MIN_BYTES = 128 * 1024;
const MEMBER_BYTES = 128;
/**
 * Maximum size of pending lines while the disk does not accept them. Beyond that, the file is rewritten once it does.
 */
const PENDING_MAX_BYTES = 4 * 1024 * 1024;

export interface SnapshotFileOptions {
  readonly rejoinAfterLeave: boolean;
}

export interface SnapshotFileDeps {
  readonly store: SnapshotStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The current values of the three clocks. */
  readonly times: () => {
    readonly clock: LamportTime;
    readonly eventClock: LamportTime;
    readonly queryClock: LamportTime;
  };
}

/**
 * Records the members and the clocks across restarts, in the text format of serf agents. Callers only report
 * events. They are written twice a second, and errors are logged and retried.
 */
export class SnapshotFile {
  readonly #options: SnapshotFileOptions;
  readonly #deps: SnapshotFileDeps;
  readonly #alive = new Map<string, GossipAddress>();
  #pending: string[] = [];
  #pendingBytes = 0;
  #storedBytes = 0;
  #written = { clock: 0, eventClock: 0, queryClock: 0 };
  #mustRewrite = false;
  #left = false;
  #ticker: Timer | undefined;
  #writing: Promise<void> = Promise.resolve();
  #isWriting = false;

  constructor(options: SnapshotFileOptions, deps: SnapshotFileDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Reads the snapshot of the previous run and starts writing.
   * @throws errors of the store, because an agent that cannot read its snapshot must not overwrite it
   */
  async open(): Promise<SnapshotState> {
    const text = (await this.#deps.store.read()) ?? '';
    const state = parseSnapshot(text, this.#options);
    for (const [name, address] of state.alive) this.#alive.set(name, address);
    this.#storedBytes = Buffer.byteLength(text);
    // A line appended to a truncated one would be lost.
    this.#mustRewrite = text !== '' && !text.endsWith('\n');
    this.#written = { clock: state.clock, eventClock: state.eventClock, queryClock: state.queryClock };
    this.#ticker = onBeat(this.#deps.clock, FLUSH_INTERVAL_MS, () => void this.#flush());
    return state;
  }

  recordAlive(name: string, address: GossipAddress): void {
    // Peers choose their names, and the format cannot escape a line feed.
    if (name.includes('\n')) return;
    this.#alive.delete(name);
    this.#alive.set(name, address);
    this.#note(aliveLine(name, address));
  }

  recordGone(name: string): void {
    if (this.#alive.delete(name)) this.#note(notAliveLine(name));
  }

  /** Records a deliberate departure. Unless configured otherwise, the next run starts without a pool. */
  leave(): void {
    this.#noteClocks();
    this.#note(LEAVE_LINE);
    // Changes of other members during the departure are no longer recorded.
    this.#left = true;
  }

  /** Writes all pending lines and closes the store. */
  async close(): Promise<void> {
    this.#ticker?.cancel();
    await this.#writing;
    await this.#flush();
    await this.#deps.store.close().catch((error: unknown) => this.#handleFailure(error));
  }

  /** Waits until everything recorded so far has been written. */
  async flush(): Promise<void> {
    await this.#writing;
    await this.#flush();
  }

  #noteClocks(): void {
    const now = this.#deps.times();
    for (const [key, line] of [
      ['clock', 'clock'],
      ['eventClock', 'event-clock'],
      ['queryClock', 'query-clock'],
    ] as const) {
      // As in serf, this is the last time used, one below the clock. The next run continues above it.
      const time = now[key] - 1;
      if (time === this.#written[key]) continue;
      this.#written[key] = time;
      this.#note(clockLine(line, time));
    }
  }

  #note(line: string): void {
    if (this.#left) return;
    this.#deps.metrics.incrCounter(GOSSIP_METRICS.snapshotLines);
    this.#pending.push(line);
    this.#pendingBytes += Buffer.byteLength(line);
    if (this.#pendingBytes > PENDING_MAX_BYTES) {
      this.#pending = [];
      this.#pendingBytes = 0;
      this.#mustRewrite = true;
    }
  }

  #flush(): Promise<void> {
    // There is only one write at a time. Lines recorded meanwhile are part of the next one.
    if (this.#isWriting) return this.#writing;
    this.#noteClocks();
    if (this.#pending.length === 0 && !this.#mustRewrite) return this.#writing;
    this.#isWriting = true;
    this.#writing = this.#write().finally(() => (this.#isWriting = false));
    return this.#writing;
  }

  async #write(): Promise<void> {
    const text = this.#pending.join('');
    const bytes = this.#pendingBytes;
    const limit = Math.max(COMPACT_MIN_BYTES, 2 * MEMBER_BYTES * this.#alive.size);
    this.#pending = [];
    this.#pendingBytes = 0;
    try {
      if (this.#mustRewrite || this.#storedBytes + bytes > limit) {
        const whole = formatSnapshot({ alive: this.#alive, ...this.#written }) + (this.#left ? LEAVE_LINE : '');
        await this.#deps.store.replace(whole);
        this.#deps.metrics.incrCounter(GOSSIP_METRICS.snapshotCompactions);
        this.#storedBytes = Buffer.byteLength(whole);
        this.#mustRewrite = false;
      } else {
        await this.#deps.store.append(text);
        this.#storedBytes += bytes;
      }
    } catch (error) {
      // The file may end with half a line, which only a rewrite can repair.
      this.#mustRewrite = true;
      this.#handleFailure(error);
    }
  }

  #handleFailure(error: unknown): void {
    this.#deps.logger.error('failed to write the snapshot', { error: errorMessage(error) });
  }
}
