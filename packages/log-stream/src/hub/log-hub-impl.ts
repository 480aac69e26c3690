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
import { RecordContent } from '../record/record-content.js';
import { BufferedSubscription } from './buffered-subscription.js';
import { FormattedRecord, type LineFormats } from './formatted-record.js';
import type { LineStyle } from './published-record.js';
import { HubLogger, type RecordIntake, type RecordSource } from './hub-logger.js';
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
}

/** Number of stack frames from `accept` to the caller of the log method. */
const CALLER_DEPTH = 2;

interface Subscriber {
  readonly rank: number;
  readonly location: boolean;
  push(record: FormattedRecord): void;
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
  readonly #sinks = new Set<LogSink>();
  readonly #recordSinks = new Set<RecordSink>();
  readonly #levels: LoggerLevels;
  readonly #subscribers = new Set<Subscriber>();
  #level: LogLevel;
  #lowestRank = NOBODY;
  /** The lowest threshold of all readers that do not use the agent's. */
  #readersRank = NOBODY;
  #nextSequence: number;
  /** Records from this rank include their call site. */
  #locationRank = NOBODY;
  #publishing = false;

  constructor(options: LogHubOptions, { clock, metrics = noMetrics, formats }: LogHubDeps) {
    const time = new LocalTime(options.zoneOffsetMinutes);
    this.#clock = clock;
    this.#metrics = metrics;
    this.#levels = new LoggerLevels({ clock, onChange: () => this.#computeRanks() });
    this.#nextSequence = Math.floor(clock.now()) * 1_000;
    this.formats = formats ?? { text: textFormat(time), json: jsonFormat(time) };
    this.#sinkStyle = { json: options.json ?? false, location: options.includeLocation ?? false };
    this.#level = options.level;
    this.errorStacks = options.errorStacks ?? false;
    this.#redactor = new Redactor(options.redact);
    this.#content = new RecordContent(this.#redactor);
    this.#findSourceMap = options.findSourceMap;
  }

  get level(): LogLevel {
    return this.#level;
  }

  get lowestRank(): number {
    return this.#lowestRank;
  }

  get subscribers(): number {
    return this.#subscribers.size;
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
    // Wrapped, so that removing a sink that was added twice removes it only once.
    const added: LogSink = {
      ...(sink.level === undefined ? {} : { level: sink.level }),
      write: (line, level) => sink.write(line, level),
    };
    this.#sinks.add(added);
    this.#computeRanks();
    return () => {
      this.#sinks.delete(added);
      this.#computeRanks();
    };
  }

  addRecordSink(sink: RecordSink): () => void {
    const added: RecordSink = {
      ...(sink.level === undefined ? {} : { level: sink.level }),
      write: (record) => sink.write(record),
    };
    this.#nextSequence = Math.max(this.#nextSequence, sink.firstSequence ?? 0);
    this.#recordSinks.add(added);
    this.#computeRanks();
    return () => {
      this.#recordSinks.delete(added);
      this.#computeRanks();
    };
  }

  openQueue(options: QueueOptions): RecordQueue {
    const queue = new RecordQueueImpl(options, {
      onClose: () => this.#unsubscribe(subscriber),
      onLoss: (count) => this.#metrics.incrCounter(LOG_METRICS.dropped, count),
    });
    const subscriber: Subscriber = {
      rank: rankOf(options.level),
      location: options.location,
      push: (record) => queue.push(record),
    };
    this.#subscribers.add(subscriber);
    this.#handleSubscribersChanged();
    return queue;
  }

  subscribe(options: SubscribeOptions): LogSubscription {
    const subscription = new BufferedSubscription(options, {
      onClose: () => this.#unsubscribe(subscriber),
      onReport: (dropped) => this.#metrics.incrCounter(LOG_METRICS.dropped, dropped),
    });
    const style: LineStyle = { json: options.json ?? false, location: options.location ?? false };
    const subscriber: Subscriber = {
      rank: rankOf(options.level),
      location: style.location,
      push: (record) => subscription.push(record.bytes(style)),
    };
    this.#subscribers.add(subscriber);
    this.#handleSubscribersChanged();
    return subscription;
  }

  accept(source: RecordSource, level: RecordLevel, message: string, fields: LogFields, time?: number): void {
    // An output that logs would recurse forever, so its records are discarded.
    if (this.#publishing) return;
    const rank = rankOf(level);
    const sinkRank = this.#levels.rankFor(source.name) ?? rankOf(this.#level);
    // The record may have passed only because of another logger's level.
    if (rank < this.#readersRank && rank < sinkRank) return;
    this.#publishing = true;
    try {
      shareEncodings(true);
      const record = new FormattedRecord(
        this.#nextSequence,
        {
          level,
          time: time ?? this.#clock.now(),
          name: source.name,
          message: this.#content.message(message),
          implied: this.#content.implied(source.implied),
          fields: this.errorStacks ? this.#content.detailedFields(message, fields) : this.#content.fields(fields),
          callSite: rank >= this.#locationRank ? CallSite.capture(CALLER_DEPTH, this.#findSourceMap) : undefined,
        },
        this.formats,
      );
      this.#nextSequence += 1;
      if (rank >= sinkRank) this.#writeToSinks(rank, record);
      for (const sink of this.#recordSinks) this.#writeGuarded(writeRecord, sink, record);
      for (const subscriber of this.#subscribers)
        if (rank >= subscriber.rank) this.#writeGuarded(pushRecord, subscriber, record);
    } finally {
      this.#publishing = false;
      shareEncodings(false);
    }
  }

  #writeToSinks(rank: number, record: FormattedRecord): void {
    for (const sink of this.#sinks) {
      if (sink.level !== undefined && rank < rankOf(sink.level)) continue;
      this.#writeGuarded(this.#writeLine, sink, record);
    }
  }

  readonly #writeLine = (sink: LogSink, record: FormattedRecord): unknown =>
    sink.write(record.line(this.#sinkStyle), record.record.level);

  /** Takes the arguments of `write`, which spares a closure for each record and output. */
  #writeGuarded<To>(write: (to: To, record: FormattedRecord) => unknown, to: To, record: FormattedRecord): void {
    try {
      pendingOf(write(to, record))?.catch(() => this.#countFailure());
    } catch {
      this.#countFailure();
    }
  }

  /** These errors cannot be logged, because logging itself failed. */
  #countFailure(): void {
    this.#metrics.incrCounter(LOG_METRICS.sinkError, 1, { sink: 'hub' });
  }

  #unsubscribe(subscriber: Subscriber): void {
    this.#subscribers.delete(subscriber);
    this.#handleSubscribersChanged();
  }

  #handleSubscribersChanged(): void {
    this.#metrics.setGauge(LOG_METRICS.subscribers, this.#subscribers.size);
    this.#computeRanks();
  }

  #computeRanks(): void {
    const ownRank = Math.min(rankOf(this.#level), this.#levels.lowestRank);
    const { location } = this.#sinkStyle;
    const readers = [
      ...this.#subscribers,
      // Record sinks get the call sites that outputs print, but do not cause any to be captured.
      ...[...this.#recordSinks].map(({ level }) => ({ rank: level === undefined ? ownRank : rankOf(level), location })),
    ];
    const outputs = [...this.#sinks].map(({ level }) => ({
      rank: Math.max(ownRank, level === undefined ? 0 : rankOf(level)),
      location,
    }));
    const lowest = (of: readonly { readonly rank: number }[]): number =>
      Math.min(NOBODY, ...of.map(({ rank }) => rank));
    const all = [...readers, ...outputs];
    this.#lowestRank = lowest(all);
    this.#readersRank = lowest([
      ...this.#subscribers,
      ...[...this.#recordSinks].flatMap(({ level }) => (level === undefined ? [] : [{ rank: rankOf(level) }])),
    ]);
    this.#locationRank = lowest(all.filter((reader) => reader.location));
  }
}

const writeRecord = (sink: RecordSink, record: FormattedRecord): unknown => sink.write(record);
const pushRecord = (subscriber: Subscriber, record: FormattedRecord): void => subscriber.push(record);
