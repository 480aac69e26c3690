import { decodeJson } from '@steppe/domain/decoding/internal';
import type { Clock, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import { CoalescingRunner, replaceFile } from '@steppe/runtime/internal';
import type { StateStore } from '@steppe/state';
import { errorMessage } from '@steppe/values';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventsOfCommit, eventsOfState } from './derive-events.js';
import { MAX_EVENTS_PER_TOPIC, RECENT_EVENT_LIST, SERVER_MESSAGES, TOPICS, type RecentEvent } from './recent-event.js';

interface RecentEventsDeps {
  readonly state: Pick<StateStore, 'snapshot' | 'onDidCommit'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const SAVE_DELAY_MS = 1_000;
const RETRY_MS = 60_000;
/** Servers notice a change of another one within this time of each other. */
const SAME_CHANGE_MS = 15_000;

/**
 * A server's copy of the region's history. It is a file instead of a table, so that it adds nothing to commits, and can
 * record the failure that has cost the quorum.
 */
export class RecentEvents implements Startable {
  readonly name = 'recent-events';
  /** After the state has been opened, and before anything writes to it. */
  readonly phase: Phase = 'membership';
  readonly #file: string | undefined;
  readonly #deps: RecentEventsDeps;
  readonly #saving = new CoalescingRunner(() => this.#save());
  #events = new Map<string, RecentEvent>();
  #timer: Timer | undefined;
  #unlisten: (() => void) | undefined;

  /** @param directory - `undefined` for a server that stores nothing */
  constructor(directory: string | undefined, deps: RecentEventsDeps) {
    this.#file = directory && join(directory, 'recent-events.json');
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { state, clock } = this.#deps;
    this.add(await this.#load());
    let before = state.snapshot();
    this.#unlisten = state.onDidCommit((commit) => {
      const after = state.snapshot();
      this.add(commit ? eventsOfCommit(commit, { before, after, nowMs: clock.now() }) : eventsOfState(after));
      before = after;
    });
    this.add(eventsOfState(before));
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    this.#unlisten = undefined;
    await (this.#timer === undefined ? this.#saving.settled() : this.#saving.request());
  }

  /** Adding an event again changes nothing. */
  add(events: Iterable<RecentEvent>): void {
    for (const event of events) {
      const known = this.#events.get(event.key);
      if (known !== undefined && known.index >= event.index) continue;
      this.#events.set(event.key, event);
      if (known?.message !== event.message) this.#saveAfter(SAVE_DELAY_MS);
    }
    if (this.#events.size > 2 * TOPICS.length * MAX_EVENTS_PER_TOPIC)
      this.#events = new Map(
        this.list()
          .toReversed()
          .map((event) => [event.key, event]),
      );
  }

  /** The newest event is first. */
  list(): readonly RecentEvent[] {
    const sorted = [...this.#events.values()].toSorted((a, b) => a.timeMs - b.timeMs || a.index - b.index);
    const counts = { Job: 0, Node: 0, Server: 0 };
    return withoutDuplicates(sorted)
      .toReversed()
      .filter(({ topic }) => (counts[topic] += 1) <= MAX_EVENTS_PER_TOPIC);
  }

  #saveAfter(delayMs: number): void {
    if (this.#file === undefined || this.#unlisten === undefined) return;
    this.#timer ??= this.#deps.clock.setTimer(delayMs, () => void this.#saving.request());
  }

  async #save(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#file === undefined) return;
    try {
      await replaceFile(this.#file, JSON.stringify(this.list()));
    } catch (error) {
      this.#deps.logger.warn('failed to save recent events', { file: this.#file, error: errorMessage(error) });
      this.#saveAfter(RETRY_MS);
    }
  }

  async #load(): Promise<readonly RecentEvent[]> {
    if (this.#file === undefined || !existsSync(this.#file)) return [];
    try {
      return decodeJson(RECENT_EVENT_LIST, await readFile(this.#file, 'utf8'));
    } catch (error) {
      this.#deps.logger.warn('failed to read recent events', { file: this.#file, error: errorMessage(error) });
      return [];
    }
  }
}

/** Keeps the first report of each change of a server. @param events - the oldest first */
function withoutDuplicates(events: readonly RecentEvent[]): readonly RecentEvent[] {
  const last = new Map<string, RecentEvent>();
  return events.filter((event) => {
    if (event.topic !== 'Server') return true;
    const previous = last.get(event.name);
    if (previous?.message === SERVER_MESSAGES.stopped && event.message === SERVER_MESSAGES.failed) return false;
    if (previous?.message === event.message && event.timeMs - previous.timeMs < SAME_CHANGE_MS) return false;
    last.set(event.name, event);
    return true;
  });
}
