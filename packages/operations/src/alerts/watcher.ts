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
import { decodeState, encodeState } from './alert-state.js';
import type { Alert } from './alert.js';
import type { Notification } from './notification.js';
import { runPipeline, type PipelineState } from './pipeline.js';
import { PollCache, PollingReader, type PolledFacts } from './polling-reader.js';
import { evaluate, failedEvaluation, type RegionEvaluation } from './stages/evaluate.js';
import { HOLD_MS, POLL_MS } from './timings.js';

/** Stores the state of the alerts as a text of at most 60 KiB. A call that rejects is repeated at the next poll. */
export interface StateStore {
  /** Resolves to `undefined` if nothing has been saved yet. */
  load(signal: AbortSignal): Promise<string | undefined>;
  save(text: string, signal: AbortSignal): Promise<void>;
}

export interface WatchOptions {
  readonly connection: ConnectionOptions;
  /** Chooses an agent again after a poll that has not reached the region. */
  readonly reconnect?: () => Promise<ConnectionOptions>;
  readonly store: StateStore;
  /**
   * Makes one attempt, which must end within seconds. If it rejects, a later poll sends the changes that still apply.
   */
  readonly send: (notification: Notification, signal: AbortSignal) => Promise<void>;
  /** Makes one attempt. It is called once a minute, as long as an alert would reach the receiver. */
  readonly ping?: ((signal: AbortSignal) => Promise<void>) | undefined;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** The IDs of the checks to leave out, as `skippedChecks` returns them. */
  readonly skip: ReadonlySet<string>;
  /** Without this function, the checks of the local machine are skipped. */
  readonly inspectMachine?: (deadline: Deadline) => Promise<MachineFacts>;
  /** Receives one line for each failure of `send`, `ping` or the store, so their errors must contain no secret. */
  readonly warn: (line: string) => void;
}

const POLL_TIMEOUT_MS = 15_000;
const SAVE_TIMEOUT_MS = 15_000;
/** A slow poll is still followed by this pause. */
const MIN_PAUSE_MS = POLL_MS / 4;
/** This is just under a minute, so that every third poll sends a ping even if its timer fires early. */
const PING_INTERVAL_MS = 55_000;
const NO_MACHINE: MachineFacts = { program: 'steppe', nodeVersion: '', installations: [], agents: [] };

/** Polls a region and sends notifications. Resolves when the signal aborts. */
export function watchRegion(options: WatchOptions): Promise<void> {
  const { clock, signal } = options;
  const watcher = new Watcher(options);
  const round = async (): Promise<number> => {
    const startedMs = clock.monotonic();
    await watcher.poll();
    return Math.max(MIN_PAUSE_MS, startedMs + POLL_MS - clock.monotonic());
  };
  return new Duty({ task: 'watch the region', round }, { clock }).runUntil(signal);
}

/** Connects the alert pipeline to a region, a store and a receiver. */
export class Watcher {
  readonly #options: WatchOptions;
  readonly #skipped: ReadonlySet<string>;
  readonly #cache = new PollCache();
  #state: PipelineState = { alerts: [] };
  #isLoaded = false;
  #savedText: string | undefined;
  /** The IDs of the alerts that have lasted since the first poll of a watcher without a stored state. */
  #initialIds: ReadonlySet<string> | undefined;
  #connection: ConnectionOptions;
  #region: string;
  #pingedAtMs = -Infinity;

  constructor(options: WatchOptions) {
    const { skip, inspectMachine, connection } = options;
    const machineChecks = CHECKS.map(({ id }) => id).filter((id) => id.startsWith('machine.'));
    this.#options = options;
    this.#skipped = new Set([...skip, ...(inspectMachine === undefined ? machineChecks : [])]);
    this.#connection = connection;
    this.#region = connection.region;
  }

  /** Polls the region once, and sends the notification that is due. Never rejects. */
  async poll(): Promise<void> {
    const { clock, send, signal } = this.#options;
    const nowMs = clock.monotonic();
    const evaluation = await this.#evaluate(nowMs).catch(failedEvaluation);
    if (signal.aborted) return;
    // The first poll adds nothing to the time for which an alert has lasted, so a watcher that keeps restarting before
    // its second one would never send a notification.
    const isAdvancing = this.#state.polledAtMs !== undefined;
    this.#state = await runPipeline(this.#state, evaluation, {
      nowMs,
      send: (changes) => this.#attempt('send a notification', () => send({ region: this.#region, ...changes }, signal)),
    });
    const isSaved = await this.#save();
    if (isAdvancing && isSaved && !evaluation.isOutage && this.#state.isUndelivered !== true) await this.#ping(nowMs);
  }

  async #evaluate(nowMs: number): Promise<RegionEvaluation> {
    if (!this.#isLoaded) await this.#load();
    const evaluation = evaluate(await this.#collectFacts(nowMs), this.#skipped);
    if (evaluation.isOutage) this.#connection = (await this.#options.reconnect?.()) ?? this.#connection;
    else this.#initialIds ??= new Set(evaluation.alerts.map(({ id }) => id));
    return { ...evaluation, alerts: this.#alignInitialAlerts(evaluation.alerts) };
  }

  /** Gives the problems that a new watcher finds the same hold time, so that they arrive in one notification. */
  #alignInitialAlerts(alerts: readonly Alert[]): readonly Alert[] {
    const initialIds = this.#initialIds;
    if (initialIds === undefined) return alerts;
    this.#initialIds = new Set(alerts.map(({ id }) => id).filter((id) => initialIds.has(id)));
    return alerts.map((alert) => (initialIds.has(alert.id) ? { ...alert, holdMs: HOLD_MS } : alert));
  }

  async #collectFacts(nowMs: number): Promise<PolledFacts> {
    const { inspectMachine, clock } = this.#options;
    const deadline = new Deadline(POLL_TIMEOUT_MS);
    // No reader is created if the agent does not answer.
    let reader: PollingReader | undefined;
    const readerFor = (client: ApiClient): PollingReader => {
      reader = new PollingReader(client, deadline, { cache: this.#cache, nowMs });
      return reader;
    };
    const [machine, region] = await Promise.all([
      inspectMachine?.(deadline) ?? NO_MACHINE,
      collectRegionFacts(this.#connection, { allNodes: true, readerFor }, deadline),
    ]);
    this.#region ||= region.agents.flatMap(({ settings }) => valueOf(settings)?.region ?? [])[0] ?? '';
    const { appRecords = { value: [] } } = reader ?? {};
    return { nowMs: clock.now(), machine, region, jobHealth: region.jobHealth ?? [], appRecords };
  }

  async #load(): Promise<void> {
    const { store, signal, warn } = this.#options;
    this.#savedText = await store.load(signal).catch((error: unknown) => {
      warn(`failed to load its state: ${errorMessage(error)}`);
      throw error;
    });
    this.#isLoaded = true;
    if (this.#savedText === undefined) return;
    const loaded = decodeState(this.#savedText);
    if (loaded === undefined) return warn('its state cannot be read, so it reports all open problems again');
    // If earlier attempts to load the state have failed, the alert about that outage may be firing already.
    const firing = this.#state.alerts.filter(({ notified }) => notified !== undefined);
    const kept = loaded.alerts.filter(
      ({ id, check }) => !this.#skipped.has(check) && firing.every((each) => each.id !== id),
    );
    this.#state = { alerts: [...firing, ...kept], isUndelivered: this.#state.isUndelivered ?? loaded.isUndelivered };
    this.#initialIds = new Set();
  }

  /** Resolves to whether the store has the current state. */
  async #save(): Promise<boolean> {
    const { clock, store } = this.#options;
    const text = encodeState(this.#state);
    if (!this.#isLoaded || text === this.#savedText) return this.#isLoaded;
    // The write ignores the watcher's signal, because a notification that has just been sent must be recorded.
    const write = (): Promise<void> =>
      withDeadline({ clock, timeoutMs: SAVE_TIMEOUT_MS }, (limit) => store.save(text, limit));
    if (await this.#attempt('save its state', write)) this.#savedText = text;
    return this.#savedText === text;
  }

  async #ping(nowMs: number): Promise<void> {
    const { ping, signal } = this.#options;
    if (ping === undefined || nowMs - this.#pingedAtMs < PING_INTERVAL_MS) return;
    if (await this.#attempt('send the ping', () => ping(signal))) this.#pingedAtMs = nowMs;
  }

  /** Turns a failure into a warning, and resolves to whether the work has succeeded. */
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
