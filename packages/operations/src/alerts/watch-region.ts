import type { ApiClient } from '@steppe/api';
import type { ConnectionOptions } from '@steppe/api/node';
import type { Clock } from '@steppe/runtime';
import { Duty, withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { CHECKS } from '../diagnosis/checks/all-checks.js';
import { Deadline } from '../diagnosis/facts/deadline.js';
import { valueOf } from '../diagnosis/facts/fact.js';
import type { MachineFacts } from '../diagnosis/facts/machine-facts.js';
import { collectRegionFacts } from '../diagnosis/facts/region-facts.js';
import { advance, HOLD_MS, POLL_MS } from './advance.js';
import type { Notice } from './notice.js';
import { blindness, sight, type Look } from './sighting.js';
import { Memory, WatchReader } from './watch-reader.js';
import { decodeEntries, encodeState, type Sighting, type WatchState } from './watch-state.js';

/** Keeps what was told, as a text of at most 48 KiB. A call that rejects is repeated later. */
export interface WatchStore {
  /** `undefined` if nothing was saved yet. */
  load(signal: AbortSignal): Promise<string | undefined>;
  save(text: string, signal: AbortSignal): Promise<void>;
}

export interface WatchOptions {
  readonly connection: ConnectionOptions;
  /** Chooses the agent anew, after a look that has not seen the region. */
  readonly reconnect?: () => Promise<ConnectionOptions>;
  readonly store: WatchStore;
  /** Tries once, and must end in a few seconds. If it rejects, a later notice has what still holds. */
  readonly send: (notice: Notice, signal: AbortSignal) => Promise<void>;
  /** Called once a minute while the watcher sees the region. Tries once. */
  readonly ping?: ((signal: AbortSignal) => Promise<void>) | undefined;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** IDs of checks, as `skippedChecks` returns them. */
  readonly skip: ReadonlySet<string>;
  /** Default: the checks of this machine are left out. */
  readonly inspectMachine?: (deadline: Deadline) => Promise<MachineFacts>;
  /** Gets one line for each failure of `send`, `ping` or the store, whose errors must therefore name no secret. */
  readonly warn: (line: string) => void;
}

const LOOK_MS = 15_000;
/** Three looks, even if a timer is early. */
const PING_MS = 55_000;
const NO_MACHINE: MachineFacts = { program: 'steppe', nodeVersion: '', installations: [], agents: [] };

/** Reports what begins and ends in a region, until the signal aborts. It then resolves. */
export function watchRegion(options: WatchOptions): Promise<void> {
  const { clock, signal } = options;
  const watcher = new Watcher(options);
  const round = async (): Promise<number> => {
    const begunMs = clock.monotonic();
    await watcher.poll();
    return Math.max(POLL_MS / 4, begunMs + POLL_MS - clock.monotonic());
  };
  return new Duty({ task: 'watch the region', round }, { clock }).runUntil(signal);
}

export class Watcher {
  readonly #options: WatchOptions;
  readonly #skipped: ReadonlySet<string>;
  readonly #memory = new Memory();
  #state: WatchState = { entries: [] };
  #isLoaded = false;
  #stored: string | undefined;
  /** The findings of the first look of all, which are told together. */
  #standing: ReadonlySet<string> | undefined;
  #connection: ConnectionOptions;
  #region: string;
  #pingedMs = -Infinity;

  constructor(options: WatchOptions) {
    const { skip, inspectMachine, connection } = options;
    const ofMachine = CHECKS.map(({ id }) => id).filter((id) => id.startsWith('machine.'));
    this.#options = options;
    this.#skipped = new Set([...skip, ...(inspectMachine === undefined ? ofMachine : [])]);
    this.#connection = connection;
    this.#region = connection.region;
  }

  /** Looks once, and tells what is due. Never rejects. */
  async poll(): Promise<void> {
    const { clock, send, ping, store, signal } = this.#options;
    const nowMs = clock.monotonic();
    const sighting = await this.#see(nowMs).catch((error: unknown) => {
      const cause = `Its watcher fails: ${errorMessage(error)}`;
      return { findings: [blindness(cause, 'Remove the cause.')], hides: () => true, isBlind: true };
    });
    if (signal.aborted) return;
    const { state, due } = advance(this.#state, sighting, nowMs);
    this.#state = state;
    if (due !== undefined) {
      const notice = { region: this.#region, ...due.notice };
      if (await this.#attempt('send a notice', () => send(notice, signal))) this.#state = due.delivered;
    }
    const text = encodeState(this.#state);
    // A stop must not keep it from saving what it has just told.
    const save = (): Promise<void> => withDeadline({ clock, timeoutMs: LOOK_MS }, (limit) => store.save(text, limit));
    if (this.#isLoaded && text !== this.#stored && (await this.#attempt('save its state', save))) this.#stored = text;
    if (ping === undefined || sighting.isBlind || nowMs - this.#pingedMs < PING_MS) return;
    if (await this.#attempt('send the ping', () => ping(signal))) this.#pingedMs = nowMs;
  }

  async #see(nowMs: number): Promise<Sighting & { readonly isBlind: boolean }> {
    if (!this.#isLoaded) await this.#load();
    const sighting = sight(await this.#look(nowMs), this.#skipped);
    if (sighting.isBlind) this.#connection = (await this.#options.reconnect?.()) ?? this.#connection;
    else this.#standing ??= new Set(sighting.findings.map(({ id }) => id));
    const findings = sighting.findings.map((each) =>
      this.#standing?.has(each.id) ? { ...each, holdMs: HOLD_MS } : each,
    );
    if (this.#standing !== undefined)
      this.#standing = new Set(findings.map(({ id }) => id).filter((id) => this.#standing?.has(id)));
    return { ...sighting, findings };
  }

  async #load(): Promise<void> {
    const { store, signal, warn } = this.#options;
    this.#stored = await store.load(signal).catch((error: unknown) => {
      warn(`failed to load its state: ${errorMessage(error)}`);
      throw error;
    });
    this.#isLoaded = true;
    if (this.#stored === undefined) return;
    const loaded = decodeEntries(this.#stored);
    if (loaded === undefined) return warn('its state cannot be read, so it tells again what holds');
    // It may have told already that it could not load this.
    const own = this.#state.entries.filter(({ told }) => told !== undefined);
    const kept = loaded.filter(({ id, check }) => !this.#skipped.has(check) && own.every((each) => each.id !== id));
    this.#state = { entries: [...own, ...kept] };
    this.#standing = new Set();
  }

  async #look(nowMs: number): Promise<Look> {
    const { inspectMachine, clock } = this.#options;
    const deadline = new Deadline(LOOK_MS);
    let reader: WatchReader | undefined;
    const readerFor = (client: ApiClient): WatchReader =>
      (reader = new WatchReader(client, deadline, { memory: this.#memory, nowMs }));
    const [machine, region] = await Promise.all([
      inspectMachine?.(deadline) ?? NO_MACHINE,
      collectRegionFacts(this.#connection, { allNodes: true, readerFor }, deadline),
    ]);
    this.#region ||= region.agents.flatMap(({ settings }) => valueOf(settings)?.region ?? [])[0] ?? '';
    const { health = [], records = { value: [] } } = reader ?? {};
    return { nowMs: clock.now(), machine, region, health, records };
  }

  /** @returns whether it has succeeded */
  async #attempt(task: string, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      if (!this.#options.signal.aborted) this.#options.warn(`failed to ${task}: ${errorMessage(error)}`);
      return false;
    }
  }
}
