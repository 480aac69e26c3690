import type { DriverInfo } from '@steppe/domain';
import { Duty, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isDeepStrictEqual } from 'node:util';
import { fingerprintDeadline, type FingerprintNodeDeps } from '../fingerprint/fingerprint-node.js';
import { CLIENT_METRICS } from '../metrics.js';
import type { TaskDriver } from './task-driver.js';

/** The drivers of a node, and the attributes that jobs use to select them. */
export interface DriverFingerprint {
  readonly drivers: Readonly<Record<string, DriverInfo>>;
  readonly attributes: Readonly<Record<string, string>>;
}

export interface DriverWatchOptions {
  readonly nodeId: string;
  /** Time limit of one fingerprint, milliseconds. */
  readonly timeoutMs: number;
}

/** Drivers are fingerprinted periodically, because the programs that they need may come and go. */
const INTERVAL_MS = 30_000;
/** How long the start of the agent waits for drivers. Later results change the registration. */
const STARTUP_WAIT_MS = 1_000;
/** A description may quote the output of a program, and is part of the node's registration. */
const MAX_DESCRIPTION_LENGTH = 2_048;
const UNKNOWN = { attributes: {}, detected: false, healthy: false, healthDescription: 'not fingerprinted yet' };

/**
 * Fingerprints the drivers of a node regularly. A driver that fails or takes too long is logged, counted and listed as
 * unhealthy, until it answers. A usable driver gets the attribute `driver.<name>`.
 */
export class DriverWatch {
  readonly #drivers: readonly TaskDriver[];
  readonly #options: DriverWatchOptions;
  readonly #deps: FingerprintNodeDeps;
  readonly #infos = new Map<string, DriverInfo>();
  /** When the latest answered fingerprint of each driver began, and how long it took. */
  readonly #answers = new Map<string, { readonly startMs: number; readonly durationMs: number }>();
  /** Whether something changed between {@link DriverWatch.start} and {@link DriverWatch.run}. */
  #hasChanged = false;
  #onChange: () => void = () => {
    this.#hasChanged = true;
  };

  constructor(drivers: Iterable<TaskDriver>, options: DriverWatchOptions, deps: FingerprintNodeDeps) {
    this.#drivers = [...drivers];
    this.#options = options;
    this.#deps = deps;
  }

  get found(): DriverFingerprint {
    const updateTimeMs = this.#deps.clock.now();
    const found = this.#drivers.map(({ name }): readonly [string, DriverInfo] => [
      name,
      this.#infos.get(name) ?? { ...UNKNOWN, updateTimeMs },
    ]);
    const usable = found.filter(([, { detected, healthy }]) => detected && healthy);
    return {
      drivers: Object.fromEntries(found),
      attributes: Object.fromEntries(
        usable.flatMap(([name, { attributes }]) => [...Object.entries(attributes), [`driver.${name}`, '1'] as const]),
      ),
    };
  }

  /** Resolves when all drivers have been fingerprinted, or after a second. Never rejects. */
  async start(): Promise<void> {
    await raceDeadline({ clock: this.#deps.clock, timeoutMs: STARTUP_WAIT_MS }, () => this.#fingerprint()).catch(
      () => undefined,
    );
    this.#hasChanged = false;
  }

  /** Calls `onChange` whenever {@link DriverWatch.found} changes. Resolves once the signal aborted; never rejects. */
  async run(onChange: () => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    this.#onChange = () => {
      if (!signal.aborted) onChange();
    };
    if (this.#hasChanged) onChange();
    // A slow driver must not delay the next round of the others.
    const round = (): void => void this.#fingerprint();
    const options = { task: 'fingerprint drivers', intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS, round };
    await new Duty(options, this.#deps).runUntil(signal);
  }

  async #fingerprint(): Promise<void> {
    await Promise.all(this.#drivers.map((driver) => this.#fingerprintOne(driver)));
  }

  async #fingerprintOne(driver: TaskDriver): Promise<void> {
    const { name } = driver;
    const { clock, logger, metrics } = this.#deps;
    // A driver that is always slow would otherwise change its health twice in every round.
    const timeoutMs = Math.max(this.#options.timeoutMs, 2 * (this.#answers.get(name)?.durationMs ?? 0));
    const startMs = clock.monotonic();
    const isOutdated = (): boolean => (this.#answers.get(name)?.startMs ?? startMs) > startMs;
    // Goes on after the timeout, so that a late result is used.
    const find = async (): Promise<void> => {
      const info = await driver.fingerprint({ id: this.#options.nodeId });
      if (isOutdated()) return;
      this.#answers.set(name, { startMs, durationMs: Math.round(clock.monotonic() - startMs) });
      this.#accept(name, info);
    };
    try {
      await raceDeadline(fingerprintDeadline(name, timeoutMs, clock), find);
    } catch (error) {
      if (isOutdated()) return;
      const healthDescription = errorMessage(error);
      const detected = this.#infos.get(name)?.detected ?? false;
      metrics.incrCounter(CLIENT_METRICS.fingerprintFailed, 1, { fingerprinter: `driver.${name}` });
      if (this.#update(name, { attributes: {}, detected, healthy: false, healthDescription })) {
        logger.warn('driver fingerprint failed', { driver: name, error: healthDescription });
      }
    }
  }

  #accept(name: string, info: Omit<DriverInfo, 'updateTimeMs'>): void {
    const { healthy, healthDescription: reason } = info;
    const wasHealthy = this.#infos.get(name)?.healthy ?? healthy;
    this.#update(name, info);
    if (healthy === wasHealthy) return;
    if (healthy) this.#deps.logger.info('driver is healthy', { driver: name });
    else this.#deps.logger.warn('driver is not healthy', { driver: name, reason });
  }

  /** @returns whether something has changed */
  #update(name: string, found: Omit<DriverInfo, 'updateTimeMs'>): boolean {
    const info = { ...found, healthDescription: found.healthDescription.slice(0, MAX_DESCRIPTION_LENGTH) };
    if (isDeepStrictEqual({ ...this.#infos.get(name), updateTimeMs: 0 }, { ...info, updateTimeMs: 0 })) return false;
    this.#infos.set(name, { ...info, updateTimeMs: this.#deps.clock.now() });
    this.#onChange();
    return true;
  }
}
