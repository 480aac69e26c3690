import type { LamportTime } from '../wire/serf-message.js';
import { LEDGER_EVENTS } from './event-ledger.js';
import type { LamportClock } from './lamport-clock.js';
import type { MemberEvent } from './serf-event.js';

/** Half of the ledger, because a failure is detected some time after it began. */
const LONG_ABSENCE_EVENTS = LEDGER_EVENTS / 2;

export interface AbsencesDeps {
  readonly eventClock: LamportClock;
  readonly onLongAbsence: () => void;
}

/** Notices members that return from a partition so late that the ledger cannot tell whether they sent events in it. */
export class Absences {
  readonly #deps: AbsencesDeps;
  readonly #failedAt = new Map<string, LamportTime>();

  constructor(deps: AbsencesDeps) {
    this.#deps = deps;
  }

  observe({ type, members }: MemberEvent): void {
    const { time } = this.#deps.eventClock;
    for (const { name } of members) {
      const since = this.#failedAt.get(name) ?? time;
      if (type === 'member-failed') this.#failedAt.set(name, since);
      else if (type !== 'member-update') this.#failedAt.delete(name);
      if (type === 'member-join' && time - since > LONG_ABSENCE_EVENTS) this.#deps.onLongAbsence();
    }
  }
}
