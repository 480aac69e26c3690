import type { Clock, Logger } from '@steppe/runtime';
import { abortable, DutyService } from '@steppe/runtime/internal';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { BUILD } from './build.js';

/** Beside the chunks of the stock programs. */
const VERSION_FILE = './installed-version.mjs';
const CHECK_INTERVAL_MS = 5_000;

interface InstalledVersionDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Notices that an installation has replaced the files of the running program. */
export class InstalledVersion extends DutyService {
  readonly name = 'installed version';
  override readonly phase = 'listen';
  readonly #file: string;
  readonly #deps: InstalledVersionDeps;
  readonly #listeners = new Set<(other: string | undefined) => void>();
  #other: string | undefined;

  constructor(deps: InstalledVersionDeps, file = fileURLToPath(new URL(VERSION_FILE, import.meta.url))) {
    super({ task: 'read the installed version', intervalMs: CHECK_INTERVAL_MS, delayMs: CHECK_INTERVAL_MS }, deps);
    this.#deps = deps;
    this.#file = file;
  }

  override async start(): Promise<void> {
    // A program that has bundled the agent itself has no such file.
    if (existsSync(this.#file)) await super.start();
  }

  override stop(): Promise<void> {
    this.#listeners.clear();
    return super.stop();
  }

  /** @param listener - gets the installed version, or `undefined` when that is the running one again */
  onDidChange(listener: (other: string | undefined) => void): void {
    this.#listeners.add(listener);
  }

  protected async round(signal: AbortSignal): Promise<void> {
    const text = await abortable(
      readFile(this.#file, 'utf8').catch(() => ''),
      signal,
    );
    // The version is unknown during an installation, while the file is missing.
    const installed = /"([\w.+-]{1,40})"/.exec(text)?.[1] ?? 'unknown';
    const other = installed === BUILD.steppeVersion ? undefined : installed;
    if (other === this.#other) return;
    this.#other = other;
    const fields = { installed, running: BUILD.steppeVersion };
    if (other !== undefined)
      this.#deps.logger.warn('another version is installed; "steppe upgrade" restarts the agent with it', fields);
    for (const listener of this.#listeners) listener(other);
  }
}
