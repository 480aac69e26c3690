import type { EventGap, EventSubscriber, RegionEvent } from '@steppe/extension';
import { failureText } from '@steppe/extension/internal';
import type { Metrics } from '@steppe/runtime';
import { raceDeadline, retry, WakeableSleep, type SharedSlicer } from '@steppe/runtime/internal';
import type { Commit } from '@steppe/state';
import { encodeJson } from '@steppe/values';
import { oldestPosition } from '../event-feed.js';
import { eventsOf, type StateEvents } from '../state-events.js';
import { Cursor, epochOf, type CursorDeps } from './cursor.js';
import { EVENT_CURSORS } from './event-cursors.js';
import { SUBSCRIBER_METRICS } from './metrics.js';
import { TOPIC_TABLES, topicIndexes, type TopicIndexes } from './topic-tables.js';

export interface SubscriptionDeps extends CursorDeps {
  readonly events: Pick<StateEvents<string>, 'of' | 'isComplete'>;
  readonly slicer: SharedSlicer;
  /** The topics as of the time when this server loaded the state. With etcd, its history begins there. */
  readonly whenLoaded: () => TopicIndexes;
  readonly metrics: Metrics;
}

const DEFAULT_TIMEOUT_MS = 30_000;
const RETRY = { baseMs: 1_000, maxMs: 60_000 };
/** The cursor is also saved after this many commits of other topics, so that it stays within the history. */
const MAX_SKIPPED = 256;
/** A lag of this many indexes is logged. It is half of the default history. */
const WARNING_LAG = 512;

/**
 * Delivers events to one subscriber during one term of leadership. It reads them from the log of the state, so it has
 * no queue, and holds only the commit that it is delivering.
 */
export class Subscription {
  readonly #subscriber: EventSubscriber;
  readonly #deps: SubscriptionDeps;
  readonly #tables: ReadonlySet<string>;
  readonly #labels: { readonly subscriber: string };
  readonly #pause: WakeableSleep;
  readonly #ending = new AbortController();
  readonly #unlisten: () => void;
  #cursor: Cursor | undefined;
  #skipped = 0;
  #isLagging = false;

  /** Starts to deliver. */
  constructor(subscriber: EventSubscriber, deps: SubscriptionDeps) {
    this.#subscriber = subscriber;
    this.#deps = deps;
    this.#tables = new Set(subscriber.topics.map((topic) => TOPIC_TABLES[topic].name));
    this.#labels = { subscriber: subscriber.name };
    this.#pause = new WakeableSleep(deps);
    this.#unlisten = deps.state.onDidCommit(() => {
      this.#reportLag();
      this.#pause.wake();
    });
    // Every failure is retried, so this only rejects with the end of the subscription.
    this.#run(deps.state.index).catch(() => undefined);
  }

  /** Aborts the call in progress, and makes no further one. @param flush - saves the cursor */
  async end({ flush }: { readonly flush: boolean }): Promise<void> {
    this.#unlisten();
    this.#ending.abort();
    this.#pause.wake();
    this.#deps.metrics.setGauge(SUBSCRIBER_METRICS.lag, 0, this.#labels);
    await this.#cursor?.close({ flush });
  }

  async #run(startIndex: number): Promise<void> {
    const { signal } = this.#ending;
    const open = (): Promise<Cursor> => Cursor.open(this.#subscriber.name, startIndex, this.#deps);
    const cursor = await this.#untilDone('failed to open the cursor of an event subscriber', {}, open);
    this.#cursor = cursor;
    const { slicer } = this.#deps;
    while (!signal.aborted) {
      const hasMore = await this.#untilDone('failed to read events for a subscriber', {}, () => this.#step(cursor));
      this.#reportLag();
      if (!hasMore) await this.#pause.wait();
      else if (slicer.isOver) await slicer.next('live');
    }
  }

  /** Delivers the next commit or gap. @returns false if there is none */
  async #step(cursor: Cursor): Promise<boolean> {
    const { state } = this.#deps;
    const { index: afterIndex, epoch: knownEpoch } = cursor.position;
    const epoch = epochOf(state.snapshot());
    if (epoch === knownEpoch && state.commitsAfter(afterIndex) !== undefined) {
      const commit = this.#skipToNext(cursor);
      if (commit === undefined) return false;
      // Saves the skipped commits even if the subscriber is stuck on this one.
      cursor.saveSoon();
      await this.#deliverCommit(commit, cursor.position.index);
      cursor.move({ index: commit.index });
    } else {
      const quietIndex = epoch === knownEpoch ? this.#quietUntil(afterIndex) : undefined;
      const untilIndex = quietIndex ?? oldestPosition(state);
      const reason = epoch === knownEpoch ? 'history' : 'restore';
      if (quietIndex === undefined) await this.#deliverGap({ reason, afterIndex, untilIndex });
      cursor.move({ index: untilIndex, epoch });
    }
    this.#skipped = 0;
    cursor.saveSoon();
    return true;
  }

  /** A later index up to which the subscriber's topics have not changed, so that it needs no history until there. */
  #quietUntil(afterIndex: number): number | undefined {
    const { state, whenLoaded } = this.#deps;
    const isQuiet = ({ index, changedAt }: TopicIndexes): boolean =>
      index > afterIndex && this.#subscriber.topics.every((topic) => (changedAt.get(topic) ?? 0) <= afterIndex);
    return [topicIndexes(state.snapshot()), whenLoaded()].find(isQuiet)?.index;
  }

  /** Moves the cursor past commits of other topics. @returns the first commit that concerns the subscriber */
  #skipToNext(cursor: Cursor): Commit | undefined {
    for (const commit of this.#deps.state.commitsAfter(cursor.position.index) ?? []) {
      if (commit.mutations.some(({ table }) => this.#tables.has(table))) return commit;
      cursor.move({ index: commit.index });
      // Writes of cursors do not count, or they would cause each other.
      if (commit.mutations.some(({ table }) => table !== EVENT_CURSORS.name)) this.#skipped += 1;
      if (this.#skipped < MAX_SKIPPED) continue;
      this.#skipped = 0;
      cursor.saveSoon();
    }
    return undefined;
  }

  async #deliverCommit(commit: Commit, afterIndex: number): Promise<void> {
    const { events, metrics, slicer } = this.#deps;
    const subscriber = this.#subscriber;
    const topics: readonly string[] = subscriber.topics;
    if (!events.isComplete(commit, this.#tables)) {
      await this.#deliverGap({ reason: 'history', afterIndex, untilIndex: commit.index });
    }
    const all = await slicer.run(eventsOf(events, commit), { lane: 'live' });
    for (const event of all.filter(({ Topic }) => topics.includes(Topic))) {
      if (slicer.isOver) await slicer.next('live');
      this.#ending.signal.throwIfAborted();
      // The copy reads the payload only once.
      const json = encodeJson({ ...event });
      const fields = { topic: event.Topic, key: event.Key, index: event.Index };
      // Each call gets its own copy, because streams and other subscribers share the event.
      await this.#call(fields, (options) => subscriber.handle(JSON.parse(json) as RegionEvent, options));
      metrics.incrCounter(SUBSCRIBER_METRICS.delivered, 1, this.#labels);
    }
  }

  async #deliverGap(gap: EventGap): Promise<void> {
    const { logger, metrics } = this.#deps;
    const fields = { reason: gap.reason, after_index: gap.afterIndex, until_index: gap.untilIndex };
    logger.warn('event subscriber has missed events', { ...this.#labels, ...fields });
    metrics.incrCounter(SUBSCRIBER_METRICS.gaps, 1, this.#labels);
    await this.#call(fields, (options) => this.#subscriber.handleGap?.({ ...gap }, options));
  }

  #call(fields: object, call: (options: { readonly signal: AbortSignal }) => void | Promise<void>): Promise<void> {
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = this.#subscriber;
    const limits = { clock: this.#deps.clock, timeoutMs, signals: [this.#ending.signal] };
    return this.#untilDone('event subscriber failed', fields, () => raceDeadline(limits, (signal) => call({ signal })));
  }

  /** Repeats `work` with backoff until it succeeds. Rejects only when the subscription ends. */
  #untilDone<T>(message: string, fields: object, work: () => Promise<T>): Promise<T> {
    const { clock, random, logger, metrics } = this.#deps;
    const { signal } = this.#ending;
    const onRetry = (error: unknown, { failures }: { readonly failures: number }): void => {
      logger.faults?.set(this, `events cannot be delivered to the subscriber ${this.#subscriber.name}`);
      logger.warn(message, { ...this.#labels, ...fields, attempt: failures, error: failureText(error) });
      metrics.incrCounter(SUBSCRIBER_METRICS.failures, 1, this.#labels);
      this.#reportLag();
    };
    return retry({ clock, random, signal, backoff: RETRY, onRetry }, work).finally(() =>
      logger.faults?.set(this, undefined),
    );
  }

  #reportLag(): void {
    if (this.#cursor === undefined || this.#ending.signal.aborted) return;
    const { state, logger, metrics } = this.#deps;
    const lag = Math.max(0, state.index - this.#cursor.position.index);
    metrics.setGauge(SUBSCRIBER_METRICS.lag, lag, this.#labels);
    if (lag === 0) this.#isLagging = false;
    if (lag < WARNING_LAG || this.#isLagging) return;
    this.#isLagging = true;
    logger.warn('event subscriber is falling behind', { ...this.#labels, lag });
  }
}
