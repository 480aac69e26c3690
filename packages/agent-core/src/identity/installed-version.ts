import type { Clock, Logger, Startable, Timer } from '@steppe/runtime';
import { CoalescingRunner } from '@steppe/runtime/internal';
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
export class InstalledVersion implements Startable {
  readonly name = 'installed version';
  readonly phase = 'listen';
  readonly #file: string;
  readonly #deps: InstalledVersionDeps;
  readonly #listeners = new Set<(other: string | undefined) => void>();
  readonly #checking = new CoalescingRunner(() => this.#check());
  #other: string | undefined;
  #ticker: Timer | undefined;

  constructor(deps: InstalledVersionDeps, file = fileURLToPath(new URL(VERSION_FILE, import.meta.url))) {
    this.#deps = deps;
    this.#file = file;
  }

  async start(): Promise<void> {
    // A program that has bundled the agent itself has no such file.
    if (existsSync(this.#file))
      this.#ticker = this.#deps.clock.setTicker(CHECK_INTERVAL_MS, () => void this.#checking.request());
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.#listeners.clear();
  }

  /** @param listener - gets the installed version, or `undefined` when that is the running one again */
  onDidChange(listener: (other: string | undefined) => void): void {
    this.#listeners.add(listener);
  }

  async #check(): Promise<void> {
    const text = await readFile(this.#file, 'utf8').catch(() => '');
    // The file is missing during an installation, and in releases up to 0.3.0.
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
