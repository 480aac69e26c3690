import type { VariableKey } from '@steppe/domain';
import { encodeJson } from '@steppe/domain';
import type { EventFilter } from '@steppe/region-client';
import type { Clock } from '@steppe/runtime';
import { TimeSlicer } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
import type { StateStore } from '@steppe/state';
import { regionError } from '../errors.js';
import type { ByteSink } from './byte-sink.js';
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
}

export interface EventStreamDeps {
  readonly state: Pick<StateStore, 'index' | 'commitsAfter' | 'onDidCommit'>;
  readonly events: Pick<StateEvents<string>, 'of'>;
  readonly clock: Clock;
  /** Whether the caller may currently read a namespace. */
  readonly mayRead: (namespace: string) => Promise<boolean>;
  /** Whether the caller may currently list a variable; by default it may not. */
  readonly mayList?: (variable: VariableKey) => Promise<boolean>;
}

const HEARTBEAT_MS = 10_000;
const HEARTBEAT = '{}\n';
/** A reader that accepts nothing for this long is disconnected. */
const MAX_STALL_MS = 60_000;

/** Progress of a reader. */
interface Progress {
  readonly position: number;
  readonly isWritten: boolean;
  /** Resolves when a reader that is behind can accept more. */
  readonly wait: Promise<void> | undefined;
}

/**
 * Streams state changes as lines of JSON: `{"Index": …, "Events": […]}` for a commit, and `{}` as a heartbeat when
 * there is none. Buffers a single line for a slow reader. The stream ends if the reader accepts nothing for a minute,
 * if it falls behind the retained log, or if the state is reset; the reader may reconnect with its last index.
 */
export class EventStream {
  readonly #options: EventStreamOptions;
  readonly #deps: EventStreamDeps;

  constructor(options: EventStreamOptions, deps: EventStreamDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Streams until the signal aborts or the stream ends.
   * @throws READER_STALLED when the reader accepts nothing
   */
  async run(sink: ByteSink, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { state, clock } = this.#deps;
    const pause = new WakeableSleep({ clock });
    const log = { isReset: false };
    const unlisten = state.onDidCommit((commit) => {
      log.isReset ||= commit === undefined;
      pause.wake();
    });
    const heartbeat = clock.setTicker(HEARTBEAT_MS, () => pause.wake());
    const onAbort = (): void => pause.wake();
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      let position = this.#start();
      let lastWrittenMs = clock.monotonic();
      // Nomad: the first line tells the reader that the stream is open.
      await this.#write(sink, HEARTBEAT, signal);
      while (!signal.aborted && !log.isReset) {
        const progress = await this.#sendCommits(position, sink, signal);
        if (progress === undefined) return;
        position = progress.position;
        let { wait } = progress;
        if (progress.isWritten || clock.monotonic() - lastWrittenMs >= HEARTBEAT_MS) {
          if (!progress.isWritten) wait = this.#write(sink, HEARTBEAT, signal);
          lastWrittenMs = clock.monotonic();
        }
        await (wait ?? pause.wait());
      }
    } finally {
      unlisten();
      heartbeat.cancel();
      signal.removeEventListener('abort', onAbort);
    }
  }

  /** The position before the first commit to send. */
  #start(): number {
    const { state, events } = this.#deps;
    const { fromIndex } = this.#options;
    const oldest = oldestPosition(state);
    if (fromIndex <= state.index) return Math.max(oldest, fromIndex - 1);
    const newest = state.commitsAfter(oldest)?.findLast((commit) => events.of(commit).length > 0);
    return newest === undefined ? state.index : newest.index - 1;
  }

  /** Sends commits after a position until the reader is behind; `undefined` if the log no longer has them. */
  async #sendCommits(position: number, sink: ByteSink, signal: AbortSignal): Promise<Progress | undefined> {
    const commits = this.#deps.state.commitsAfter(position);
    if (commits === undefined) return undefined;
    let progress: Progress = { position, isWritten: false, wait: undefined };
    const turns = new TimeSlicer(this.#deps.clock);
    for (const commit of commits) {
      if (turns.isOver) await turns.next();
      const events = await this.#visible(this.#deps.events.of(commit));
      if (signal.aborted) break;
      progress = { ...progress, position: commit.index };
      if (events.length === 0) continue;
      const wait = this.#write(sink, `${encodeJson({ Events: events, Index: commit.index })}\n`, signal);
      progress = { ...progress, isWritten: true, wait };
      // Releases the remaining commits while waiting for the reader; they are read from the log again afterwards.
      if (wait !== undefined) break;
    }
    return progress;
  }

  /** The selected events that the caller may still read. */
  async #visible(events: readonly StateEvent<string>[]): Promise<readonly StateEvent<string>[]> {
    const { filter, namespace } = this.#options;
    const wanted = events.filter((event) => filter.matches(event, namespace));
    const { mayRead, mayList = async () => false } = this.#deps;
    const readable = new Map<string, boolean>([['', true]]);
    const visible: StateEvent<string>[] = [];
    for (const event of wanted) {
      const { Topic, Namespace: namespace, Key: path } = event;
      if (Topic === 'Variable') {
        if (await mayList({ namespace, path })) visible.push(event);
        continue;
      }
      const isReadable = readable.get(namespace) ?? (await mayRead(namespace));
      readable.set(namespace, isReadable);
      if (isReadable) visible.push(event);
    }
    return visible;
  }

  /** @returns what to wait for before the next write; rejects with READER_STALLED */
  #write(sink: ByteSink, line: string, signal: AbortSignal): Promise<void> | undefined {
    if (sink.write(Buffer.from(line)) || signal.aborted) return undefined;
    return new Promise<void>((resolve, reject) => {
      const settle = (how: () => void): void => {
        stalled.cancel();
        signal.removeEventListener('abort', onAbort);
        how();
      };
      const onAbort = (): void => settle(resolve);
      const stalled = this.#deps.clock.setTimer(MAX_STALL_MS, () =>
        settle(() => reject(regionError('READER_STALLED', MAX_STALL_MS / 1_000))),
      );
      signal.addEventListener('abort', onAbort, { once: true });
      sink.onDrain(() => settle(resolve));
    });
  }
}

/** The earliest position after which the log is complete. */
export function oldestPosition(state: Pick<StateStore, 'index' | 'commitsAfter'>): number {
  let [missing, complete] = [-1, state.index];
  while (complete - missing > 1) {
    const middle = Math.floor((missing + complete) / 2);
    if (state.commitsAfter(middle) === undefined) missing = middle;
    else complete = middle;
  }
  return complete;
}
