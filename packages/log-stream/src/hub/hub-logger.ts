import type { Faults, LogFields, Logger, RecordLevel } from '@steppe/runtime';
import { Redactor } from '@steppe/values/log-values/internal';
import { withErrorDetails } from '../record/error-details.js';
import { ImpliedFields, sortFields } from '../record/implied-fields.js';
import { rankOf } from '../record/log-level.js';
import type { RecordSource } from '../record/record-content.js';
import { textValue } from '../format/text-value.js';

/** The hub's interface for loggers. */
export interface RecordIntake {
  /** Records below this rank have no reader. */
  readonly lowestRank: number;
  readonly faults?: Faults;
  readonly errorStacks?: boolean;
  /** Must be called directly by a log method, because its caller is the location of the record. */
  accept(source: RecordSource, level: RecordLevel, message: string, fields: LogFields, time?: number): void;
}

const NO_FIELDS: LogFields = Object.freeze({});
const [TRACE, DEBUG, INFO] = [rankOf('trace'), rankOf('debug'), rankOf('info')];
const [WARN, ERROR] = [rankOf('warn'), rankOf('error')];

/** A logger that writes to a hub. A record without a reader costs one comparison. */
export class HubLogger implements Logger, RecordSource {
  readonly name: string;
  readonly implied: ImpliedFields;
  readonly #hub: RecordIntake;
  readonly #redactor: Redactor;

  constructor(hub: RecordIntake, redactor: Redactor, name: string, implied = ImpliedFields.NONE) {
    this.#hub = hub;
    this.#redactor = redactor;
    this.name = name;
    this.implied = implied;
  }

  /** For adapters, which turn values into text before the hub sees them. Any other logger has no keys of its own. */
  static redactorOf(logger: Logger): Redactor {
    return #redactor in logger ? logger.#redactor : new Redactor();
  }

  get faults(): Faults | undefined {
    return this.#hub.faults;
  }

  trace(message: string, fields: LogFields = NO_FIELDS): void {
    if (TRACE >= this.#hub.lowestRank) this.#hub.accept(this, 'trace', message, fields);
  }

  debug(message: string, fields: LogFields = NO_FIELDS): void {
    if (DEBUG >= this.#hub.lowestRank) this.#hub.accept(this, 'debug', message, fields);
  }

  info(message: string, fields: LogFields = NO_FIELDS): void {
    if (INFO >= this.#hub.lowestRank) this.#hub.accept(this, 'info', message, fields);
  }

  warn(message: string, fields: LogFields = NO_FIELDS): void {
    if (WARN >= this.#hub.lowestRank) this.#hub.accept(this, 'warn', message, fields);
  }

  error(message: string, fields: LogFields = NO_FIELDS): void {
    if (ERROR >= this.#hub.lowestRank) this.#hub.accept(this, 'error', message, fields);
  }

  /** Logs a record that another logging library has created at `time`, in Unix milliseconds. */
  logAt(time: number, level: RecordLevel, message: string, fields: LogFields): void {
    if (this.isEnabled(level)) this.#hub.accept(this, level, message, fields, time);
  }

  /** Uses the lowest level of the agent and all open streams, so that records behind this check reach the streams too. */
  isEnabled(level: RecordLevel): boolean {
    // Differs from Nomad: there, only the agent's level counts, so such records never reach a stream with a more
    // verbose level.
    return rankOf(level) >= this.#hub.lowestRank;
  }

  named(name: string): Logger {
    return new HubLogger(
      this.#hub,
      this.#redactor,
      this.name === '' ? textValue(name) : `${this.name}.${textValue(name)}`,
      this.implied,
    );
  }

  with(fields: LogFields): Logger {
    const given = this.#redactor.fields(fields);
    const added = this.#hub.errorStacks === true ? withErrorDetails(given, this.#redactor) : given;
    const implied = new ImpliedFields(sortFields([...this.implied.fields, ...Object.entries(added)]));
    return new HubLogger(this.#hub, this.#redactor, this.name, implied);
  }
}
