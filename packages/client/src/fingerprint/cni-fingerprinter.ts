import { silentLogger, SystemClock, type Clock, type Logger } from '@steppe/runtime';
import { Duty, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { listNames } from '../host/text-reader.js';
import type { CniOptions } from '../networks/cni/cni-port.js';
import type { CniSurvey } from '../networks/cni/cni-survey.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';

const INTERVAL_MS = 30_000;

export interface CniFingerprinterDeps {
  readonly clock?: Clock;
  readonly logger?: Logger;
}

/** Offers each usable CNI network as the mode `cni/NAME`, and follows changes of the files. */
export class CniFingerprinter implements Fingerprinter {
  readonly name = 'cni';
  readonly #options: CniOptions | undefined;
  readonly #deps: Required<CniFingerprinterDeps>;
  readonly #queue = new SerialQueue();
  #survey: CniSurvey | undefined;
  #last: Fingerprint = { attributes: {} };
  #onChange: ((found: Fingerprint) => void) | undefined;

  constructor(
    options: CniOptions | undefined,
    { clock = new SystemClock(), logger = silentLogger }: CniFingerprinterDeps = {},
  ) {
    this.#options = options;
    this.#deps = { clock, logger };
  }

  fingerprint(): Promise<Fingerprint> {
    return this.#queue.run(async () => {
      const before = this.#last;
      const found = (await (await this.#loadSurvey())?.run()) ?? before;
      this.#last = found;
      if (JSON.stringify(found) !== JSON.stringify(before)) {
        this.#onChange?.({ ...found, removed: Object.keys(before.attributes) });
      }
      return found;
    });
  }

  async follow(found: (fingerprint: Fingerprint) => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    if (this.#options === undefined) return;
    this.#onChange = found;
    const options = { task: 'read the CNI networks', intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS };
    await new Duty({ ...options, round: () => this.reload() }, this.#deps).runUntil(signal);
  }

  async reload(): Promise<void> {
    // Nobody would learn of a change, for example because this fingerprinter is denied.
    if (this.#onChange === undefined) return;
    await this.fingerprint().catch((error: unknown) =>
      this.#deps.logger.warn('fingerprint failed', { fingerprinter: this.name, error: errorMessage(error) }),
    );
  }

  /** `undefined` until the directory has files. */
  async #loadSurvey(): Promise<CniSurvey | undefined> {
    if (this.#survey !== undefined || this.#options === undefined) return this.#survey;
    const isUnused = await listNames(this.#options.configDir).then(
      ({ length }) => length === 0,
      ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
    );
    if (isUnused) return undefined;
    const { CniSurvey: Survey } = await import('../networks/cni/cni-survey.js');
    this.#survey = new Survey(this.#options, this.#deps);
    return this.#survey;
  }
}
