import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine } from '@steppe/state';
import { SIGNING_KEYS } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { SERVER_AUTHOR } from '../jobs/store-job.js';
import type { ImportResult } from './import-result.js';
import { RegionImports, type ImportKind, type RegionImportsOptions } from './region-imports.js';

/** Imports objects into an empty region that exists only in memory, and schedules nothing. */
export class ImportDryRun {
  readonly #clock = new SystemClock();
  readonly #random = new SystemRandom();
  readonly #state = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { engine: new MemoryEngine(), clock: this.#clock, logger: silentLogger, metrics: noMetrics },
  );

  async start(): Promise<void> {
    await this.#state.start();
    // The root key only encrypts here, so it needs no key pair.
    const key = {
      id: this.#random.uuid(),
      algorithm: 'RS256',
      publicKey: {},
      privateKey: new Secret(this.#random.uuid()),
    };
    await this.#state.transact((tx) =>
      tx.put(SIGNING_KEYS, { ...key, state: 'active', createTimeMs: 0, retiredAtMs: 0 }),
    );
  }

  stop(): Promise<void> {
    return this.#state.stop();
  }

  import(kind: ImportKind, json: unknown, options: RegionImportsOptions): Promise<ImportResult> {
    const imports = new RegionImports(options, { state: this.#state, clock: this.#clock, random: this.#random });
    return imports.import(kind, json, { overwrite: false, author: SERVER_AUTHOR });
  }
}
