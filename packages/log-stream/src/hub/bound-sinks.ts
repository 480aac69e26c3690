import { errorMessage } from '@steppe/values';
import type { Clock, LogFields, Logger, Metrics, RecordLevel } from '@steppe/runtime';
import { LOG_METRICS } from '../metrics.js';
import type { LogHub, LogSink, RecordSink } from './log-hub.js';
import { PacedOutput } from './paced-output.js';
import type { PublishedRecord } from './published-record.js';

export interface BoundSinksDeps {
  readonly sinks: readonly LogSink[];
  readonly recordSinks: readonly RecordSink[];
  readonly clock: Clock;
  readonly metrics: Metrics;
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

/** Timeout for a sink to flush and close, in milliseconds. */
const CLOSE_MS = 5_000;
/** Minimum interval between two log records about the same sink, milliseconds. */
const REPORT_MS = 60_000;

/**
 * The log sinks that modules add to an agent. One that fails, is slow or does not close affects neither the agent nor
 * other outputs: its problems are counted and logged.
 */
export class BoundSinks {
  readonly #deps: BoundSinksDeps;
  #faults: Logger['faults'];
  #attached: readonly Attached[] = [];

  constructor(deps: BoundSinksDeps) {
    this.#deps = deps;
  }

  /** Passes all further records of the hub to the sinks. */
  attach(hub: LogHub): void {
    const { sinks, recordSinks } = this.#deps;
    const logger = hub.logger('agent');
    this.#faults = logger.faults;
    this.#attached = [
      ...sinks.map((sink) => this.#attachLines(sink, hub, this.#reportOn(sink, logger))),
      ...recordSinks.map((sink) => this.#attachRecords(sink, hub, this.#reportOn(sink, logger))),
    ];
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
    const detach = hub.addSink({ ...levelOf(sink), write: (line, level) => output.push([line, level]) });
    return { sink, report, detach, flushed: () => output.waitUntilFlushed() };
  }

  #attachRecords(sink: RecordSink, hub: LogHub, report: Report): Attached {
    const output = this.#createPacedOutput(report, (record: PublishedRecord) => sink.write(record));
    const { firstSequence } = sink;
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
