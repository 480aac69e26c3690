import type { Node } from '@steppe/domain';
import { RESTART_NOTICE, type RestartLoss } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey } from '@steppe/state/internal';

/**
 * How long the leader waits for a restart. It exceeds the time that systemd and `steppe upgrade` together allow an
 * agent to stop, start and register.
 */
export const RESTART_WAIT_MS = 300_000;
/** An agent that still sends heartbeats this long after the announcement is not being stopped. */
const STOP_MS = 60_000;
/** A pause begins at once, so a heartbeat that comes this long after its announcement shows that it is over. */
const PAUSE_START_MS = 10_000;
export const PAUSE_NOTICE = 'Its agent pauses for a heap snapshot';

const isNotice = (part: string): boolean => part === RESTART_NOTICE || part === PAUSE_NOTICE;

/** Times are monotonic milliseconds. */
interface Wait {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Whether a heartbeat has arrived since the wait began. */
  readonly hasHeartbeat: boolean;
  readonly notice: string;
}

/** The nodes whose agents restart or pause, and for which this leader waits longer than for a heartbeat. */
export class PlannedRestarts {
  readonly #clock: Clock;
  readonly #waits = new Map<string, Wait>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Begins a wait. A second wait needs a heartbeat first, so that announcements alone cannot keep a node up.
   * @returns whether a new wait has begun
   */
  begin(nodeId: string, notice: string, waitMs = RESTART_WAIT_MS): boolean {
    const wait = this.#waits.get(nodeId);
    if (wait?.hasHeartbeat === false) {
      this.#waits.set(nodeId, { ...wait, notice });
      return false;
    }
    const sinceMs = this.#clock.monotonic();
    this.#waits.set(nodeId, { sinceMs, untilMs: sinceMs + waitMs, hasHeartbeat: false, notice });
    return true;
  }

  /**
   * Records a heartbeat. An early one does not end the wait, because an agent that is about to stop may still send
   * some.
   */
  recordHeartbeat(nodeId: string): void {
    const wait = this.#waits.get(nodeId);
    if (wait === undefined) return;
    const startMs = wait.notice === PAUSE_NOTICE ? PAUSE_START_MS : STOP_MS;
    if (this.#clock.monotonic() - wait.sinceMs > startMs) this.end(nodeId);
    else this.#waits.set(nodeId, { ...wait, hasHeartbeat: true });
  }

  end(nodeId: string): void {
    this.#waits.delete(nodeId);
  }

  clear(): void {
    this.#waits.clear();
  }

  leftMs(nodeId: string): number {
    const wait = this.#waits.get(nodeId);
    return wait === undefined ? 0 : Math.max(0, Math.floor(wait.untilMs - this.#clock.monotonic()));
  }

  /** Adds the notice to a node's status description, or removes it. */
  describe(nodeId: string, description: string): string {
    const others = withoutRestartNotice(description);
    return this.leftMs(nodeId) > 0 ? `${others && `${others}; `}${this.#waits.get(nodeId)?.notice}` : others;
  }
}

export const restartNoticeOf = ({ statusDescription }: Node): string | undefined =>
  statusDescription.split('; ').find(isNotice);

export const withoutRestartNotice = (description: string): string =>
  description
    .split('; ')
    .filter((part) => !isNotice(part))
    .join('; ');

/** The jobs whose allocations were stopped or replaced, if the node has missed its heartbeats since the index. */
export function restartLosses(reader: StateReader, node: Node, sinceIndex: number): readonly RestartLoss[] {
  if ((node.lastMissedHeartbeatIndex ?? 0) <= sinceIndex) return [];
  const lost = [...reader.find(ALLOCATIONS, 'node', node.id)].filter(
    ({ allocModifyIndex, desiredStatus, nextAllocation }) =>
      allocModifyIndex > sinceIndex && (desiredStatus !== 'run' || nextAllocation !== ''),
  );
  const jobs = new Map(lost.map(({ namespace, jobId }) => [jobKey({ namespace, id: jobId }), { namespace, jobId }]));
  return [...jobs.values()];
}
