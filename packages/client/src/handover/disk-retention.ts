import { hasStickyDisk, type DiskDemand } from '@steppe/domain/internal';
import type { Clock, Logger, Timer } from '@steppe/runtime';
import { CoalescingRunner, peerTimers, withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { DiskServers } from '../servers/disk-link.js';
import type { LocalAllocation } from './local-allocation.js';

export interface DiskRetentionDeps {
  readonly local: (id: string) => LocalAllocation | undefined;
  readonly servers: DiskServers;
  /** Called when allocations have become eligible for garbage collection. */
  readonly onRelease: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Retained {
  readonly allocation: LocalAllocation;
  /** When the servers last confirmed that the disk is needed, on the monotonic clock. */
  confirmedMs: number;
  demand: DiskDemand;
}

const CHECK_INTERVAL_MS = 10_000;
const ANSWER_MS = 5_000;
/** A node without servers must still be able to free its disk. */
const UNCONFIRMED_MS = 3_600_000;

/** Exempts terminal allocations from garbage collection until the servers say that no replacement needs their disks. */
export class DiskRetention {
  readonly #deps: DiskRetentionDeps;
  readonly #retained = new Map<string, Retained>();
  readonly #seen = new WeakSet<LocalAllocation>();
  readonly #checks = new CoalescingRunner(() => this.#check());
  readonly #stopping = new AbortController();
  #timer: Timer | undefined;

  constructor(deps: DiskRetentionDeps) {
    this.#deps = deps;
  }

  /** Whether another node has yet to fetch one of the disks. */
  get isAwaited(): boolean {
    return [...this.#retained.values()].some(({ demand }) => demand === 'fetch');
  }

  /** Allocations whose disks are kept for a replacement that has no node yet. */
  get reserved(): readonly string[] {
    const isUnplaced = ({ allocation, demand }: Retained): boolean =>
      demand === 'reserved' && allocation.assigned.allocation.nextAllocation === '';
    return [...this.#retained].filter(([, retained]) => isUnplaced(retained)).map(([id]) => id);
  }

  /** Called when an allocation has ended. Further calls have no effect. */
  add(ended: LocalAllocation): void {
    if (this.#seen.has(ended)) return;
    this.#seen.add(ended);
    const { id, group } = ended;
    const { allocation } = ended.assigned;
    // The replacement's job version may be the first with a sticky disk.
    if (!hasStickyDisk(group) && allocation.nextAllocation === '') return;
    const confirmedMs = this.#deps.clock.monotonic();
    this.#retained.set(id, { allocation: ended, confirmedMs, demand: 'reserved' });
    void this.refresh();
  }

  has(id: string): boolean {
    return this.#retained.has(id);
  }

  /** Asks the servers now. Never rejects. */
  refresh(): Promise<void> {
    return this.#checks.request();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#stopping.abort(new Error('the client is stopping'));
  }

  async #check(): Promise<void> {
    this.#timer?.cancel();
    for (const [id, { allocation }] of this.#retained)
      if (this.#deps.local(id) !== allocation) this.#retained.delete(id);
    const asked = [...this.#retained];
    if (asked.length === 0 || this.#stopping.signal.aborted) return;
    const demands = await this.#ask(asked);
    this.#apply(asked, demands);
  }

  #apply(asked: readonly [string, Retained][], demands: Readonly<Record<string, DiskDemand>> | undefined): void {
    if (this.#stopping.signal.aborted) return;
    const { clock, onRelease } = this.#deps;
    const nowMs = clock.monotonic();
    for (const [id, retained] of asked) {
      const demand = demands?.[id];
      if (demand !== undefined) Object.assign(retained, { demand, confirmedMs: nowMs });
      else if (demands !== undefined || nowMs - retained.confirmedMs >= UNCONFIRMED_MS) this.#retained.delete(id);
    }
    if (this.#retained.size > 0) this.#timer = clock.setTimer(CHECK_INTERVAL_MS, () => void this.refresh());
    if (asked.some(([id]) => !this.#retained.has(id))) onRelease();
  }

  /** @returns `undefined` without a response */
  async #ask(asked: readonly [string, Retained][]): Promise<Readonly<Record<string, DiskDemand>> | undefined> {
    const { servers, clock, logger } = this.#deps;
    const reason = (): Error => new Error('the servers did not respond');
    const ids = asked.map(([id]) => id);
    try {
      return await withDeadline(
        { clock: peerTimers(clock), timeoutMs: ANSWER_MS, reason, signals: [this.#stopping.signal] },
        (signal) => servers.demands(ids, signal),
      );
    } catch (error) {
      logger.debug('failed to query which ephemeral disks are still needed', { error: errorMessage(error) });
      return undefined;
    }
  }
}
