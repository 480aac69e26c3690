import type { Clock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import type { LogRequests } from './log-requests.js';
import type { LogSource } from './log-sources.js';

/** A node that has refused to stream changes, as Nomad's always do, is not asked again for this long. */
const REFUSED_MS = 60_000;
/** A stream that keeps breaking is opened at most once in this time. */
const REOPEN_MS = 1_000;

type Requests = Pick<LogRequests, 'canStream' | 'streamChanges'>;

interface NodeChanges {
  readonly listeners: Map<string, () => void>;
  /** The logs that the current stream has named, and whose changes it therefore reports. */
  readonly reported: Set<string>;
  stream?: AbortScope;
  nextAttemptMs: number;
}

const nameOf = ({ query: { id, task, type } }: LogSource): string => `${id}/${task}.${type}`;
const streamOf = ({ nodeId, jobId }: LogSource): string => `${nodeId} ${jobId}`;

/** Learns from one stream for each node and job which logs have changed, so that silent logs need no requests. */
export class LogChanges {
  readonly #requests: Requests;
  readonly #clock: Clock;
  readonly #nodes = new Map<string, NodeChanges>();

  constructor(requests: Requests, clock: Clock) {
    this.#requests = requests;
    this.#clock = clock;
  }

  /** Opens the node's stream if it can. @param onChange - is also called when the reports begin and when they end */
  listen(source: LogSource, onChange: () => void): void {
    const node: NodeChanges = this.#nodes.get(streamOf(source)) ?? {
      listeners: new Map(),
      reported: new Set(),
      nextAttemptMs: 0,
    };
    this.#nodes.set(streamOf(source), node);
    const name = nameOf(source);
    // A change may have been reported between the caller's last read and this call.
    if (!node.listeners.has(name) && node.reported.has(name)) onChange();
    node.listeners.set(name, onChange);
    if (this.#requests.canStream && this.#clock.monotonic() >= node.nextAttemptMs) void this.#follow(node, source);
  }

  /** Closes the node's stream if this was its last log. */
  forget(source: LogSource): void {
    const node = this.#nodes.get(streamOf(source));
    node?.listeners.delete(nameOf(source));
    if (node?.listeners.size !== 0) return;
    node.stream?.abort();
    this.#nodes.delete(streamOf(source));
  }

  isReported(source: LogSource): boolean {
    return this.#nodes.get(streamOf(source))?.reported.has(nameOf(source)) === true;
  }

  async #follow(node: NodeChanges, { query: { id, namespace } }: LogSource): Promise<void> {
    const { listeners, reported } = node;
    const openedAtMs = this.#clock.monotonic();
    node.nextAttemptMs = Infinity;
    node.stream = new AbortScope({ signals: [] });
    try {
      for await (const { file } of this.#requests.streamChanges({ id, namespace }, node.stream)) {
        if (file === undefined) continue;
        reported.add(file);
        listeners.get(file)?.();
      }
    } catch {
      // The logs are now read one by one, and those requests show any lasting error.
    }
    const names = [...reported];
    reported.clear();
    node.nextAttemptMs = openedAtMs + (names.length > 0 ? REOPEN_MS : REFUSED_MS);
    for (const name of names) listeners.get(name)?.();
  }
}
