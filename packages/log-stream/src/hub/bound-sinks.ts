import { errorMessage } from '@steppe/values';
import type { Clock, LogFields, Logger, Metrics, RecordLevel } from '@steppe/runtime';
import { LOG_METRICS } from '../metrics.js';
import { rankOf } from '../record/log-level.js';
import type { EarlyRecords } from './early-records.js';
import type { LogHub, LogSink, RecordSink } from './log-hub.js';
import { PacedOutput } from './paced-output.js';
import type { PublishedRecord } from './published-record.js';

export interface BoundSinksDeps {
  readonly sinks: readonly LogSink[];
  readonly recordSinks: readonly RecordSink[];
  readonly clock: Clock;
  readonly metrics: Metrics;
  /** What was logged before the sinks existed. Default: nothing. */
  readonly early?: Pick<EarlyRecords, 'lines' | 'records' | 'isIncomplete' | 'release'>;
}

type Sink = LogSink | RecordSink;
type Report = (message: string, fields: LogFields) => void;

interface Attached {
  readonly sink: Sink;
  readonly flushed: () => Promise<void>;
  /** Detaches the sink from the hub. */
  readonly detach: () => void;
  readonly report: Report;
}

/** The name of the `Startable` that closes the sinks. */
export const LOG_PART = 'log-stream';
/** Timeout for a sink to flush and close, in milliseconds. */
export const CLOSE_MS = 5_000;
/** Minimum interval between two log records about the same sink, milliseconds. */
const REPORT_MS = 60_000;

/**
 * The log sinks that modules bind. One that fails, is slow or does not close affects neither the program nor
 * other outputs: its problems are counted and logged.
 */
export class BoundSinks {
  readonly #deps: BoundSinksDeps;
  #faults: Logger['faults'];
  #attached: readonly Attached[] = [];

  constructor(deps: BoundSinksDeps) {
    this.#deps = deps;
  }

  /** Passes the records of the hub to the sinks, unless they are attached. @param logger - reports their problems */
  attach(hub: LogHub, logger: Logger = hub.logger('agent')): void {
    if (this.#attached.length > 0) return;
    const { sinks, recordSinks, early } = this.#deps;
    this.#faults = logger.faults;
    this.#attached = [
      ...sinks.map((sink) => this.#attachLines(sink, hub, this.#reportOn(sink, logger))),
      ...recordSinks.map((sink) => this.#attachRecords(sink, hub, this.#reportOn(sink, logger))),
    ];
    if (early?.isIncomplete === true)
      for (const { report } of this.#attached) report('log sink has missed records from before its start', {});
    early?.release();
  }

  /** Resolves when every sink has written its records and is closed, or has timed out. Never rejects. */
  async close(): Promise<void> {
    const attached = this.#attached;
    this.#attached = [];
    await Promise.all(attached.map((each) => this.#close(each)));
  }

  #attachLines(sink: LogSink, hub: LogHub, report: Report): Attached {
    const output = this.#createPacedOutput(report, ([line, level]: readonly [string, RecordLevel]) =>
      sink.write(line, level),
    );
    for (const item of this.#deps.early?.lines ?? [])
      if (rankOf(item[1]) >= rankOf(sink.level ?? 'trace')) output.push(item);
    const detach = hub.addSink({ ...levelOf(sink), write: (line, level) => output.push([line, level]) });
    return { sink, report, detach, flushed: () => output.waitUntilFlushed() };
  }

  #attachRecords(sink: RecordSink, hub: LogHub, report: Report): Attached {
    const output = this.#createPacedOutput(report, (record: PublishedRecord) => sink.write(record));
    const { firstSequence } = sink;
    for (const record of this.#deps.early?.records ?? [])
      if (record.sequence >= (firstSequence ?? 0)) output.push(record);
    const detach = hub.addRecordSink({
      ...levelOf(sink),
      ...(firstSequence === undefined ? {} : { firstSequence }),
      write: (record) => output.push(record),
    });
    return { sink, report, detach, flushed: () => output.waitUntilFlushed() };
  }

  #createPacedOutput<Item>(report: Report, write: (item: Item) => unknown): PacedOutput<Item> {
    const fail: Report = (message, fields) => {
      this.#faults?.set(write, 'a log sink of an extension loses records');
      report(message, fields);
    };
    return new PacedOutput({
      write,
      onWritten: () => this.#faults?.set(write, undefined),
      onError: (error) => fail('log sink failed', { error: errorMessage(error) }),
      onLoss: () => fail('log sink is too slow, dropping records', {}),
    });
  }

  #close({ sink, flushed, detach, report }: Attached): Promise<void> {
    detach();
    return new Promise((resolve) => {
      const timer = this.#deps.clock.setTimer(CLOSE_MS, () => {
        report('log sink did not close in time', { timeout_ms: CLOSE_MS });
        resolve();
      });
      void flushed()
        .then(() => sink.close?.())
        .catch((error: unknown) => report('log sink failed to close', { error: errorMessage(error) }))
        .finally(() => {
          timer.cancel();
          resolve();
        });
    });
  }

  #reportOn(sink: Sink, logger: Logger): Report {
    const { clock, metrics } = this.#deps;
    const { name } = sink.constructor;
    const named: LogFields = name === 'Object' ? {} : { sink: name };
    let reportedAt = -Infinity;
    return (message, fields) => {
      metrics.incrCounter(LOG_METRICS.sinkError, 1, { sink: 'hub' });
      if (clock.monotonic() - reportedAt < REPORT_MS) return;
      reportedAt = clock.monotonic();
      // Deferred, because the hub discards records that are logged while it dispatches one.
      queueMicrotask(() => logger.warn(message, { ...named, ...fields }));
    };
  }
}

const levelOf = ({ level }: Sink): Pick<Sink, 'level'> => (level === undefined ? {} : { level });
