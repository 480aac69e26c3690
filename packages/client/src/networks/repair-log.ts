import type { LogFields, Logger } from '@steppe/runtime';

/** Something that the agent cannot repair. */
export interface Problem {
  readonly message: string;
  readonly fields: LogFields;
}

/** These are checked again and again, so their recovery is noticed. */
const HEALTH_TOPICS: ReadonlySet<string> = new Set(['dns', 'firewall', 'groups', 'repair']);

/** Logs each repair, and each problem once for as long as it lasts. */
export class RepairLog {
  readonly #logger: Logger;
  readonly #lasting = new Map<string, ReadonlySet<string>>();
  readonly #failing = new Set<string>();
  readonly #faults = new Map<string, string>();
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
    const [first] = problems;
    if (first !== undefined && HEALTH_TOPICS.has(topic)) this.#faults.set(topic, first.message);
    else this.#faults.delete(topic);
    this.#logger.faults?.set(this, [...this.#faults.values()].join('; ') || undefined);
  }

  /** Called when the last group has gone, because the checks end with it. */
  clearFaults(): void {
    this.#faults.clear();
    this.#logger.faults?.set(this, undefined);
  }
}
