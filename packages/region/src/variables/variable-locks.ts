import type { Variable, VariableKey } from '@steppe/domain';
import type { VariableItems, VariableLock, VariableMetadata } from '@steppe/domain/internal';
import type { Clock, Logger, Phase, Random, Startable, Timer } from '@steppe/runtime';
import { ListeningTime, onBeat } from '@steppe/runtime/internal';
import type { Leadership, StateStore } from '@steppe/state';
import { variableKey, VARIABLES, type VariableRow } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { regionError } from '../errors.js';
import { requireReadable } from '../unreadable/unreadable-rows.js';
import { changeVariable, variableMetadata, type VariableOutcome } from './change-variable.js';

export interface VariableLocksDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** A variable to be locked. */
export interface LockRequest extends VariableKey {
  /** An empty ID is generated here, and a duration of 0 selects the default. */
  readonly lock: VariableLock;
  /** Replace the variable's items, unless empty. */
  readonly items: VariableItems;
}

/** When a lock was last renewed. */
interface Renewal {
  readonly lockId: string;
  /** Milliseconds of listening time. */
  readonly atMs: number;
  /** The leader's term. Other leaders may have renewed the lock since an earlier one. */
  readonly term: number;
}

const DEFAULT_MS = 15_000;
const MIN_TTL_MS = 10_000;
const MAX_TTL_MS = 86_400_000;
const CHECK_MS = 1_000;

/**
 * Variable locks, which expire if they are not renewed for two TTLs. The locks are in the state, but renewals are only
 * in the leader's memory, so a new leader gives every lock two more TTLs.
 */
export class VariableLocks implements Startable {
  readonly name = 'variable-locks';
  readonly phase: Phase = 'work';
  readonly #deps: VariableLocksDeps;
  readonly #renewals = new Map<string, Renewal>();
  /** Holders cannot renew their locks while the leader is stalled. */
  readonly #time: ListeningTime;
  #ticker: Timer | undefined;
  #unlisten: (() => void) | undefined;

  constructor(deps: VariableLocksDeps) {
    this.#deps = deps;
    this.#time = new ListeningTime(deps.clock, CHECK_MS);
  }

  async start(): Promise<void> {
    const { clock, leadership } = this.#deps;
    this.#time.tick();
    this.#ticker = onBeat(clock, CHECK_MS, () => this.#check());
    this.#unlisten = leadership.onDidChange(() => this.#renewals.clear());
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.#unlisten?.();
  }

  /**
   * Locks a variable, and creates it if it does not exist.
   * @throws VARIABLE_REFUSED, SIGNING_KEY_MISSING, and what a transaction throws
   */
  async acquire({ lock: given, items, ...variable }: LockRequest): Promise<VariableOutcome<Variable>> {
    const { clock, random } = this.#deps;
    const lock = {
      id: given.id || random.uuid(),
      ttlMs: given.ttlMs || DEFAULT_MS,
      delayMs: given.delayMs || DEFAULT_MS,
    };
    if (lock.ttlMs < 0 || lock.delayMs < 0) throw refused('Lock delay and TTL must be positive');
    if (lock.ttlMs < MIN_TTL_MS || lock.ttlMs > MAX_TTL_MS) {
      throw refused('TTL must be between 10 seconds and 24 hours');
    }
    const outcome = await changeVariable(this.#deps, variable, (current, reader) => {
      // It may be locked.
      requireReadable(reader, VARIABLES, variableKey(variable));
      const holder = current?.lock?.id ?? lock.id;
      if (holder !== lock.id || clock.now() < (current?.delayedUntilMs ?? 0)) return { kind: 'locked' };
      // Before the commit, because the next transaction may be the expiry of the holder's previous lease.
      this.#renew(variableKey(variable), lock.id);
      return { items: Object.keys(items).length === 0 ? undefined : items, lock };
    });
    if (outcome.kind === 'done') this.#renew(variableKey(variable), lock.id);
    return outcome;
  }

  /**
   * Renews a lock for another two TTLs.
   * @throws NO_LEADER, VARIABLE_REFUSED, VARIABLE_MISSING, VARIABLE_NOT_LOCKED, VARIABLE_LOCKED
   */
  renew(variable: VariableKey, lockId: string): VariableMetadata {
    const { state, leadership } = this.#deps;
    if (!leadership.isLeader) throw regionError('NO_LEADER');
    const key = variableKey(variable);
    const row = state.snapshot().get(VARIABLES, key);
    if (requireLock(row, lockId).id !== lockId) throw regionError('VARIABLE_LOCKED');
    // The lock's expiry may already be in flight, and this renewal would not stop it.
    if (this.#hasExpired(row as VariableRow)) throw regionError('VARIABLE_NOT_LOCKED');
    this.#renew(key, lockId);
    return variableMetadata(row as VariableRow);
  }

  /**
   * Releases a lock. The variable can be locked again immediately.
   * @throws VARIABLE_REFUSED, VARIABLE_MISSING, VARIABLE_NOT_LOCKED, and what a transaction throws
   */
  release(variable: VariableKey, lockId: string): Promise<VariableOutcome<Variable>> {
    return changeVariable(this.#deps, variable, (current) =>
      requireLock(current, lockId).id === lockId ? { items: undefined, lock: undefined } : { kind: 'locked' },
    );
  }

  #renew(key: string, lockId: string): void {
    this.#renewals.set(key, { lockId, atMs: this.#time.now(), term: this.#deps.leadership.term });
  }

  #check(): void {
    const { state, leadership } = this.#deps;
    this.#time.tick();
    if (!leadership.isLeader) return;
    const locked = [...state.snapshot().find(VARIABLES, 'locked', 'true')];
    const keys = new Set(locked.map(variableKey));
    for (const key of this.#renewals.keys()) if (!keys.has(key)) this.#renewals.delete(key);
    for (const row of locked) if (this.#hasExpired(row)) void this.#expire(row);
  }

  /** Whether a lock has not been renewed in time. A lock seen for the first time counts as just renewed. */
  #hasExpired(row: VariableRow): boolean {
    const { id = '', ttlMs = 0 } = row.lock ?? {};
    const key = variableKey(row);
    const renewal = this.#renewals.get(key);
    const { term } = this.#deps.leadership;
    if (renewal?.lockId === id && renewal.term === term) return this.#time.now() - renewal.atMs >= 2 * ttlMs;
    this.#renew(key, id);
    return false;
  }

  async #expire(row: VariableRow): Promise<void> {
    const { logger } = this.#deps;
    const { namespace, path, lock } = row;
    try {
      await changeVariable(this.#deps, { namespace, path }, (current) => {
        // The holder may have renewed or released it in the meantime.
        if (current?.lock?.id !== lock?.id || !this.#hasExpired(row)) return { kind: 'locked' };
        return { items: undefined, lock: undefined, delayMs: lock?.delayMs ?? 0 };
      });
    } catch (error) {
      logger.warn('failed to expire lock', { namespace, path, error: errorMessage(error) });
    }
  }
}

/** The lock of a variable. @throws VARIABLE_REFUSED, VARIABLE_MISSING, VARIABLE_NOT_LOCKED */
function requireLock(row: VariableRow | undefined, lockId: string): VariableLock {
  if (lockId === '') throw refused('missing lock ID');
  if (row === undefined) throw regionError('VARIABLE_MISSING');
  if (row.lock === undefined) throw regionError('VARIABLE_NOT_LOCKED');
  return row.lock;
}

const refused = (reason: string) => regionError('VARIABLE_REFUSED', reason);
