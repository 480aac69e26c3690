import { LineSplitter } from '@steppe/runtime/internal';

/** An event of a stream of server-sent events. */
export interface ServerEvent {
  /** Empty until the server has sent an ID. */
  readonly id: string;
  readonly event: string;
  readonly data: string;
}

/** Larger than any log line of an agent, including its event framing. */
const MAX_EVENT_LENGTH = 8 * 1024 * 1024;

/** Parses the server-sent events of an agent, which ends each line with a line feed. */
export class EventReader {
  readonly #lines = new LineSplitter();
  #id = '';
  #event = '';
  #data: string[] = [];
  #length = 0;

  /** @throws an `Error` if an event is too long */
  push(bytes: Uint8Array): readonly ServerEvent[] {
    const events: ServerEvent[] = [];
    for (const line of this.#lines.push(bytes)) {
      const event = this.#parseLine(line);
      if (event !== undefined) events.push(event);
    }
    if (this.#length + this.rest.length > MAX_EVENT_LENGTH) throw new Error('an event of the stream is too long');
    return events;
  }

  /** The incomplete last line. Agents append the text of a late error to the stream. */
  get rest(): string {
    return this.#lines.rest;
  }

  #parseLine(line: string): ServerEvent | undefined {
    if (line === '') return this.#dispatch();
    this.#length += line.length;
    const mark = line.indexOf(':');
    // A comment, for example a heartbeat.
    if (mark === 0) return undefined;
    const field = mark === -1 ? line : line.slice(0, mark);
    const value = mark === -1 ? '' : line.slice(line[mark + 1] === ' ' ? mark + 2 : mark + 1);
    if (field === 'data') this.#data.push(value);
    else if (field === 'event') this.#event = value;
    else if (field === 'id' && !value.includes('\0')) this.#id = value;
    return undefined;
  }

  #dispatch(): ServerEvent | undefined {
    const event = { id: this.#id, event: this.#event, data: this.#data.join('\n') };
    const isEmpty = this.#data.length === 0;
    this.#event = '';
    this.#data = [];
    this.#length = 0;
    return isEmpty ? undefined : event;
  }
}
