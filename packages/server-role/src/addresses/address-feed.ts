import { ADDRESSES_WAIT_MS } from '@steppe/agent-core/internal';
import type { AddressChanges } from '@steppe/domain/internal';
import { readServedNamespaces } from '@steppe/region/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { onAbort, WakeableSleep } from '@steppe/runtime/internal';
import { JOBS, type Commit, type StateStore } from '@steppe/state';
import { randomUUID } from 'node:crypto';
import type { RegionAddresses } from './region-addresses.js';

interface AddressFeedDeps {
  readonly addresses: Pick<RegionAddresses, 'list' | 'has' | 'onDidChange'>;
  readonly state: Pick<StateStore, 'catchUp' | 'snapshot' | 'onDidCommit'>;
  readonly clock: Clock;
}

/** A node that follows the list through this server. */
interface Follower {
  /** The number of changes that the node has applied. */
  readonly confirmed: number;
  /**
   * The time by which the node should ask again, in monotonic milliseconds. It is infinite while a query of the node is
   * blocked.
   */
  untilMs: number;
}

/** How long a new node waits for the others to admit it. */
export const ADMISSION_WAIT_MS = 3_000;
/** The number of changes that are kept. A node that is further behind gets the whole list. */
const MAX_LOG = 1_024;
/** Changes within this time share one reply, so that a node that keeps changing its addresses costs the others little. */
const BATCH_MS = 250;
const CHECK_MS = 25;

/**
 * Sends nodes the changes to the region's addresses and to the namespaces of the ingress, and tracks which nodes have
 * applied them.
 */
export class AddressFeed {
  readonly #deps: AddressFeedDeps;
  /**
   * Identifies this process in versions, because each server counts changes separately, and starts again after a
   * restart.
   */
  readonly #origin = randomUUID();
  readonly #log: (readonly string[])[] = [];
  readonly #followers = new Map<string, Follower>();
  readonly #held = new Set<WakeableSleep>();
  #count = 0;
  #isListening = false;
  #served: readonly string[] = [];

  constructor(deps: AddressFeedDeps) {
    this.#deps = deps;
  }

  /** Blocks while `version` is current. @throws STATE_ENGINE_UNAVAILABLE */
  async read(name: string, version: string, signal: AbortSignal): Promise<AddressChanges> {
    const { addresses, state } = this.#deps;
    if (!this.#isListening) {
      addresses.onDidChange((changed) => this.#append(changed));
      state.onDidCommit((commit) => this.#readServed(commit));
      this.#readServed(undefined);
    }
    this.#isListening = true;
    const [origin, count] = version.split('/');
    const confirmed = origin === this.#origin ? Number(count) : -1;
    const follower = { confirmed, untilMs: Number.POSITIVE_INFINITY };
    this.#followers.set(name, follower);
    try {
      // A lagging server catches up first, because its list would shut out machines that the node already admits.
      if (confirmed < 0) await state.catchUp();
      else if (confirmed === this.#count) await this.#waitForChange(signal);
    } finally {
      follower.untilMs = this.#deps.clock.monotonic() + (signal.aborted ? 0 : ADMISSION_WAIT_MS);
    }
    return this.#changesAfter(confirmed);
  }

  /** Resolves when all followers have applied the current list, or have timed out. Never rejects. */
  async settled(): Promise<void> {
    const { clock } = this.#deps;
    const [count, deadlineMs] = [this.#count, clock.monotonic() + ADMISSION_WAIT_MS];
    while (clock.monotonic() < deadlineMs && this.#isAnyBehind(count)) await sleep(clock, CHECK_MS);
  }

  #isAnyBehind(count: number): boolean {
    const nowMs = this.#deps.clock.monotonic();
    for (const [name, { confirmed, untilMs }] of this.#followers) {
      if (untilMs <= nowMs) this.#followers.delete(name);
      else if (confirmed < count) return true;
    }
    return false;
  }

  #readServed(commit: Commit | undefined): void {
    if (commit?.mutations.some(({ table }) => table === JOBS.name) === false) return;
    const before = this.#served;
    this.#served = readServedNamespaces(this.#deps.state.snapshot());
    if (this.#served.join() !== before.join()) this.#append([]);
  }

  #append(changed: readonly string[]): void {
    this.#count += 1;
    if (this.#log.push(changed) > MAX_LOG) this.#log.shift();
    for (const query of this.#held) query.wake();
  }

  async #waitForChange(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const earliestMs = clock.monotonic() + BATCH_MS;
    const query = new WakeableSleep({ clock });
    const unlisten = onAbort(signal, () => query.wake());
    this.#held.add(query);
    await query.wait(ADDRESSES_WAIT_MS);
    this.#held.delete(query);
    unlisten();
    if (!signal.aborted && clock.monotonic() < earliestMs) await sleep(clock, earliestMs - clock.monotonic());
  }

  #changesAfter(confirmed: number): AddressChanges {
    const { addresses } = this.#deps;
    const version = `${this.#origin}/${this.#count}`;
    const served = this.#served;
    const missed = this.#count - confirmed;
    const isLogged = confirmed >= 0 && missed >= 0 && missed <= this.#log.length;
    if (!isLogged) return { version, served, isWhole: true, added: addresses.list(), removed: [] };
    const changed = [...new Set(this.#log.slice(this.#log.length - missed).flat())];
    return {
      version,
      served,
      isWhole: false,
      added: changed.filter((address) => addresses.has(address)),
      removed: changed.filter((address) => !addresses.has(address)),
    };
  }
}
