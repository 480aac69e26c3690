import type { Clock, Timer } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { nanosecondsToMs, parseRfc3339 } from '@steppe/values';
import type { LogRequest, LogResponse } from '../engine/engine.js';
import type { LogEntry } from './log-decoder.js';
import { readLog } from './log-reader.js';

interface EmptiedLogDeps {
  readonly open: (request: Pick<LogRequest, 'since' | 'until' | 'signal'>) => Promise<LogResponse>;
  /** @param time - the time of an entry after which the log was emptied */
  readonly onEmptied: (time: string) => void;
  readonly signal: AbortSignal;
  readonly clock: Clock;
}

/** What Podman adds to each entry. */
const ENTRY_OVERHEAD_BYTES = 45;
/** Podman reads its whole log for a check, so one is due only after this part of it, and then waits. */
const CHECKED_PART = 1 / 16;
const CHECK_DELAY_MS = 60_000;
const TIMEOUT_MS = 10_000;

/** Notices that Podman has emptied a full log. A follower sees no sign of that, so this asks for an earlier entry again. */
export class EmptiedLog {
  readonly #fileBytes: number;
  readonly #deps: EmptiedLogDeps;
  #earlier: LogEntry | undefined;
  #latest: LogEntry | undefined;
  #bytes = 0;
  #due: Timer | undefined;
  #checking: Promise<void> | undefined;

  constructor(fileBytes: number, deps: EmptiedLogDeps) {
    this.#fileBytes = fileBytes;
    this.#deps = deps;
  }

  add(entry: LogEntry): void {
    this.#earlier ??= entry;
    this.#latest = entry;
    this.#bytes += entry.data.length + ENTRY_OVERHEAD_BYTES;
    if (this.#bytes >= this.#fileBytes * CHECKED_PART)
      this.#due ??= this.#deps.clock.setTimer(CHECK_DELAY_MS, () => void this.flush());
  }

  /** Makes a check that is due at once, unless the signal has aborted. Never rejects. */
  async flush(): Promise<void> {
    if (this.#due !== undefined) {
      this.#due.cancel();
      this.#due = undefined;
      this.#bytes = 0;
      // After a failure, the next check asks for the same entry.
      this.#checking = this.#check().catch(() => undefined);
    }
    await this.#checking;
  }

  async #check(): Promise<void> {
    const { clock, onEmptied, open, signal: stopped } = this.#deps;
    const [earlier, latest] = [this.#earlier, this.#latest];
    if (earlier === undefined || stopped.aborted) return;
    const second = Math.floor(nanosecondsToMs(parseRfc3339(earlier.time)) / 1_000);
    let isThere = false;
    await withDeadline({ clock, timeoutMs: TIMEOUT_MS, signals: [stopped] }, async (signal) =>
      readLog(await open({ since: `${second - 1}`, until: `${second + 1}`, signal }), ({ time, data }) => {
        isThere ||= time === earlier.time && data.equals(earlier.data);
        return true;
      }),
    );
    this.#earlier = latest;
    if (!isThere) onEmptied(earlier.time);
  }
}
