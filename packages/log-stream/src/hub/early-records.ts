import type { RecordLevel } from '@steppe/runtime';
import type { LogHub } from './log-hub.js';
import type { PublishedRecord } from './published-record.js';

const MAX_RECORDS = 1_000;

/** Keeps the first records of a hub for the bound sinks, which are created later because they may need the logger. */
export class EarlyRecords {
  readonly lines: (readonly [line: string, level: RecordLevel])[] = [];
  readonly records: PublishedRecord[] = [];
  isIncomplete = false;
  readonly #detachers: readonly (() => void)[];

  constructor(hub: LogHub) {
    this.#detachers = [
      hub.addSink({ write: (line, level) => this.#keep(this.lines, [line, level]) }),
      hub.addRecordSink({ write: (record) => this.#keep(this.records, record) }),
    ];
  }

  release(): void {
    for (const detach of this.#detachers) detach();
    this.lines.length = this.records.length = 0;
  }

  #keep<Item>(items: Item[], item: Item): void {
    if (items.length < MAX_RECORDS) return void items.push(item);
    this.isIncomplete = true;
    for (const detach of this.#detachers) detach();
  }
}
