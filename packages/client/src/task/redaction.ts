import { REDACTION_MARK, redactValues } from '@steppe/runtime/internal';
import type { UntimedEvent } from '../task-events.js';
import type { TaskInput } from './task-phase.js';

/** Values such as `1`, `app`, `true` and `5432` occur in any text, and redacting them would give them away. */
const COMMON = /^\s*(?:\S.{0,2}|[a-z]{4,5}|\d{4,5})\s*$/i;
const MAX_VALUES = 100_000;
/** Events that quote nothing but the job. */
const FIXED_EVENTS = new Set(['Received', 'Task Setup', 'Sibling Task Failed', 'Leader Task Dead', 'Main Tasks Dead']);

type Redact = (text: string) => string;

/**
 * Keeps the secrets of an allocation's tasks out of events and logs. They are redacted together, because an event
 * about one task, such as a failed check, may go to all of them.
 */
export class Redaction {
  readonly #values: () => Iterable<string>;

  /** @param values - called once for each event or text */
  constructor(values: () => Iterable<string>) {
    this.#values = values;
  }

  text(text: string): string {
    return text === '' ? text : this.#redactor()(text);
  }

  event(event: UntimedEvent): UntimedEvent {
    if (FIXED_EVENTS.has(event.type)) return event;
    const redact = this.#redactor();
    if (redact === unchanged) return event;
    const details = Object.fromEntries(Object.entries(event.details).map(([name, text]) => [name, redact(text)]));
    return { ...event, message: redact(event.message), displayMessage: redact(event.displayMessage), details };
  }

  /** Redacts all texts that enter a task's state machine. What that adds, such as `Exit Code: 1`, stays intact. */
  input(input: TaskInput): TaskInput {
    if ('event' in input) return { ...input, event: this.event(input.event) };
    if ('cause' in input && input.cause !== undefined) return { ...input, cause: this.event(input.cause) };
    if ('exit' in input) return { ...input, exit: { ...input.exit, reason: this.text(input.exit.reason) } };
    if (!('run' in input)) return input;
    const { handle, notes = [] } = input.run;
    return { ...input, run: { handle, notes: notes.map((note) => this.text(note)) } };
  }

  #redactor(): Redact {
    const values = new Set<string>();
    try {
      let count = 0;
      for (const value of this.#values()) {
        count += 1;
        if (count > MAX_VALUES) return withheld;
        if (value.length > 0 && !COMMON.test(value)) values.add(value);
      }
    } catch {
      return withheld;
    }
    if (values.size === 0) return unchanged;
    // An event repeats its text in several fields.
    const known = new Map([['', '']]);
    return (text) => {
      const clean = known.get(text) ?? redactValues(text, values);
      known.set(text, clean);
      return clean;
    };
  }
}

const unchanged: Redact = (text) => text;

/** For when the secrets are not all known. */
const withheld: Redact = (text) => (text === '' || COMMON.test(text) ? text : REDACTION_MARK);
