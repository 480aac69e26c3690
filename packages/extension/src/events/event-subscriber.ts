import { token } from '@steppe/runtime/di';
import type { ServiceIdentifier } from 'inversify';
import type { RegionEvent, RegionTopic } from './region-event.js';

/** A range of indexes whose events may be missing. */
export interface EventGap {
  /** `history`: the leader no longer has the events; `restore`: a snapshot has replaced the state. */
  readonly reason: 'history' | 'restore';
  /** The index before the range. */
  readonly afterIndex: number;
  /** The last index of the range. */
  readonly untilIndex: number;
}

/**
 * Contribution point: receives the events of a region on its leader, in order and at least once. A call that throws or
 * times out is repeated until it succeeds. Its signal aborts on timeout, and when the server stops leading.
 */
export interface EventSubscriber<Topic extends RegionTopic = RegionTopic> {
  /** Unique, and the key of the stored cursor: under another name, the subscriber starts anew. */
  readonly name: string;
  readonly topics: readonly Topic[];
  /** Time limit of one call in milliseconds. Default: 30,000. */
  readonly timeoutMs?: number;
  handle(event: RegionEvent<Topic>, options: { readonly signal: AbortSignal }): void | Promise<void>;
  /** Called in place of events that are lost. The gap is also logged. */
  handleGap?(gap: EventGap, options: { readonly signal: AbortSignal }): void | Promise<void>;
}
export const EventSubscriber: ServiceIdentifier<EventSubscriber> = token('@steppe/extension/EventSubscriber');
