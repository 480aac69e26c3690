import type { Clock, Logger, Metrics, MetricSource, Phase, Startable } from '@steppe/runtime';
import { Duty, isAhead, makeDirectoryDurably, renameDurably, replaceFile } from '@steppe/runtime/internal';
import { saveState, type Leadership, type StateStore } from '@steppe/state';
import { errorMessage } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import { link, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { REGION_METRICS } from '../metrics.js';

export interface StateBackupsOptions {
  /** Where the snapshots are kept; created if missing. */
  readonly folder: string;
  /** Time between two snapshots, in milliseconds; 0 for none. */
  readonly intervalMs: number;
  /** Number of snapshots kept; the oldest ones are deleted. */
  readonly keep: number;
}

export interface StateBackupsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  /** The id of the region that the state belongs to, if it has one yet. */
  readonly regionId?: () => string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

const EXTENSION = '.snap';
const OWN_NAME = /^\d{4}-\d\d-\d\dT\d{6}\.\d{3}Z\.snap$/;
const UNFINISHED = '.unfinished';
/** Minimum delay after startup, and maximum delay before a retry. */
const MIN_DELAY_MS = 60_000;

/** Saves a snapshot of the state at regular intervals, if the state has changed. Every server keeps its own. */
export class StateBackups implements Startable, MetricSource {
  readonly name = 'state-backups';
  readonly phase: Phase = 'work';
  readonly #options: StateBackupsOptions;
  readonly #deps: StateBackupsDeps;
  #duty: Duty | undefined;
  /** Index of the newest snapshot. */
  #index = 0;
  /** When the newest snapshot last matched the state, or else when this server started; monotonic milliseconds. */
  #currentAt = 0;
  #hasSnapshot = false;
  #failure: string | undefined;

  constructor(options: StateBackupsOptions, deps: StateBackupsDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { intervalMs } = this.#options;
    if (intervalMs <= 0) return;
    const ageMs = await this.#readAgeMs();
    this.#hasSnapshot = Number.isFinite(ageMs);
    this.#currentAt = this.#deps.clock.monotonic() - (this.#hasSnapshot ? ageMs : 0);
    const retryMs = Math.min(intervalMs, MIN_DELAY_MS);
    this.#duty = new Duty(
      {
        task: 'save a snapshot of the state',
        fault: 'automatic snapshots of the state cannot be saved',
        delayMs: Math.max(MIN_DELAY_MS, intervalMs - ageMs),
        intervalMs,
        retry: { baseMs: retryMs, maxMs: retryMs },
        round: (signal) => this.#attempt(signal),
      },
      this.#deps,
    );
    this.#duty.start();
  }

  /** For the statistics of the agent. `backup_age` is the time for which changes may have gone unsaved. */
  stats(): Readonly<Record<string, string>> {
    const { intervalMs } = this.#options;
    if (intervalMs <= 0) return { backup_interval: '0s' };
    return {
      backup_interval: formatDurationMs(intervalMs),
      backup_exists: `${this.#hasSnapshot}`,
      backup_age: formatDurationMs(this.#ageSeconds * 1_000),
      ...(this.#failure !== undefined && { backup_error: this.#failure }),
    };
  }

  collect(metrics: Pick<Metrics, 'setGauge'>): void {
    const { intervalMs } = this.#options;
    if (intervalMs <= 0) return;
    metrics.setGauge(REGION_METRICS.backupAge, this.#ageSeconds);
    metrics.setGauge(REGION_METRICS.backupInterval, intervalMs / 1_000);
  }

  async stop(): Promise<void> {
    await this.#duty?.stop();
  }

  get #ageSeconds(): number {
    return Math.floor((this.#deps.clock.monotonic() - this.#currentAt) / 1_000);
  }

  async #attempt(signal: AbortSignal): Promise<void> {
    try {
      await this.#save(signal);
    } catch (error) {
      this.#failure = errorMessage(error);
      throw error;
    }
    this.#currentAt = this.#deps.clock.monotonic();
    this.#failure = undefined;
  }

  /** Age of the newest snapshot in milliseconds. */
  async #readAgeMs(): Promise<number> {
    const newest = (await this.#list(EXTENSION)).at(-1);
    if (newest === undefined) return Number.POSITIVE_INFINITY;
    const stats = await stat(join(this.#options.folder, newest)).catch(() => undefined);
    if (stats === undefined) return Number.POSITIVE_INFINITY;
    const nowMs = this.#deps.clock.now();
    // Its age is unknown, so the next one is due.
    return isAhead(stats.mtimeMs, nowMs) ? this.#options.intervalMs : Math.max(0, nowMs - stats.mtimeMs);
  }

  async #save(signal: AbortSignal): Promise<void> {
    const { state, leadership, clock, logger } = this.#deps;
    const { folder, keep } = this.#options;
    const snapshot = state.snapshot();
    const regionId = this.#deps.regionId?.();
    if (snapshot.index === this.#index) return;
    await makeDirectoryDurably(folder, 0o700);
    // Each crash during a backup leaves one, as large as the state.
    for (const name of await this.#list(`${EXTENSION}${UNFINISHED}`)) await rm(join(folder, name), { force: true });
    const createdMs = Math.floor(clock.now());
    await this.#backdate(createdMs);
    const file = join(folder, nameAt(createdMs));
    const options = { signal, made: { term: leadership.term, createdMs } };
    await replaceFile(file, (out) => saveState({ snapshot: () => snapshot }, out, options), {
      temporary: `${file}${UNFINISHED}`,
    });
    this.#index = snapshot.index;
    this.#hasSnapshot = true;
    logger.debug('saved a snapshot of the state', { file, index: snapshot.index });
    if (regionId !== undefined) await this.#keepForRegion(file, regionId);
    for (const old of (await this.#list(EXTENSION)).slice(0, -keep)) await rm(join(folder, old), { force: true });
  }

  /** After a loss of the database, the snapshots of the new, empty region must not displace the last one of the old. */
  async #keepForRegion(file: string, regionId: string): Promise<void> {
    const folder = `${this.#options.folder}-by-region`;
    const temporary = join(folder, UNFINISHED);
    try {
      await makeDirectoryDurably(folder, 0o700);
      await rm(temporary, { force: true });
      await link(file, temporary);
      await renameDurably(temporary, join(folder, `${encodeURIComponent(regionId)}${EXTENSION}`));
    } catch (error) {
      this.#deps.logger.warn('failed to link the newest snapshot of the region', {
        folder,
        error: errorMessage(error),
      });
    }
  }

  /** Names must sort by age. Snapshots that are dated in the future would otherwise displace every new one. */
  async #backdate(nowMs: number): Promise<void> {
    const { folder } = this.#options;
    const ahead = (await this.#list(EXTENSION)).filter((name) => OWN_NAME.test(name) && name > nameAt(nowMs));
    for (const [position, name] of ahead.entries())
      await renameDurably(join(folder, name), join(folder, nameAt(nowMs - ahead.length + position)));
  }

  /** Names of the files with a suffix, oldest first. */
  async #list(suffix: string): Promise<readonly string[]> {
    const names = await readdir(this.#options.folder).catch(() => []);
    return names.filter((name) => name.endsWith(suffix)).toSorted();
  }
}

const nameAt = (ms: number): string => `${new Date(ms).toISOString().replaceAll(':', '')}${EXTENSION}`;
