import type { Logger } from '@steppe/runtime';

/** The warnings that were logged while each agent was composed. */
export const START_WARNINGS: WeakMap<object, readonly string[]> = new WeakMap();

/**
 * Warns once about each name in an added module that a later version of Steppe may need. The log has no sinks until the
 * agent is composed.
 */
export class ExtensionWarnings {
  readonly #given = new Set<string>();
  #logger: Logger | undefined;

  get given(): readonly string[] {
    return [...this.#given];
  }

  /** @param subject - such as `extension "acme": HealthCheck "steppe.disk"` */
  nameReserved(subject: string): void {
    const problem = `${subject} has a prefix that is reserved for built-ins; rename it, because a later version may need this name`;
    if (this.#given.has(problem)) return;
    this.#given.add(problem);
    this.#log(problem);
  }

  connect(logger: Logger): void {
    this.#logger = logger;
    for (const problem of this.#given) this.#log(problem);
  }

  #log(problem: string): void {
    this.#logger?.warn('an extension has a reserved name', { problem });
  }
}
