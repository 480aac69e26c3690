import type { Page } from '@steppe/api';
import { QueryConnection } from './connections/query-connection.js';
import { deadlineSignal } from './deadline.js';
import { healthReportIn } from './health-report.js';
import { currentOutage } from './outage/watch-outage.js';
import { pause } from './pause.js';
import { failureOf } from './problem-of.js';
import { restMsAfter } from './rest-time.js';
import { onSession } from './session.js';
import { Store } from './store.js';
import { runWhileVisible } from './while-visible.js';

/** A value that blocking queries keep up to date. A failed read keeps the last value. */
export interface Live<T> {
  readonly value: T | undefined;
  /** Why the value may be out of date; absent if it is not. */
  readonly problem?: string;
  /** Status of the error response, such as 403. */
  readonly status?: number;
  /** When a value that is out of date was read, Unix milliseconds. */
  readonly readAt?: number;
  /** Where the next page starts; absent on the last one. */
  readonly nextToken?: string;
}

/**
 * Reads a value.
 * @param change - parameters of a blocking query; empty for the current value
 */
export type Read<T> = (
  change: { readonly index?: number; readonly wait?: string },
  signal: AbortSignal,
) => Promise<Page<T>>;

/** Wait time of a blocking query, seconds. A longer one would hide a frozen connection for longer. */
const WAIT_S = 10;
/** Polling interval when no connection is free for a blocking query, milliseconds. */
const PAUSE_MS = 3_000;
/** Status with which a client agent refuses a server-only route. Retrying is pointless. */
const NOT_IMPLEMENTED = 501;
/** From this age, the value of a page that was hidden is stale until it has been read again, milliseconds. */
const OLD_MS = 30_000;
/** A refresh within this time spares the page the flash of a banner, milliseconds. */
const GRACE_MS = 1_000;

export const NOTHING_YET: Live<never> = { value: undefined };

const changes = new EventTarget();

/** Longer than a leader election, milliseconds. */
const PATIENCE_MS = 6_000;
/** Connections to dead hosts never close by themselves. */
const MAX_SILENCE_MS = 30_000;

interface ReadWithTimeoutOptions {
  readonly signal: AbortSignal;
  /** How long the agent may block before it responds, milliseconds. */
  readonly expectedMs: number;
  /** Called when the response is overdue. It may still arrive. */
  readonly onSilence: () => void;
}

/** Message about an agent that accepts requests but does not respond. */
const NOT_RESPONDING = 'The agent is not responding.';

/** Refreshes all polled values, so that users see their own changes immediately. */
export const refreshAll = (): void => void changes.dispatchEvent(new Event('wake'));
/** Waits for the next poll, at most until the user changes something or leaves. */
export const waitForNextPoll = (signal: AbortSignal): Promise<void> => pause(PAUSE_MS, signal, changes);

const running = new Set<LiveQuery<unknown>>();
/** The oldest value on the page that is out of date. */
export const stalest = new Store<Live<unknown> | undefined>(undefined);

function findStalest(): void {
  const all = [...running].map(({ live }) => live.value).filter(({ readAt }) => readAt !== undefined);
  stalest.set(all.toSorted((a, b) => (a.readAt ?? 0) - (b.readAt ?? 0))[0]);
}

onSession(() => {
  for (const query of running) query.restart({ keepsValue: false });
});

let wasStale = false;
currentOutage.onChange(() => {
  const isStale = currentOutage.value?.isStale === true;
  // The problems of an outage end with it, and requests from that time may hang.
  if (wasStale && !isStale) for (const query of running) query.restart({ keepsValue: true });
  wasStale = isStale;
});

/** Follows a value while the page is visible: with blocking queries if a connection is free, otherwise by polling. */
export class LiveQuery<T> {
  readonly live = new Store<Live<T>>(NOTHING_YET);
  readonly #read: Read<T>;
  #run = new AbortController();
  #readAt = 0;

  constructor(read: Read<T>) {
    this.#read = read;
    running.add(this);
    this.restart({ keepsValue: false });
  }

  restart({ keepsValue }: { readonly keepsValue: boolean }): void {
    this.#run.abort();
    this.#run = new AbortController();
    if (!keepsValue || this.live.value.value === undefined) this.#show(NOTHING_YET);
    runWhileVisible((signal) => void this.#follow(signal), this.#run.signal);
  }

  stop(): void {
    this.#run.abort();
    running.delete(this);
    findStalest();
  }

  async #follow(signal: AbortSignal): Promise<void> {
    let index = 0;
    const connection = new QueryConnection(signal);
    void this.#markIfOld(signal);
    while (!signal.aborted) {
      connection.setWanted(index > 0);
      if (index > 0 && connection.turn === undefined) await waitForNextPoll(signal);
      const { turn } = connection;
      if (signal.aborted) return;
      try {
        const page = await this.#readOnce(turn === undefined ? {} : { index, wait: `${WAIT_S}s` }, turn ?? signal);
        if (signal.aborted) return;
        const { value, nextToken } = page;
        this.#readAt = Date.now();
        this.#show({ value, ...(nextToken === undefined ? {} : { nextToken }) });
        index = page.index ?? 0;
        await pause(index === 0 ? PAUSE_MS : restMsAfter(value), signal, changes);
      } catch (error) {
        // Another tab or a stream needs the connection.
        if (signal.aborted || turn?.aborted === true) continue;
        const failure = failureOf(error);
        // Neither a deleted object nor what the token no longer allows is kept.
        if (failure.status === 404 || failure.status === 403) this.#show({ value: undefined, ...failure });
        else this.#fail(failure);
        connection.setWanted(false);
        if (failure.status === NOT_IMPLEMENTED) return;
        index = 0;
        await waitForNextPoll(signal);
      }
    }
  }

  async #markIfOld(signal: AbortSignal): Promise<void> {
    const shown = this.live.value;
    if (shown.value === undefined || shown.problem !== undefined || Date.now() - this.#readAt < OLD_MS) return;
    await pause(GRACE_MS, signal);
    if (!signal.aborted && this.live.value === shown) this.#fail({ problem: 'It is being refreshed' });
  }

  #readOnce(change: Parameters<Read<T>>[0], signal: AbortSignal): Promise<Page<T>> {
    // Health routes report an unhealthy state with an error status.
    const reported = (error: unknown): Page<T> => ({ value: healthReportIn(error) as T });
    return readWithTimeout((attempt) => this.#read(change, attempt).catch(reported), {
      signal,
      expectedMs: change.wait === undefined ? 0 : WAIT_S * 1_000,
      onSilence: () => this.#fail({ problem: NOT_RESPONDING }),
    });
  }

  #fail(failure: Pick<Live<T>, 'problem' | 'status'>): void {
    const { value } = this.live.value;
    this.#show({ value, ...failure, ...(value === undefined || value === null ? {} : { readAt: this.#readAt }) });
  }

  #show(live: Live<T>): void {
    this.live.set(live);
    findStalest();
  }
}

/**
 * Sends a request, and reports when the response is overdue.
 * @throws an `Error` on timeout
 */
async function readWithTimeout<T>(
  read: (signal: AbortSignal) => Promise<T>,
  { signal, expectedMs, onSilence }: ReadWithTimeoutOptions,
): Promise<T> {
  const attempt = deadlineSignal(expectedMs + MAX_SILENCE_MS, signal);
  const timer = setTimeout(onSilence, expectedMs + PATIENCE_MS);
  try {
    return await read(attempt);
  } catch (error) {
    throw attempt.aborted ? new Error(NOT_RESPONDING) : error;
  } finally {
    clearTimeout(timer);
  }
}
