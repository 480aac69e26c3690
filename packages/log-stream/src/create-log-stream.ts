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
import { MemoryRing } from './history/memory-ring.js';
import { serveLog } from './http/serve-log.js';
import type { LogHub } from './hub/log-hub.js';
import { LogHubImpl } from './hub/log-hub-impl.js';
import { directOutput, guardOutput } from './output/guarded-output.js';

export interface LogStreamOptions {
  /** Name of the logger. Default: none. */
  readonly name?: string;
  /** Threshold of the output, and of readers that do not choose one. Default: `info`. */
  readonly level?: LogLevel;
  /** Gets each line; `false` for no output. Default: standard error. */
  readonly output?: { write(line: string): unknown } | false;
  /** Whether each call writes to the descriptor of stdout or stderr itself, and waits for a slow reader. Default: false. */
  readonly sync?: boolean;
  /** Whether the output gets JSON lines. Default: text. */
  readonly json?: boolean;
  /** Whether errors are logged with their stacks and causes, or only as their messages. Default: true. */
  readonly errorStacks?: boolean;
  /** Further keys or paths whose values are redacted at any depth, such as `pin` and `cards[*].number`. Default: none. */
  readonly redact?: readonly string[];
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
  /** Creates a handler that streams the log. It shows every record, so it must be protected. */
  handler<Request extends IncomingMessage>(options?: HttpHandlerOptions<Request>): HttpHandler<Request>;
  /** Ends all streams and answers later requests with 503. The logger still writes to the output. */
  close(): Promise<void>;
}

const HISTORY_BYTES = 4 * 1024 * 1024;

/**
 * Creates a log. Only its open streams keep the process alive.
 * @throws TypeError or RangeError for an unknown or invalid option
 */
export function createLogStream(options: LogStreamOptions = {}): LogStream {
  checkOptions('createLogStream', options, {
    name: 'string',
    level: 'string',
    output: ['object', 'boolean'],
    sync: 'boolean',
    json: 'boolean',
    errorStacks: 'boolean',
    redact: 'array',
    historyBytes: 'number',
    historyLevel: 'string',
    clock: 'object',
    metrics: 'object',
  });
  checkValues(options);
  const { name = '', level = 'info', output = process.stderr, json = false, errorStacks = true, redact = [] } = options;
  const { historyBytes = HISTORY_BYTES, historyLevel, clock = new SystemClock(), metrics = noMetrics } = options;
  const hub = new LogHubImpl({ level, json, errorStacks, redact }, { clock, metrics });
  const history = new MemoryRing(
    { maxBytes: historyBytes, maxAgeMs: 0, ...(historyLevel === undefined ? {} : { level: historyLevel }) },
    { clock },
  );
  hub.addRecordSink(history);
  if (output !== false) {
    const guarded = options.sync === true ? directOutput(output) : guardOutput(output);
    if (guarded === undefined) throw new TypeError('with sync, output must be process.stdout or process.stderr');
    hub.addSink({ write: (line) => guarded.write(line) });
  }
  const logger = hub.logger(name);
  const streams = new Operations();
  return {
    logger,
    hub,
    handler: (handlerOptions = {}) =>
      createHttpHandler(handlerOptions, {
        logger: logger.named('log-stream'),
        serve: (exchange) =>
          streams.run(exchange.signal, (signal) => serveLog({ ...exchange, signal }, { hub, clock, history })),
      }),
    close: async () => {
      // Their timers would keep the process alive.
      for (const temporary of hub.loggerLevels) hub.clearLoggerLevel(temporary.logger);
      await streams.close(new HttpRefusal(503, 'the log stream is closed'));
    },
  };
}

function checkValues({ level, historyLevel, historyBytes = 0, output = false }: LogStreamOptions): void {
  if (output !== false && typeof output.write !== 'function') throw new TypeError('output must have a write method');
  for (const [key, value] of Object.entries({ level, historyLevel })) {
    if (value === undefined || LOG_LEVELS.includes(value)) continue;
    throw new RangeError(`${key} must be one of ${LOG_LEVELS.join(', ')}, got ${JSON.stringify(value)}`);
  }
  if (!Number.isFinite(historyBytes) || historyBytes < 0) {
    throw new RangeError(`historyBytes must be a number of at least 0, got ${historyBytes}`);
  }
}
