import type { VariableKey } from '@steppe/domain';
import type { EventFilter } from '@steppe/region-client';
import type { Clock } from '@steppe/runtime';
import {
  raceDeadline,
  SharedSlicer,
  WakeableSleep,
  type SharedSteps,
  type SliceLane,
  type Steps,
} from '@steppe/runtime/internal';
import type { Commit, StateStore } from '@steppe/state';
import { isDeepStrictEqual } from 'node:util';
import { regionError } from '../errors.js';
import type { Line } from './commit-lines.js';
import { EventFeed, type FeedReader } from './event-feed.js';
import type { StateEvent } from './state-event.js';
import type { StateEvents } from './state-events.js';

export interface EventStreamOptions {
  readonly filter: EventFilter;
  /** `*` for all namespaces. */
  readonly namespace: string;
  /**
   * Index of the first commit to send; 0 for the oldest one that is still in memory. If there is no such commit, the
   * stream starts with the closest one.
   */
  readonly fromIndex: number;
  /** Whether to send `{"Gap": true}` before the events if the stream cannot start there; default false. */
  readonly reportsGap?: boolean;
}

export interface EventStreamDeps {
  readonly state: Pick<StateStore, 'index' | 'commitsAfter' | 'onDidCommit'>;
  readonly events: Pick<StateEvents<string>, 'of'>;
  readonly clock: Clock;
  /** Whether the caller may currently read a namespace. */
  readonly mayRead: (namespace: string) => Promise<boolean>;
  /** Whether the caller may currently read the host volumes of a namespace; by default it may not. */
  readonly mayReadVolumes?: (namespace: string) => Promise<boolean>;
  /** The same for CSI volumes. */
  readonly mayReadCsiVolumes?: (namespace: string) => Promise<boolean>;
  /** Whether the caller may currently list a variable; by default it may not. */
  readonly mayList?: (variable: VariableKey) => Promise<boolean>;
}

const HEARTBEAT_MS = 10_000;
const HEARTBEAT: Line = [Buffer.from('{}\n')];
const GAP: Line = [Buffer.from('{"Gap":true}\n')];
/** A reader that accepts nothing for this long is disconnected. */
const MAX_STALL_MS = 60_000;

/** What a stream shares with others. */
interface Sharing {
  readonly feed: EventFeed;
  readonly slicer: SharedSlicer;
}

/** Destination of a stream. */
interface ByteSink {
  /** @returns false when the reader is behind: do not write again until `onDrain` calls back */
  write(bytes: Uint8Array): boolean;
  /** Calls back once, when writing may continue. */
  onDrain(callback: () => void): void;
}

/**
 * Streams state changes as lines of JSON: `{"Index": …, "Events": […]}` for a commit, and `{}` as a heartbeat when
 * there is none. Holds a single line for a slow reader. The stream ends if the reader accepts nothing for a minute,
 * if it falls behind the retained commits, or if the state is reset; the reader may reconnect with its last index.
 */
export class EventStream {
  readonly #stream: FeedStream;

  constructor(options: EventStreamOptions, deps: EventStreamDeps) {
    const sharing = { feed: new EventFeed(deps), slicer: SharedSlicer.withTimers(deps.clock) };
    this.#stream = new FeedStream(options, { ...deps, ...sharing });
  }

  /**
   * Streams until the signal aborts or the stream ends.
   * @throws READER_STALLED when the reader accepts nothing
   */
  run(sink: ByteSink, options: { readonly signal: AbortSignal }): Promise<void> {
    return this.#stream.run(sink, options);
  }
}

/** An {@link EventStream} that shares its work with the other streams of a feed. */
export class FeedStream {
  readonly #options: EventStreamOptions;
  readonly #deps: Omit<EventStreamDeps, 'events'> & Sharing;
  #lane: SliceLane = 'live';
  #wasComplete = false;

  constructor(options: EventStreamOptions, deps: Omit<EventStreamDeps, 'events'> & Sharing) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Whether the reader may miss events, because its index is too old or from a history that this server lacks. */
  checkGap(): boolean {
    const { state, feed } = this.#deps;
    const { fromIndex } = this.#options;
    // An empty state has the index 1.
    const hasGap = fromIndex > state.index + 1 || (fromIndex > 0 && Math.max(1, fromIndex - 1) < feed.oldestInLog());
    this.#wasComplete ||= !hasGap;
    return hasGap;
  }

  /** See {@link EventStream.run}. */
  async run(sink: ByteSink, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { state, feed, clock } = this.#deps;
    const { fromIndex, reportsGap = false } = this.#options;
    const hasGap = this.checkGap();
    // The reader has been told that there is none, and learns better when it reconnects.
    if (hasGap && this.#wasComplete) return;
    const pause = new WakeableSleep({ clock });
    const log = { isReset: false };
    const isAhead = fromIndex > state.index;
    const reader: FeedReader = {
      position: Math.max(feed.oldestInLog(), isAhead ? 0 : fromIndex - 1),
      onChange: ({ isReset }) => {
        log.isReset ||= isReset;
        pause.wake();
      },
    };
    const leave = feed.add(reader);
    const heartbeat = clock.setTicker(HEARTBEAT_MS, () => pause.wake());
    const onAbort = (): void => pause.wake();
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      if (isAhead) reader.position = await this.#inSlices(this.#beforeNewest(reader.position));
      let lastWrittenMs = clock.monotonic();
      // Nomad: the first line tells the reader that the stream is open.
      await this.#writeLine(sink, HEARTBEAT, signal);
      if (hasGap && reportsGap) await this.#writeLine(sink, GAP, signal);
      while (!signal.aborted && !log.isReset && feed.reaches(reader.position)) {
        const commit = feed.after(reader.position);
        this.#lane = feed.isFarBehind(reader.position) ? 'late' : 'live';
        const isSent = commit !== undefined && (await this.#send(commit, sink, signal));
        reader.position = commit?.index ?? reader.position;
        if (isSent) lastWrittenMs = clock.monotonic();
        else if (clock.monotonic() - lastWrittenMs >= HEARTBEAT_MS) {
          lastWrittenMs = clock.monotonic();
          await this.#writeLine(sink, HEARTBEAT, signal);
        } else if (commit === undefined) await pause.wait();
      }
    } finally {
      leave();
      heartbeat.cancel();
      signal.removeEventListener('abort', onAbort);
    }
  }

  #inSlices<T>(steps: Steps<T>): T | Promise<T> {
    return this.#deps.slicer.run(steps, { lane: this.#lane });
  }

  /** The position before the newest commit that has events. */
  #beforeNewest(oldest: number): Steps<number> {
    const { state, feed } = this.#deps;
    // Read before the first step, which may run after further commits.
    const { index } = state;
    const commits = state.commitsAfter(oldest) ?? [];
    return (function* search(): Steps<number> {
      for (const commit of commits.toReversed()) {
        if ((yield* feed.encodeCommit(commit)).events.length > 0) return commit.index - 1;
        yield;
      }
      return index;
    })();
  }

  /** @returns whether the commit has events for this reader */
  async #send(commit: Commit, sink: ByteSink, signal: AbortSignal): Promise<boolean> {
    const lines = await this.#inSlices(this.#deps.feed.encodeCommit(commit));
    let own: { readonly visible: readonly number[]; readonly line: SharedSteps<Line> } | undefined;
    for (;;) {
      const visible = await this.#filterVisible(lines.events);
      if (visible.length === 0 || signal.aborted) return false;
      if (own === undefined || !isDeepStrictEqual(own.visible, visible))
        own = { visible, line: lines.encodeLine(visible) };
      const { line } = own;
      if (line.result !== undefined) {
        await this.#writeLine(sink, line.result, signal);
        return true;
      }
      // Encoding takes time, so the permissions are checked again afterwards.
      await this.#inSlices(line.join());
    }
  }

  /** The positions of the selected events that the caller may still read. */
  async #filterVisible(events: readonly StateEvent<string>[]): Promise<readonly number[]> {
    const { filter, namespace: wanted } = this.#options;
    const { mayRead, slicer } = this.#deps;
    const readable = new Map<string, boolean>([['', true]]);
    const visible: number[] = [];
    if (slicer.isOver) await slicer.next(this.#lane);
    for (const [position, event] of events.entries()) {
      if (!filter.matches(event, wanted)) continue;
      const { Topic, Namespace: namespace } = event;
      if (Topic === 'Variable' || Topic === 'HostVolume' || Topic === 'CSIVolume') {
        if (slicer.isOver) await slicer.next(this.#lane);
        if ((await this.#mayReadObject(event)) === true) visible.push(position);
        continue;
      }
      if (!readable.has(namespace)) readable.set(namespace, await mayRead(namespace));
      if (readable.get(namespace) === true) visible.push(position);
    }
    return visible;
  }

  /** For the topics that have permissions of their own. */
  #mayReadObject({ Topic, Namespace: namespace, Key: path }: StateEvent<string>): Promise<boolean> | undefined {
    const { mayList, mayReadVolumes, mayReadCsiVolumes } = this.#deps;
    if (Topic === 'Variable') return mayList?.({ namespace, path });
    return (Topic === 'HostVolume' ? mayReadVolumes : mayReadCsiVolumes)?.(namespace);
  }

  /** After an abort, the rest of the line is written without waiting, so that the stream ends with a whole line. */
  async #writeLine(sink: ByteSink, line: Line, signal: AbortSignal): Promise<void> {
    const { slicer } = this.#deps;
    for (const chunk of line) {
      if (chunk !== line[0] && slicer.isOver) await slicer.next(this.#lane);
      await this.#write(sink, chunk, signal);
    }
  }

  /** @returns what to wait for before the next write; rejects with READER_STALLED */
  #write(sink: ByteSink, chunk: Uint8Array, signal: AbortSignal): Promise<void> | undefined {
    if (sink.write(chunk) || signal.aborted) return undefined;
    const deadline = { clock: this.#deps.clock, timeoutMs: MAX_STALL_MS, signals: [signal] };
    return raceDeadline(deadline, () => new Promise<void>((resolve) => sink.onDrain(resolve))).catch(() => {
      if (!signal.aborted) throw regionError('READER_STALLED', MAX_STALL_MS / 1_000);
    });
  }
}
