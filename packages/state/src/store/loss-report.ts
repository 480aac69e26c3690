import { silentLogger, type Logger } from '@steppe/runtime';
import type { StateDraft } from './state-draft.js';

/** For each table and kind of value. The names of fields can be data, and so have no bound. */
const MAX_FIELDS = 20;

/** Warns once about each field that changes when it is stored as JSON. */
export class LossReport {
  readonly #logger: Logger;
  readonly #reported = new Map<string, Set<string>>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  add({ lossy }: StateDraft): void {
    for (const { table, key, loss } of lossy) {
      const subject = `${table.name} ${loss.kind}`;
      const fields = this.#reported.get(subject) ?? new Set<string>();
      const field = loss.path.replaceAll(/\[\d+\]/g, '[]');
      if (fields.has(field) || fields.size >= MAX_FIELDS) continue;
      this.#reported.set(subject, fields.add(field));
      const message = `row${loss.path} changes when it is stored as JSON, because it is ${loss.kind}`;
      // A program without a log must still learn that it loses data.
      if (this.#logger === silentLogger) process.emitWarning(`table ${table.name}: ${message}`, 'StateWarning');
      else this.#logger.warn(message, { table: table.name, key });
    }
  }
}
