import type { Clock } from '@steppe/runtime';
import { createHash } from 'node:crypto';
import type { MemberTable } from './member-table.js';

/** An entry is `restarts × RESTART + run`. */
const RESTART = 2 ** 32;
/** A forged count must not take an entry beyond the integers of the wire format. */
const MAX_RESTARTS = 2 ** 20;

const restartsOf = (entry = 0): number => Math.floor(entry / RESTART);

export interface MemberRunsDeps {
  readonly table: MemberTable;
  readonly clock: Clock;
  /** Called when another member has restarted without leaving. */
  readonly onRestart: () => void;
  /** Called once, when this member learns that it has restarted without leaving. */
  readonly onOwnRestart: () => void;
}

/**
 * Finds the members that have crashed and returned under their name, which the failure detector misses if they are
 * quick. Push/pulls spread the run of each member, and a member that finds another run under its name counts a restart.
 */
export class MemberRuns {
  /** Identifies this member from its start to its stop. */
  readonly own: number;
  readonly #name: string;
  readonly #deps: MemberRunsDeps;
  readonly #entries = new Map<string, number>();

  constructor(name: string, deps: MemberRunsDeps) {
    this.#name = name;
    this.#deps = deps;
    const hash = createHash('sha256').update(`${deps.clock.now()} ${deps.clock.monotonic()} ${name}`).digest();
    // The highest bit keeps a run apart from `UNKNOWN_RUN` and `FOREIGN_RUN`.
    this.own = (hash.readUInt32BE() | (1 << 31)) >>> 0;
    this.#entries.set(name, this.own);
  }

  get entries(): ReadonlyMap<string, number> {
    return this.#entries;
  }

  /** Forgets a member that has left or was reaped, so that its return is no restart. */
  forget(name: string): void {
    if (name !== this.#name) this.#entries.delete(name);
  }

  merge(entries: ReadonlyMap<string, number>): void {
    const { table, onRestart, onOwnRestart } = this.#deps;
    const isNewcomer = this.#entries.size === 1;
    for (const [name, entry] of entries) {
      const known = this.#entries.get(name);
      const gained = restartsOf(entry) - restartsOf(known);
      if (entry === known || gained < 0 || restartsOf(entry) >= MAX_RESTARTS) continue;
      if (name === this.#name) {
        this.#entries.set(name, (restartsOf(entry) + 1) * RESTART + this.own);
        // Two live members with one name would otherwise answer each other without a pause.
        if (known === this.own) onOwnRestart();
      } else if ((known === undefined || gained > 0) && (table.get(name)?.member.status ?? 'left') !== 'left') {
        this.#entries.set(name, entry);
        if (gained > 0 && !isNewcomer) onRestart();
      }
    }
  }
}
