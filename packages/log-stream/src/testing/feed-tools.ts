import type { Clock } from '@steppe/runtime';
import { LogFeed, type FeedOptions } from '../follow/log-feed.js';
import type { LogHistory } from '../history/log-history.js';
import { LogRing, type LogRingOptions } from '../history/log-ring.js';
import type { RecordSink } from '../hub/log-hub.js';
import { LogHubImpl } from '../hub/log-hub-impl.js';
import type { FeedItem } from '../hub/record-queue.js';

/** A hub that continues the numbering of the ring. */
export function hubWith(clock: Clock, ring?: RecordSink): LogHubImpl {
  const hub = new LogHubImpl({ level: 'info', zoneOffsetMinutes: () => 0 }, { clock });
  if (ring !== undefined) hub.addRecordSink(ring);
  return hub;
}

const openRings: LogRing[] = [];

/** A ring that is large enough to keep everything by default. */
export function ringIn(path: string, clock: Clock, options: Partial<LogRingOptions> = {}): LogRing {
  const ring = new LogRing({ path, maxBytes: 64 * 1024 * 1024, maxAgeMs: 0, ...options }, { clock });
  openRings.push(ring);
  return ring;
}

/** Tests abandon a ring to simulate a crash, and newer versions of Node.js throw when they collect an open file. */
export async function closeRings(): Promise<void> {
  await Promise.all(openRings.splice(0).map((ring) => ring.close()));
}

export interface FeedSetup {
  readonly clock: Clock;
  readonly hub: LogHubImpl;
  readonly history: LogHistory | undefined;
}

export const createFeed = (setup: FeedSetup, options: Partial<FeedOptions> = {}): LogFeed =>
  new LogFeed({ level: 'info', json: false, location: false, start: { kind: 'now' }, follow: true, ...options }, setup);

/** Reads all items of a feed that does not follow. */
export async function readItems(setup: FeedSetup, options: Partial<FeedOptions> = {}): Promise<FeedItem[]> {
  const items: FeedItem[] = [];
  const signal = new AbortController().signal;
  const feed = createFeed(setup, { start: { kind: 'oldest' }, follow: false, ...options });
  for await (const batch of feed.read({ signal })) items.push(...batch);
  return items;
}

/** Simplifies items for comparison: the message of a line, and the range of a gap. */
export const shown = (items: readonly FeedItem[]): readonly (string | readonly [from: number, to: number])[] =>
  items.map((item) => (item.kind === 'gap' ? [item.from, item.to] : messageOf(item.line)));

/** Extracts `n` from a text line `… [INFO]  n` or `… [INFO]  name: n: fields`. */
export const messageOf = (line: Uint8Array): string =>
  Buffer.from(line)
    .toString()
    .replace(/^\S+ \[\w+\] {1,2}/, '')
    .trimEnd();
