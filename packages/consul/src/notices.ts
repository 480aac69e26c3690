import type { Logger } from '@steppe/runtime';

/** Logs a problem when it begins, instead of at each attempt that runs into it. */
export class Notices {
  readonly #logger: Logger;
  #earlier: ReadonlySet<string> = new Set();
  #current = new Set<string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Begins another attempt. Problems that the last one did not have are logged again. */
  beginAttempt(): void {
    this.#earlier = this.#current;
    this.#current = new Set();
  }

  /** @param subject - tells problems with the same message apart */
  log(level: 'info' | 'warn', message: string, fields: Readonly<Record<string, string>>, subject = ''): void {
    const key = `${message} ${subject}`;
    if (!this.#earlier.has(key) && !this.#current.has(key)) this.#logger[level](message, fields);
    this.#current.add(key);
  }
}
