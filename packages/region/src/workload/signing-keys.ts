import type { Allocation } from '@steppe/domain';
import { identitiesOf, isClientTerminal } from '@steppe/domain/internal';
import { CLOCK_LEEWAY_MS } from '@steppe/region-client/internal';
import { TimeSlicer, type Clock, type Logger, type Phase, type Random, type Startable } from '@steppe/runtime';
import { abortable, ClockWatch, Duty } from '@steppe/runtime/internal';
import type { Indexed, Leadership, SigningKey, StateReader, StateStore, StateTransaction } from '@steppe/state';
import { ALLOCATIONS, SIGNING_KEYS, VARIABLES } from '@steppe/state/internal';
import { errorMessage, Secret } from '@steppe/values';
import { exportJWK, exportPKCS8, generateKeyPair } from 'jose';
import { encryptsMethods, rekeyMethods } from '../auth-methods/method-secrets.js';
import { encryptsVolumes, rekeyVolumes } from '../csi/rekey.js';
import { regionError } from '../errors.js';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { unreadableIn } from '../unreadable/unreadable-rows.js';
import { rekeyVariables } from '../variables/rekey.js';
import { activeKey } from './active-key.js';

/**
 * Tolerated clock skew between servers, milliseconds: extends the validity of tokens in both directions, as in
 * Nomad.
 */

export interface SigningKeysOptions {
  /** `server.root_key_rotation_threshold`, milliseconds: how long a key is used for signing. */
  readonly rotationThresholdMs: number;
  /** `server.root_key_gc_threshold`, milliseconds: the minimum time that a key is kept after that. */
  readonly gcThresholdMs: number;
  /** `server.root_key_gc_interval`, milliseconds. */
  readonly intervalMs: number;
}

export interface SigningKeysDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface RotationOptions {
  /** Rekeys all variables in the background after the rotation; default false. */
  readonly full?: boolean;
  /** Unix milliseconds. Until then the key is prepublished, so that third parties can fetch it in time; default: none. */
  readonly publishTimeMs?: number | undefined;
}

/** Supported by all third parties that verify the tokens. */
const ALGORITHM = 'RS256';

/**
 * Creates and rotates the root keys, which sign workload identities and encrypt variables. Deletes old keys once all
 * tokens they may have signed are invalid and nothing is encrypted with them. Runs on the leader.
 */
export class SigningKeys implements Startable {
  readonly name = 'signing-keys';
  readonly phase: Phase = 'work';
  readonly #options: SigningKeysOptions;
  readonly #deps: SigningKeysDeps;
  readonly #watch: ClockWatch;
  #isStopped = false;
  #isRekeying = false;
  readonly #duty: Duty;
  #unlisten: (() => void) | undefined;

  constructor(options: SigningKeysOptions, deps: SigningKeysDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
    this.#duty = new Duty(
      {
        task: 'maintain the root keys',
        fault: 'root keys cannot be rotated or collected',
        intervalMs: options.intervalMs,
        whileLeading: deps.leadership,
        round: (signal) => this.#check(signal),
      },
      deps,
    );
  }

  async start(): Promise<void> {
    // A restored state may have no key.
    this.#unlisten = this.#deps.state.onDidCommit((commit) => void (commit === undefined && this.#duty.wake()));
    this.#duty.start();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#unlisten?.();
    return this.#duty.stop();
  }

  /**
   * Creates a new key. Tokens signed with old keys stay valid, and variables stay readable.
   * @throws ROOT_KEY_REFUSED, and what a transaction throws
   */
  async rotate({ full = false, publishTimeMs }: RotationOptions = {}): Promise<Indexed<SigningKey>> {
    if (full && publishTimeMs !== undefined) {
      throw regionError('ROOT_KEY_REFUSED', 'keyring cannot be prepublished and full rotated at the same time');
    }
    const { state, clock, random, logger } = this.#deps;
    const { publicKey, privateKey } = await generateKeyPair(ALGORITHM, { extractable: true });
    const id = random.uuid();
    const row = {
      id,
      ...(publishTimeMs === undefined
        ? { state: 'active' as const }
        : { state: 'prepublished' as const, publishTimeMs }),
      algorithm: ALGORITHM,
      publicKey: (await exportJWK(publicKey)) as Readonly<Record<string, string>>,
      privateKey: new Secret(await exportPKCS8(privateKey)),
      createTimeMs: clock.now(),
      retiredAtMs: 0,
    };
    const { index } = await state.transact((tx) => {
      if (publishTimeMs === undefined) retireKeys(tx, { full, nowMs: clock.now() });
      tx.put(SIGNING_KEYS, row);
    });
    logger.info(publishTimeMs === undefined ? 'root key rotated' : 'root key prepublished', { key_id: id });
    if (full) void this.#rekey();
    return { index, value: { ...row, createIndex: index, modifyIndex: index } };
  }

  /**
   * Deletes an old key.
   * @param options - `force`: even if running tasks have tokens that it signed
   * @throws ROOT_KEY_NOT_FOUND, ROOT_KEY_REFUSED, and what a transaction throws
   */
  remove(id: string, { force }: { readonly force: boolean }): Promise<Indexed<void>> {
    return this.#deps.state.transact((tx) => {
      const key = tx.get(SIGNING_KEYS, id);
      if (key === undefined) throw regionError('ROOT_KEY_NOT_FOUND');
      if (key.state === 'active') {
        throw regionError('ROOT_KEY_REFUSED', 'active root key cannot be deleted - call rotate first');
      }
      const hasTokens = !force && this.#hasTokens(tx, key);
      if (hasTokens || encryptsData(tx, key)) {
        throw regionError('ROOT_KEY_REFUSED', 'root key in use, cannot delete');
      }
      tx.delete(SIGNING_KEYS, id);
    });
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { state, clock } = this.#deps;
    await this.#publish();
    const active = activeKey(state.snapshot());
    const sinceMs = active?.publishTimeMs ?? active?.createTimeMs ?? 0;
    // A key that is dated far in the future would otherwise stay in use until then.
    if (active === undefined || Math.abs(clock.now() - sinceMs) >= this.#options.rotationThresholdMs)
      await this.rotate();
    await abortable(this.#rekey(), signal);
    await this.#collect();
  }

  /** Activates the first prepublished key that is due. */
  async #publish(): Promise<void> {
    const { state, clock, logger } = this.#deps;
    const nowMs = clock.now();
    const [due] = [...state.snapshot().find(SIGNING_KEYS, 'state', 'prepublished')]
      .filter((key) => this.#watch.ageMs(key, key.createTimeMs) >= (key.publishTimeMs ?? 0) - key.createTimeMs)
      .toSorted((a, b) => (a.publishTimeMs ?? 0) - (b.publishTimeMs ?? 0));
    if (due === undefined) return;
    await state.transact((tx) => {
      const key = tx.get(SIGNING_KEYS, due.id);
      if (key?.state !== 'prepublished') return;
      retireKeys(tx, { full: false, nowMs });
      tx.put(SIGNING_KEYS, { ...key, state: 'active', publishTimeMs: Math.min(key.publishTimeMs ?? nowMs, nowMs) });
    });
    logger.info('root key rotated', { key_id: due.id });
  }

  /** Finishes full rotations, including those that another leader began. */
  async #rekey(): Promise<void> {
    if (this.#isRekeying) return;
    this.#isRekeying = true;
    const { state, clock, logger } = this.#deps;
    try {
      for (;;) {
        const [old] = state.snapshot().find(SIGNING_KEYS, 'state', 'rekeying');
        if (old === undefined) return;
        const { id } = old;
        await rekeyVariables(id, { state, clock });
        await rekeyMethods(id, state);
        await rekeyVolumes(id, state);
        await state.transact((tx) => {
          const key = tx.get(SIGNING_KEYS, id);
          if (key !== undefined) tx.put(SIGNING_KEYS, { ...key, state: 'inactive' });
        });
        logger.info('variables encrypted with the new root key', { old_key_id: id });
      }
    } catch (error) {
      if (!this.#isStopped) logger.warn('failed to rekey variables', { error: errorMessage(error) });
    } finally {
      this.#isRekeying = false;
    }
  }

  async #collect(): Promise<void> {
    const { state } = this.#deps;
    const isOld = (key: SigningKey): boolean =>
      key.retiredAtMs > 0 && this.#watch.ageMs(key, key.retiredAtMs) >= this.#options.gcThresholdMs;
    const snapshot = state.snapshot();
    for (const key of snapshot.rows(SIGNING_KEYS).filter(isOld)) {
      if (encryptsData(snapshot, key) || (await this.#hasLateTokens(snapshot, key))) continue;
      await state.transact((tx) => {
        // A restore may have brought back another state of the key.
        const isUnchanged = tx.get(SIGNING_KEYS, key.id)?.retiredAtMs === key.retiredAtMs;
        if (isUnchanged && !encryptsData(tx, key)) tx.delete(SIGNING_KEYS, key.id);
      });
    }
  }

  /** Whether valid tokens may exist that a key signed until it retired. The oldest allocations are the likeliest. */
  #hasTokens(reader: StateReader, key: SigningKey): boolean {
    const signing = { key, ageMs: this.#watch.ageMs(key, key.retiredAtMs) };
    for (const each of reader.ordered(ALLOCATIONS, 'created')) if (mayHaveToken(reader, each, signing)) return true;
    return false;
  }

  /** The same in slices, and including tokens of servers that learned about the new key late. */
  async #hasLateTokens(reader: StateReader, key: SigningKey): Promise<boolean> {
    const { clock } = this.#deps;
    const signing = { key, ageMs: this.#watch.ageMs(key, key.retiredAtMs) - this.#options.gcThresholdMs };
    const turns = new TimeSlicer(clock);
    for (const each of reader.ordered(ALLOCATIONS, 'created')) {
      if (turns.isOver) await turns.next();
      if (mayHaveToken(reader, each, signing)) return true;
    }
    return false;
  }
}

/** Retires the active key. @param options - `full`: marks all old keys for rekeying */
function retireKeys(tx: StateTransaction, { full, nowMs }: { readonly full: boolean; readonly nowMs: number }): void {
  for (const old of tx.rows(SIGNING_KEYS)) {
    if (old.state === 'prepublished' || (old.state !== 'active' && !full)) continue;
    const retiredAtMs = old.state === 'active' ? nowMs : old.retiredAtMs;
    tx.put(SIGNING_KEYS, { ...old, state: full ? 'rekeying' : 'inactive', retiredAtMs });
  }
}

function encryptsData(reader: StateReader, { id }: SigningKey): boolean {
  for (const _ of reader.find(VARIABLES, 'key', id)) return true;
  if (encryptsMethods(reader, id) || encryptsVolumes(reader, id)) return true;
  // An unreadable variable may still be repaired.
  return unreadableIn(reader, VARIABLES).some(({ value }) => value.includes(id));
}

/** Whether an allocation may hold a valid token of a retired key, which last signed `ageMs` ago. */
const mayHaveToken = (
  reader: StateReader,
  allocation: Allocation,
  { key, ageMs }: { readonly key: SigningKey; readonly ageMs: number },
): boolean =>
  // The indexes keep their order if a clock was wrong.
  (allocation.createTimeMs <= key.retiredAtMs || (key.retiredAtMs > 0 && allocation.createIndex <= key.modifyIndex)) &&
  ageMs < tokenLifetimeMs(reader, allocation);

/**
 * How long an allocation's tokens can be valid after signing, milliseconds. Third parties do not know when an
 * allocation has ended, so they accept an expiring token until it expires; other tokens are valid as long as the
 * allocation lives.
 */
function tokenLifetimeMs(reader: StateReader, allocation: Allocation): number {
  const isLive = !isClientTerminal(allocation);
  const groups = jobOfAllocation(reader, allocation)?.taskGroups ?? [];
  const tasks = groups.find(({ name }) => name === allocation.taskGroup)?.tasks ?? [];
  const lives = tasks
    .flatMap(identitiesOf)
    .map(({ ttlMs }) => (ttlMs > 0 ? ttlMs + CLOCK_LEEWAY_MS : isLive ? Number.POSITIVE_INFINITY : 0));
  return Math.max(0, ...lives);
}
