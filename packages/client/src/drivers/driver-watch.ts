import type { DriverInfo } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import { sleep } from '@steppe/runtime';
import { isDeepStrictEqual } from 'node:util';
import type { FingerprintNodeDeps } from '../fingerprint/fingerprint-node.js';
import { withTimeout } from '../fingerprint/fingerprint-node.js';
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
const UNKNOWN = { attributes: {}, detected: false, healthy: false, healthDescription: 'not fingerprinted yet' };

/**
 * Fingerprints the drivers of a node regularly. A driver that fails or takes too long is logged, counted and listed as
 * unhealthy. A usable driver gets the attribute `driver.<name>`.
 */
export class DriverWatch {
  readonly #drivers: readonly TaskDriver[];
  readonly #options: DriverWatchOptions;
  readonly #deps: FingerprintNodeDeps;
  readonly #infos = new Map<string, DriverInfo>();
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
    const waiting = new AbortController();
    const patience = sleep(this.#deps.clock, STARTUP_WAIT_MS, waiting).catch(() => undefined);
    await Promise.race([this.#fingerprint(), patience]);
    waiting.abort();
    this.#hasChanged = false;
  }

  /** Calls `onChange` whenever {@link DriverWatch.found} changes. Resolves once the signal aborted; never rejects. */
  async run(onChange: () => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    this.#onChange = () => {
      if (!signal.aborted) onChange();
    };
    if (this.#hasChanged) onChange();
    while (!signal.aborted) {
      await sleep(this.#deps.clock, INTERVAL_MS, { signal }).catch(() => undefined);
      if (!signal.aborted) void this.#fingerprint();
    }
  }

  async #fingerprint(): Promise<void> {
    await Promise.all(this.#drivers.map((driver) => this.#fingerprintOne(driver)));
  }

  async #fingerprintOne(driver: TaskDriver): Promise<void> {
    const { name } = driver;
    const { clock, logger, metrics } = this.#deps;
    const before = this.#infos.get(name);
    const update = (info: Omit<DriverInfo, 'updateTimeMs'>): boolean => {
      if (before !== undefined && isDeepStrictEqual({ ...before, updateTimeMs: 0 }, { ...info, updateTimeMs: 0 })) {
        return false;
      }
      this.#infos.set(name, { ...info, updateTimeMs: clock.now() });
      this.#onChange();
      return true;
    };
    try {
      const { nodeId, timeoutMs } = this.#options;
      const info = await withTimeout({ name, timeoutMs }, () => driver.fingerprint({ id: nodeId }), clock);
      const { healthy, healthDescription: reason } = info;
      if (update(info) && before !== undefined && before.healthy !== healthy) {
        if (healthy) logger.info('driver is healthy', { driver: name });
        else logger.warn('driver is not healthy', { driver: name, reason });
      }
    } catch (error) {
      const healthDescription = errorMessage(error);
      metrics.incrCounter(CLIENT_METRICS.fingerprintFailed, 1, { fingerprinter: `driver.${name}` });
      if (update({ attributes: {}, detected: before?.detected ?? false, healthy: false, healthDescription })) {
        logger.warn('driver fingerprint failed', { driver: name, error: healthDescription });
      }
    }
  }
}
