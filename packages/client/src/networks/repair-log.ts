import type { LogFields, Logger } from '@steppe/runtime';

/** Something that the agent cannot repair. */
export interface Problem {
  readonly message: string;
  readonly fields: LogFields;
}

/** Logs each repair, and each problem once for as long as it lasts. */
export class RepairLog {
  readonly #logger: Logger;
  readonly #lasting = new Map<string, ReadonlySet<string>>();
  readonly #failing = new Set<string>();
  #changes = 0;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** How many changes have been logged. */
  get changes(): number {
    return this.#changes;
  }

  /** Whether an attempt has failed in one of these topics, so that another may succeed. */
  hasFailed(...topics: readonly string[]): boolean {
    return topics.some((topic) => this.#failing.has(topic));
  }

  /** @param parts - what was restored; nothing is logged if there is none */
  reportRepair(bridge: string, parts: readonly string[]): void {
    if (parts.length > 0) this.changed('group networks repaired', { bridge, restored: parts.join(', ') });
  }

  changed(message: string, fields: LogFields): void {
    this.#changes += 1;
    this.#logger.info(message, fields);
  }

  /** Replaces the known problems of a topic, and warns about the new ones. */
  problems(topic: string, problems: readonly Problem[]): void {
    const current = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
    for (const [key, { message, fields }] of current) {
      if (this.#lasting.get(topic)?.has(key) !== true) this.#logger.warn(message, fields);
    }
    this.#lasting.set(topic, new Set(current.keys()));
    if (problems.some(({ fields }) => 'error' in fields)) this.#failing.add(topic);
    else this.#failing.delete(topic);
  }
}
