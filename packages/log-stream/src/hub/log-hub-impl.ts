import { textValue } from '../format/text-value.js';
import {
  noMetrics,
  type Clock,
  type Faults,
  type LogFields,
  type Logger,
  type LogLevel,
  type Metrics,
  type RecordLevel,
} from '@steppe/runtime';
import { FaultsImpl } from '@steppe/runtime/internal';
import { Redactor } from '@steppe/values/log-values/internal';
import { jsonFormat } from '../format/json-line.js';
import { shareEncodings } from '../format/json-value.js';
import { LocalTime } from '../format/local-time.js';
import { textFormat } from '../format/text-line.js';
import { LoggerLevels, type LoggerLevel } from '../level/logger-levels.js';
import { LOG_METRICS } from '../metrics.js';
import { CallSite, type FindSourceMap } from '../record/call-site.js';
import { NOBODY, rankOf } from '../record/log-level.js';
import { RecordContent, type RecordSource } from '../record/record-content.js';
import { BufferedSubscription } from './buffered-subscription.js';
import { FormattedRecord, PRINTS_AT_ONCE, type LineFormats } from './formatted-record.js';
import type { LineStyle } from './published-record.js';
import { HubLogger, type RecordIntake } from './hub-logger.js';
import { pendingOf } from './paced-output.js';
import type { LogHub, LogHubOptions, LogSink, RecordSink } from './log-hub.js';
import { RecordQueueImpl, type QueueOptions, type RecordQueue } from './record-queue.js';
import type { LogSubscription, SubscribeOptions } from './subscription.js';

export interface LogHubDeps {
  readonly clock: Clock;
  /** Default: none. */
  readonly metrics?: Metrics;
  /** Default: the two formats of hclog. */
  readonly formats?: LineFormats;
  /** The number of the first record. Default: the time in microseconds. */
  readonly firstSequence?: number | undefined;
}

/** Number of stack frames from `accept` to the caller of the log method. */
const CALLER_DEPTH = 2;

/** An output, a record sink or a stream. */
interface Reader {
  /** It gets no record below this rank. */
  readonly rank: number;
  /** Whether the hub's own threshold applies too. */
  readonly isOutput: boolean;
  /** The rank from which the hub accepts records for it; `undefined` for the hub's own threshold. */
  readonly wanted: number | undefined;
  readonly location: boolean;
  readonly push: (record: FormattedRecord, level: RecordLevel) => unknown;
}

/** The log hub of a process. Thresholds are computed when sinks, readers or levels change, so logging only compares. */
export class LogHubImpl implements LogHub, RecordIntake {
  readonly faults: Faults = new FaultsImpl();
  readonly errorStacks: boolean;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly formats: LineFormats;
  readonly #redactor: Redactor;
  readonly #content: RecordContent;
  readonly #findSourceMap: FindSourceMap | undefined;
  readonly #sinkStyle: LineStyle;
  readonly #levels: LoggerLevels;
  #readers: readonly Reader[] = [];
  #streams = 0;
  #level: LogLevel;
  #ownRank = NOBODY;
  #lowestRank = NOBODY;
  /** The lowest threshold of all readers that do not use the agent's. */
  #readersRank = NOBODY;
  #nextSequence: number;
  /** Records from this rank include their call site. */
  #locationRank = NOBODY;
  #publishing = false;

  constructor(options: LogHubOptions, { clock, metrics = noMetrics, formats, firstSequence }: LogHubDeps) {
    const time = new LocalTime(options.zoneOffsetMinutes);
    this.#clock = clock;
    this.#metrics = metrics;
    this.#levels = new LoggerLevels({ clock, onChange: () => this.#computeRanks() });
    this.#nextSequence = firstSequence ?? Math.floor(clock.now()) * 1_000;
    this.formats = formats ?? { text: textFormat(time), json: jsonFormat(time) };
    this.#sinkStyle = { json: options.json ?? false, location: options.includeLocation ?? false };
    this.#level = options.level;
    this.errorStacks = options.errorStacks ?? false;
    this.#redactor = new Redactor(options.redact);
    this.#content = new RecordContent(this.#redactor, this.errorStacks);
    this.#findSourceMap = options.findSourceMap;
  }

  get level(): LogLevel {
    return this.#level;
  }

  get lowestRank(): number {
    return this.#lowestRank;
  }

  get subscribers(): number {
    return this.#streams;
  }

  get nextSequence(): number {
    return this.#nextSequence;
  }

  get loggerLevels(): readonly LoggerLevel[] {
    return this.#levels.list();
  }

  setLoggerLevel(logger: string, level: LogLevel, ms: number): LoggerLevel {
    return this.#levels.set(logger, level, ms);
  }

  clearLoggerLevel(logger: string): boolean {
    return this.#levels.clear(logger);
  }

  setLevel(level: LogLevel): void {
    this.#level = level;
    this.#computeRanks();
  }

  logger(name: string): Logger {
    return new HubLogger(this, this.#redactor, textValue(name));
  }

  addSink(sink: LogSink): () => void {
    const style = this.#sinkStyle;
    const push: Reader['push'] = (record, level) => sink.write(record.line(style), level);
    return this.#add({
      rank: rankOf(sink.level ?? 'trace'),
      isOutput: true,
      wanted: undefined,
      location: style.location,
      push,
    });
  }

  addRecordSink(sink: RecordSink): () => void {
    this.#nextSequence = Math.max(this.#nextSequence, sink.firstSequence ?? 0);
    const wanted = sink.level === undefined ? undefined : rankOf(sink.level);
    const { location } = this.#sinkStyle;
    const push: Reader['push'] =
      PRINTS_AT_ONCE in sink ? (record) => sink.write(record) : (record) => sink.write(record.detach());
    return this.#add({ rank: 0, isOutput: false, wanted, location, push });
  }

  openQueue(options: QueueOptions): RecordQueue {
    // The queue comes first, because it checks the options.
    const queue = new RecordQueueImpl(options, { onClose: () => remove(), onLoss: this.#countLoss });
    const remove = this.#addStream(options, queue);
    return queue;
  }

  subscribe(options: SubscribeOptions): LogSubscription {
    const subscription = new BufferedSubscription(options, { onClose: () => remove(), onLoss: this.#countLoss });
    const remove = this.#addStream(options, subscription.queue);
    return subscription;
  }

  accept(source: RecordSource, level: RecordLevel, message: string, fields: LogFields, time?: number): void {
    // An output that logs would recurse forever, so its records are discarded.
    if (this.#publishing) return;
    const rank = rankOf(level);
    const sinkRank = this.#levels.rankFor(source.name) ?? this.#ownRank;
    // The record may have passed only because of another logger's level.
    if (rank < this.#readersRank && rank < sinkRank) return;
    this.#publishing = true;
    try {
      shareEncodings(true);
      const listed = this.#content.record(source, level, time ?? this.#clock.now(), message, fields);
      if (rank >= this.#locationRank) listed.callSite = CallSite.capture(CALLER_DEPTH, this.#findSourceMap);
      const record = new FormattedRecord(this.#nextSequence, listed, this.formats);
      this.#nextSequence += 1;
      for (const reader of this.#readers) {
        if (rank < reader.rank || (reader.isOutput && rank < sinkRank)) continue;
        try {
          pendingOf(reader.push(record, level))?.catch(() => this.#countFailure());
        } catch {
          this.#countFailure();
        }
      }
    } finally {
      this.#publishing = false;
      shareEncodings(false);
    }
  }

  readonly #countLoss = (): void => this.#metrics.incrCounter(LOG_METRICS.dropped, 1);

  /** These errors cannot be logged, because logging itself failed. */
  #countFailure(): void {
    this.#metrics.incrCounter(LOG_METRICS.sinkError, 1, { sink: 'hub' });
  }

  /** @returns a function that removes the reader again */
  #add(reader: Reader): () => void {
    // The list is replaced, because a reader may come or go while a record is passed on.
    this.#readers = [...this.#readers, reader];
    this.#computeRanks();
    return () => {
      this.#readers = this.#readers.filter((other) => other !== reader);
      this.#computeRanks();
    };
  }

  #addStream({ level, location = false }: SubscribeOptions, queue: RecordQueueImpl): () => void {
    const push: Reader['push'] = (record) => queue.push(record);
    const remove = this.#add({ rank: rankOf(level), isOutput: false, wanted: rankOf(level), location, push });
    this.#metrics.setGauge(LOG_METRICS.subscribers, (this.#streams += 1));
    return () => {
      remove();
      this.#metrics.setGauge(LOG_METRICS.subscribers, (this.#streams -= 1));
    };
  }

  #computeRanks(): void {
    this.#ownRank = rankOf(this.#level);
    const ownRank = Math.min(this.#ownRank, this.#levels.lowestRank);
    const lowest = (isCounted: (reader: Reader) => boolean): number =>
      Math.min(NOBODY, ...this.#readers.filter(isCounted).map(({ rank, wanted }) => wanted ?? Math.max(ownRank, rank)));
    this.#lowestRank = lowest(() => true);
    this.#readersRank = lowest(({ wanted }) => wanted !== undefined);
    this.#locationRank = lowest(({ location }) => location);
  }
}
