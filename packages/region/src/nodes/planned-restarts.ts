import type { Node } from '@steppe/domain';
import { RESTART_NOTICE, type RestartLoss } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey } from '@steppe/state/internal';

/** Longer than systemd and `steppe upgrade` together wait for an agent to stop, start and register. */
export const RESTART_WAIT_MS = 300_000;
/** An agent that still sends heartbeats this long after the announcement is not being stopped. */
const STOP_MS = 60_000;

/** Times are monotonic milliseconds. */
interface Wait {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Whether a heartbeat has come since it began. */
  readonly isHeard: boolean;
}

/** The nodes whose agents are restarting, and for which this leader waits longer than for a heartbeat. */
export class PlannedRestarts {
  readonly #clock: Clock;
  readonly #waits = new Map<string, Wait>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A second wait needs a heartbeat first, so that announcements alone keep no node up. @returns whether one has begun */
  begin(nodeId: string, waitMs = RESTART_WAIT_MS): boolean {
    if (this.#waits.get(nodeId)?.isHeard === false) return false;
    const sinceMs = this.#clock.monotonic();
    this.#waits.set(nodeId, { sinceMs, untilMs: sinceMs + waitMs, isHeard: false });
    return true;
  }

  /** Notes a heartbeat. The agent that is about to be stopped may still send some. */
  hear(nodeId: string): void {
    const wait = this.#waits.get(nodeId);
    if (wait === undefined) return;
    if (this.#clock.monotonic() - wait.sinceMs > STOP_MS) this.end(nodeId);
    else this.#waits.set(nodeId, { ...wait, isHeard: true });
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
    return this.leftMs(nodeId) > 0 ? `${others && `${others}; `}${RESTART_NOTICE}` : others;
  }
}

export const hasRestartNotice = ({ statusDescription }: Node): boolean =>
  statusDescription.split('; ').includes(RESTART_NOTICE);

export const withoutRestartNotice = (description: string): string =>
  description
    .split('; ')
    .filter((part) => part !== RESTART_NOTICE)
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
