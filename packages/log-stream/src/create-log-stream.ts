import {
  LOG_LEVELS,
  noMetrics,
  SystemClock,
  type Clock,
  type Logger,
  type LogLevel,
  type Metrics,
} from '@steppe/runtime';
import {
  createHttpHandler,
  HttpRefusal,
  Operations,
  type HttpHandler,
  type HttpHandlerOptions,
} from '@steppe/runtime/internal';
import { checkOptions } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import type { LogHistory } from './history/log-history.js';
import { MemoryRing } from './history/memory-ring.js';
import { serveLog } from './http/serve-log.js';
import type { LogHub, LogHubOptions, RecordSink } from './hub/log-hub.js';
import { LogHubImpl } from './hub/log-hub-impl.js';
import { directOutput, guardOutput } from './output/guarded-output.js';

export interface LogStreamOptions extends Partial<LogHubOptions> {
  /** Name of the logger. Default: none. */
  readonly name?: string;
  /** Threshold of the output, and of readers that do not choose one. Default: `info`. */
  readonly level?: LogLevel;
  /** Gets each line; `false` for no output. Default: standard error. */
  readonly output?: { write(line: string): unknown } | false;
  /** Whether each call writes to the descriptor of stdout or stderr itself, and waits for a slow reader. Default: false. */
  readonly sync?: boolean;
  /** Whether errors are logged with their stacks and causes, or only as their messages. Default: true. */
  readonly errorStacks?: boolean;
  /** Keeps the past records, as a `LogRing` does on disk; `false` keeps none. The log closes it. Default: in memory. */
  readonly history?: (LogHistory & RecordSink) | false;
  /** Size of the history in memory. Default: 4 MiB. */
  readonly historyBytes?: number;
  /** Records from this level are kept in the history even while nobody reads them. Default: `level`. */
  readonly historyLevel?: LogLevel;
  /** Default: real time. */
  readonly clock?: Clock;
  /** Default: none. */
  readonly metrics?: Metrics;
}

/** A log with a history, which readers can follow over HTTP. */
export interface LogStream {
  readonly logger: Logger;
  /** Changes levels and adds outputs. */
  readonly hub: LogHub;
  /** The past records; `undefined` with `history: false`. */
  readonly history: LogHistory | undefined;
  /** Creates a handler that streams the log. It shows every record, so it must be protected. */
  handler<Request extends IncomingMessage>(options?: HttpHandlerOptions<Request>): HttpHandler<Request>;
  /** Ends all streams after their last records, answers later requests with 503, and closes the history. The logger still writes to the output. */
  close(): Promise<void>;
}

/** The time in which the readers of a closing log can take their last records. */
const FLUSH_MS = 1_000;
const HISTORY_BYTES = 4 * 1024 * 1024;

/**
 * Creates a log. Only its open streams keep the process alive.
 * @throws TypeError or RangeError for an unknown or invalid option
 */
export function createLogStream(options: LogStreamOptions = {}): LogStream {
  return completeLogStream(createHub(options), options);
}

/** The first half of {@link createLogStream}. A container lets a program wrap the hub before the second. */
export function createHub(options: LogStreamOptions): LogHub {
  checkOptions('createLogStream', options, {
    name: 'string',
    level: 'string',
    output: ['object', 'boolean'],
    sync: 'boolean',
    json: 'boolean',
    includeLocation: 'boolean',
    errorStacks: 'boolean',
    redact: 'array',
    findSourceMap: 'function',
    zoneOffsetMinutes: 'function',
    history: ['object', 'boolean'],
    historyBytes: 'number',
    historyLevel: 'string',
    clock: 'object',
    metrics: 'object',
  });
  checkValues(options);
  const { level = 'info', errorStacks = true, clock = new SystemClock(), metrics = noMetrics } = options;
  // A history that is older than the hub would take the numbers between their starts for lost records.
  const firstSequence = options.history === false ? undefined : options.history?.firstSequence;
  return new LogHubImpl({ ...options, level, errorStacks }, { clock, metrics, firstSequence });
}

/** The second half of {@link createLogStream}: adds the output, the history and the handler to the hub. */
export function completeLogStream(hub: LogHub, options: LogStreamOptions): LogStream {
  const { name = '', output = process.stderr, clock = new SystemClock() } = options;
  const { historyBytes: maxBytes = HISTORY_BYTES, historyLevel: level, history: given } = options;
  const history: (LogHistory & RecordSink) | undefined =
    given === false ? undefined : (given ?? new MemoryRing({ maxBytes, maxAgeMs: 0, level }, { clock }));
  if (history !== undefined) hub.addRecordSink(history);
  if (output !== false) {
    const guarded = options.sync === true ? directOutput(output) : guardOutput(output);
    if (guarded === undefined) throw new TypeError('with sync, output must be process.stdout or process.stderr');
    hub.addSink({ write: (line) => guarded.write(line) });
  }
  const logger = hub.logger(name);
  const streams = new Operations();
  const ending = new AbortController();
  const feeds = { hub, clock, history, ending: ending.signal };
  let closed: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    ending.abort();
    await streams.close(new HttpRefusal(503, 'the log stream is closed'), FLUSH_MS);
    await history?.close?.();
  };
  return {
    logger,
    hub,
    history,
    handler: (handlerOptions = {}) =>
      createHttpHandler(handlerOptions, {
        logger: logger.named('log-stream'),
        serve: (exchange) => streams.run(exchange.signal, (signal) => serveLog({ ...exchange, signal }, feeds)),
      }),
    close: () => {
      // The timers of temporary levels would keep the process alive.
      for (const temporary of hub.loggerLevels) hub.clearLoggerLevel(temporary.logger);
      return (closed ??= close());
    },
  };
}

function checkValues({ level, historyLevel, historyBytes, history, output }: LogStreamOptions): void {
  for (const [key, value] of Object.entries({ output, history })) {
    if (value && typeof value.write !== 'function') throw new TypeError(`${key} must have a write method`);
  }
  for (const [key, value] of Object.entries({ level, historyLevel })) {
    if (value === undefined || LOG_LEVELS.includes(value)) continue;
    throw new RangeError(`${key} must be one of ${LOG_LEVELS.join(', ')}, got ${JSON.stringify(value)}`);
  }
  if (historyBytes !== undefined && !(Number.isFinite(historyBytes) && historyBytes >= 0)) {
    throw new RangeError(`historyBytes must be a number of at least 0, got ${historyBytes}`);
  }
  if (history !== undefined && (historyBytes ?? historyLevel) !== undefined) {
    throw new TypeError('historyBytes and historyLevel describe the default history, so leave them out with history');
  }
}
